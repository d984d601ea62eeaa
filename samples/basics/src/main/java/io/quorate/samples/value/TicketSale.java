package io.quorate.samples.value;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.value.AtomicValue;
import io.quorate.value.ValueCodec;
import java.math.BigDecimal;

/** Sells a seat with a shared counter, a shared value and a unique id. */
public final class TicketSale {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        ValueCodec<BigDecimal> codec =
                ValueCodec.of(price -> Bytes.utf8(price.toPlainString()), bytes -> new BigDecimal(bytes.utf8()));
        try (Quorate quorate = Quorate.open(uri)) {
            long seat = quorate.atomicLong("concert/sold").addAndGet(1);
            long id = quorate.idGenerator("orders").next();
            AtomicValue<BigDecimal> price = quorate.atomicValue("concert/price", codec, new BigDecimal("20.00"));
            System.out.println("Sells seat " + seat + " for " + price.get() + " with the id " + id);

            AtomicValue.Versioned<BigDecimal> seen = price.getVersioned();
            if (price.compareAndSet(seen, new BigDecimal("25.00"))) {
                System.out.println("The next seat costs " + price.get());
            }
        }
    }
}
