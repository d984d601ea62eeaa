package io.quorate.samples.value;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.samples.support.BackendArgument;
import io.quorate.spi.Backend;
import io.quorate.value.AtomicValue;
import io.quorate.value.ValueCodec;
import java.math.BigDecimal;

/** Two offices that sell the seats of one concert: each seat once, and each order with a number of its own. */
public final class TicketSale {

    private static final int SEATS = 3;

    private static final ValueCodec<BigDecimal> PRICE =
            ValueCodec.of(price -> Bytes.utf8(price.toPlainString()), bytes -> new BigDecimal(bytes.utf8()));

    private TicketSale() {}

    /**
     * Lets two offices sell all seats.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Backend backend = BackendArgument.create(args);
                Quorate ana = open(backend, "ana");
                Quorate ben = open(backend, "ben")) {
            ana.atomicLong("concert/sold").updateAndGet(before -> 0L);
            sell("ana", ana);
            sell("ben", ben);
            setPrice(ana, new BigDecimal("25.00"));
            sell("ana", ana);
            sell("ben", ben);
        }
    }

    private static Quorate open(Backend backend, String name) throws InterruptedException {
        return Quorate.builder().ownerName(name).open(backend);
    }

    private static void sell(String office, Quorate quorate) throws InterruptedException {
        long seat = quorate.atomicLong("concert/sold").addAndGet(1);
        if (seat > SEATS) {
            System.out.println(office + " has no seat left");
            return;
        }
        long order = quorate.idGenerator("orders").next();
        System.out.println(office + " sells seat " + seat + " as order " + order);
    }

    private static void setPrice(Quorate quorate, BigDecimal next) throws InterruptedException {
        AtomicValue<BigDecimal> price = quorate.atomicValue("concert/price", PRICE, new BigDecimal("20.00"));
        AtomicValue.Versioned<BigDecimal> seen = price.getVersioned();
        if (price.compareAndSet(seen, next)) {
            System.out.println("The price is " + next + " from now on");
        } else {
            System.out.println("Another office has changed the price; look at it again");
        }
    }
}
