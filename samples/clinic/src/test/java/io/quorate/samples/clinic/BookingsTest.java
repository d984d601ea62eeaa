package io.quorate.samples.clinic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.transaction.annotation.Transactional;

/** An ordinary test on H2, in a transaction that rolls back. */
@SpringBootTest(properties = "spring.datasource.url=jdbc:h2:mem:clinic")
@Transactional
@Gate
final class BookingsTest {

    @Test
    void visitsAreNumberedOnH2(@Autowired OwnerRepository owners, @Autowired Bookings bookings) {
        Owner owner = owners.save(new Owner("Ana"));

        bookings.book(owner.getId());
        bookings.book(owner.getId());

        assertThat(owner.getVisits()).extracting(Visit::getNumber).containsExactly(1, 2);
    }
}
