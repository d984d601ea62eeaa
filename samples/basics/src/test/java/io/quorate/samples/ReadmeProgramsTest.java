package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import java.util.List;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Test;

/** Runs the program that holds the README's snippets. {@link GuideTest} checks that the README quotes it exactly. */
@Gate
final class ReadmeProgramsTest {

    private static final List<String> OUTPUT = List.of(
            "Shipped order 42",
            "The leader sent the reports",
            "The leader sent an invoice",
            "The pool size was 8, and is now 16",
            "The bank charged order 42");

    @Test
    void snippetsRunOnAPrivateQuorum() throws Exception {
        assertThat(run()).isEqualTo(OUTPUT);
    }

    @Test
    void snippetsRunOnZooKeeper() throws Exception {
        try (TestingServer server = new TestingServer()) {
            String uri = "zookeeper://" + server.getConnectString() + "/shop?connectionTimeout=60s";

            assertThat(run(uri)).isEqualTo(OUTPUT);
        }
    }

    private static List<String> run(String... args) throws Exception {
        return Output.of(() -> FourRecipes.main(args));
    }
}
