package io.quorate.samples.clinic;

import io.quorate.spring.Locked;
import jakarta.persistence.EntityManager;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Books one visit of an owner at a time, across all instances. */
@Service
class Bookings {

    private final OwnerRepository owners;
    private final EntityManager entities;

    Bookings(OwnerRepository owners, EntityManager entities) {
        this.owners = owners;
        this.entities = entities;
    }

    @Locked(value = "owners/#{#ownerId}", waitTime = "60s")
    @Transactional
    public void book(long ownerId) {
        owners.findById(ownerId).ifPresent(owner -> {
            entities.flush(); // Keeps the caller's changes, which a refresh would discard.
            entities.refresh(owner); // The request or a cache may have a copy from before the lock.
            owner.addVisit();
        });
    }
}
