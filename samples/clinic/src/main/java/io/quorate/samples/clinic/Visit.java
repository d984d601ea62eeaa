package io.quorate.samples.clinic;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

/** One visit of an owner. */
@Entity
class Visit {

    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    private long id;

    private int number;

    protected Visit() {}

    Visit(int number) {
        this.number = number;
    }

    int getNumber() {
        return number;
    }
}
