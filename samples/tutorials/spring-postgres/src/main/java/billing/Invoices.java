package billing;

import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.Locked;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Invoices {
    private static final String INSERT_NEXT_NUMBER =
            "insert into tutorial_invoices select coalesce(max(number), 0) + 1 from tutorial_invoices";

    private final JdbcTemplate jdbc;

    Invoices(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @PostMapping("/invoices")
    @Locked("invoices") // One caller at a time. If the lock is lost, the transaction rolls back.
    @Transactional
    void create() {
        jdbc.update(INSERT_NEXT_NUMBER);
    }

    @ClusterScheduled(name = "report", every = "2s") // Each run happens on only one instance.
    void report() {
        System.out.println("Report: " + summary());
    }

    @GetMapping("/invoices")
    String summary() {
        return jdbc.queryForObject(
                "select count(*), count(distinct number) from tutorial_invoices",
                (row, index) -> row.getInt(1) + " invoices, " + row.getInt(2) + " different numbers");
    }
}
