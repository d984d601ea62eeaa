package io.quorate.samples.clinic;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import java.util.ArrayList;
import java.util.List;

/** A customer whose visits are numbered without gaps. */
@Entity
class Owner {

    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    private long id;

    private String name = "";
    private int visitCount;

    @OneToMany(cascade = CascadeType.ALL)
    @JoinColumn(name = "owner_id", nullable = false)
    @OrderBy("number")
    private List<Visit> visits = new ArrayList<>();

    protected Owner() {}

    Owner(String name) {
        this.name = name;
    }

    long getId() {
        return id;
    }

    String getName() {
        return name;
    }

    List<Visit> getVisits() {
        return visits;
    }

    void addVisit() {
        visitCount++;
        visits.add(new Visit(visitCount));
    }
}
