package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.ConfigUpdate;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Checks and forces generated attacks on a running application. */
@Gate
final class HostileImportTest extends ImportFixture {

    /** Strings as in annotations that Spring resolves for each request. */
    private static final List<String> TEXTS = List.of(
            "${error.path:/error}",
            "${joined}",
            "${shop.url:}",
            "${shop.name:}${shop.x:}",
            "#${shop.y:}",
            "#{${shop.late:1}}",
            "#{'${shop.zones[0]:}'.split(',')}");

    @Test
    void noValueRunsCodeOrShowsASecret() throws InterruptedException {
        ConfigurableApplicationContext shop = startShop();
        int accepted = 0;
        long[] seeds = Seeds.stream(1_200).toArray();
        for (long seed : seeds) {
            accepted += attack(shop, seed, new HostileInput(seed).values()) ? 1 : 0;
        }
        assertThat(accepted).as("accepted updates").isBetween(seeds.length / 20, seeds.length - seeds.length / 20);
    }

    @Test
    @Full
    void noDocumentExhausts256MiB(@TempDir Path directory) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        HostileImportTest.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(child.waitFor(10, TimeUnit.MINUTES)).isTrue();
            String log = Files.readString(output);
            assertThat(child.exitValue())
                    .as("%s", log.substring(Math.max(0, log.length() - 2_000)))
                    .isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    /** Runs in the process with little memory, which also holds the quorum and the publisher. */
    public static void main(String[] arguments) throws InterruptedException {
        HostileImportTest test = new HostileImportTest();
        test.openQuorum();
        try {
            ConfigurableApplicationContext shop = test.startShop();
            for (long seed : LongStream.range(Seeds.first(), Seeds.first() + 36).toArray()) {
                test.attack(shop, seed, new HostileInput(seed).large((int) (seed % 12)));
            }
        } finally {
            test.closeQuorum();
        }
    }

    private ConfigurableApplicationContext startShop() {
        return start(ImportRulesTest.Shop.class, ImportRulesTest.IMPORT, ImportRulesTest.ARGUMENTS);
    }

    /** Returns whether the instance runs the values. */
    private boolean attack(ConfigurableApplicationContext shop, long seed, Map<String, String> values)
            throws InterruptedException {
        ConfigUpdate update = ConfigUpdate.replaceAll(ConfigEntries.ofText(values))
                .checkWithin(LIMIT)
                .keepHistory(2);
        ConfigCheck check = prices.check(update);
        Instance instance = apply(update.force());

        List<String> shown = new ArrayList<>(List.of(check.answers().toString(), instance.toString()));
        for (String text : TEXTS) {
            try {
                // A publisher may copy a secret into a value, so only a failure counts as shown.
                ImportRulesTest.resolve(shop, text);
            } catch (IllegalStateException refused) {
                shown.add(String.valueOf(refused.getMessage()));
            } catch (IllegalArgumentException openPlaceholder) {
                // Spring fails in the same way on a file.
            }
        }
        assertThat(check.answers()).as("seed %d", seed).hasSize(1);
        assertThat(System.clearProperty(ImportRulesTest.TRAP))
                .as("seed %d", seed)
                .isNull();
        assertThat(shown)
                .as("seed %d", seed)
                .noneMatch(
                        text -> text.contains(ImportRulesTest.PASSWORD.substring(1)) || text.contains("check failed"));
        return instance.refusal().isEmpty();
    }
}
