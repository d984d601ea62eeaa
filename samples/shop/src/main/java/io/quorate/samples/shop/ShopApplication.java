package io.quorate.samples.shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;

/** One instance of the shop. */
@SpringBootApplication
@EnableScheduling
public class ShopApplication {

    /** The line that an instance prints once it answers requests. */
    static final String OPEN = "The shop is open";

    /** Starts an instance. {@link ShopCluster} starts several. */
    public static void main(String[] args) {
        SpringApplication.run(ShopApplication.class, args);
        System.out.println(OPEN);
    }
}
