package shop;

import io.quorate.Quorate;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.sql.SQLException;

/** Takes the lock before the transaction begins, and releases it after the commit. */
@ApplicationScoped
public class Billing {

    @Inject
    Quorate quorate;

    @Inject
    Invoices invoices;

    public void bill() throws SQLException, InterruptedException {
        quorate.lock("invoices").run(lease -> invoices.addNext(lease));
    }
}
