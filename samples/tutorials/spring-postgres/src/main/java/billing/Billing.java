package billing;

import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import io.quorate.spring.ConfigWatchers;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class Billing {
    record Terms(@DefaultValue("30") int days) {}

    private final ConfigWatcher<Terms> terms;

    Billing(ConfigWatchers watchers) throws InterruptedException {
        terms = watchers.watch("terms", Terms.class);
    }

    @GetMapping("/terms")
    String terms() {
        return "Pay within " + terms.current().value().days() + " days";
    }

    public static void main(String[] args) {
        SpringApplication.run(Billing.class, args);
    }
}
