package io.quorate.samples.clinic;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Relies on open-in-view, Spring Boot's default: it loads an owner's visits after the transaction. */
@RestController
class OwnerController {

    record OwnerView(String name, List<Integer> visits) {
        static OwnerView of(Owner owner) {
            return new OwnerView(
                    owner.getName(),
                    owner.getVisits().stream().map(Visit::getNumber).toList());
        }
    }

    private final OwnerRepository owners;
    private final Bookings bookings;
    private final Insurer insurer;

    OwnerController(OwnerRepository owners, Bookings bookings, Insurer insurer) {
        this.owners = owners;
        this.bookings = bookings;
        this.insurer = insurer;
    }

    @PostMapping("/owners")
    long create(@RequestParam String name) {
        return owners.save(new Owner(name)).getId();
    }

    @GetMapping("/owners/{id}")
    OwnerView show(@PathVariable long id) {
        return OwnerView.of(find(id));
    }

    @PostMapping("/owners/{id}/visits")
    OwnerView book(@PathVariable long id) {
        bookings.book(id);
        return show(id);
    }

    @GetMapping("/owners/{id}/cover")
    @Nullable
    String cover(@PathVariable long id) {
        return insurer.coverOf(id);
    }

    private Owner find(long id) {
        return owners.findById(id).orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
    }
}
