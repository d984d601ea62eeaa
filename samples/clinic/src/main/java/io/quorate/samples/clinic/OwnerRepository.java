package io.quorate.samples.clinic;

import org.springframework.data.jpa.repository.JpaRepository;

/** Stores the owners with their visits. */
interface OwnerRepository extends JpaRepository<Owner, Long> {}
