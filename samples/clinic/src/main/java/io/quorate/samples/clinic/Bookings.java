package io.quorate.samples.clinic;

import io.quorate.spring.Locked;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Books one visit of an owner at a time, across all instances. */
@Service
class Bookings {

    private final OwnerRepository owners;

    Bookings(OwnerRepository owners) {
        this.owners = owners;
    }

    @Locked(value = "owners/#{#ownerId}", waitTime = "60s")
    @Transactional
    public void book(long ownerId) {
        owners.findById(ownerId).ifPresent(Owner::addVisit);
    }
}
