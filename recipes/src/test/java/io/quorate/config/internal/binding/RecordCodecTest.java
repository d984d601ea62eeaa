package io.quorate.config.internal.binding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.DataSize;
import io.quorate.config.DefaultValue;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.Secret;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Period;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records are decoded from entries, and whatever is wrong is named with its path, all of it at once. */
final class RecordCodecTest {

    enum Mode {
        READ_ONLY,
        READ_WRITE
    }

    record Pool(int maxSize, @DefaultValue("30s") Duration timeout) {
        Pool {
            if (maxSize < 1) {
                throw new IllegalArgumentException("maxSize must be positive");
            }
        }
    }

    record Host(String name, @DefaultValue("443") int port) {}

    record Everything(
            String text,
            boolean flag,
            byte small,
            short medium,
            int number,
            Long large,
            double ratio,
            float share,
            char letter,
            BigDecimal price,
            URI link,
            Mode mode,
            Duration pause,
            DataSize buffer,
            Secret password,
            Pool pool,
            List<Integer> ports,
            List<Host> hosts,
            Map<String, Duration> timeouts,
            Map<String, Pool> pools,
            Optional<String> note,
            Optional<Pool> spare) {}

    private static final Map<String, String> COMPLETE = complete();

    private static Map<String, String> complete() {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("text", "hello, world");
        all.put("flag", "True");
        all.put("small", "1");
        all.put("medium", "2");
        all.put("number", " 3 ");
        all.put("large", "4");
        all.put("ratio", "0.5");
        all.put("share", "0.25");
        all.put("letter", "x");
        all.put("price", "9.99");
        all.put("link", "https://example.org/a");
        all.put("mode", "read-only");
        all.put("pause", "250ms");
        all.put("buffer", "10MiB");
        all.put("password", "hunter2");
        all.put("pool/maxSize", "8");
        all.put("ports", "80, 443");
        all.put("hosts/0/name", "a");
        all.put("hosts/1.name", "b");
        all.put("hosts/1/port", "80");
        all.put("timeouts/connect", "PT1S");
        all.put("timeouts/read", "5m");
        all.put("pools/main/maxSize", "2");
        return all;
    }

    @Test
    void partInBracketsIsOneKeyOfAMap() {
        record Hosts(Map<String, Integer> hosts, List<String> zones) {}

        assertThat(ConfigCodec.ofRecord(Hosts.class)
                        .decode(ConfigEntries.ofText(
                                Map.of("hosts[https://example.org]", "1", "hosts.[a.b]", "2", "zones[0]", "eu"))))
                .isEqualTo(new Hosts(Map.of("https://example.org", 1, "a.b", 2), List.of("eu")));
    }

    @Test
    void setKeepsItsOrderAndDropsRepeatedElements() {
        record Sets(Set<Integer> ports, Set<Pool> pools, Set<Mode> modes) {}

        Sets sets = decode(Sets.class, Map.of("ports", "443, 80, 443", "pools[0].max-size", "2"));

        assertThat(sets.ports()).containsExactly(443, 80).isUnmodifiable();
        assertThat(sets.pools()).containsExactly(new Pool(2, Duration.ofSeconds(30)));
        assertThat(sets.modes()).isEmpty();
        assertThatThrownBy(() -> decode(Sets.class, Map.of("ports", "80,x")))
                .hasMessageContaining("ports/1: the value is not an int");
    }

    @Test
    void datesAndTimesHaveTheirIsoForms() {
        record Sale(Instant from, LocalDate day, LocalTime opens, ZoneId zone, Period period) {}
        Map<String, String> texts = Map.of(
                "from", "2030-12-24T18:00:00Z", "day", "2030-12-24", "opens", "09:30 ", "zone", "UTC", "period", "P1M");

        assertThat(ConfigCodec.ofRecord(Sale.class).decode(ConfigEntries.ofText(texts)))
                .hasToString("Sale[from=2030-12-24T18:00:00Z, day=2030-12-24, opens=09:30, zone=UTC, period=P1M]");
    }

    @Test
    void nullableComponentMayBeMissing() {
        record Proxy(String host) {}
        record Client(@Nullable Integer retries, @Nullable Proxy proxy) {}
        ConfigCodec<Client> codec = ConfigCodec.ofRecord(Client.class);

        assertThat(codec.decode(ConfigEntries.EMPTY)).isEqualTo(new Client(null, null));
        assertThat(codec.decode(ConfigEntries.ofText(Map.of("retries", "2", "proxy.host", "a"))))
                .isEqualTo(new Client(2, new Proxy("a")));
    }

    @Test
    void everyTypeIsDecoded() {
        Everything decoded = decode(Everything.class, COMPLETE);

        assertThat(decoded)
                .isEqualTo(new Everything(
                        "hello, world",
                        true,
                        (byte) 1,
                        (short) 2,
                        3,
                        4L,
                        0.5,
                        0.25f,
                        'x',
                        new BigDecimal("9.99"),
                        URI.create("https://example.org/a"),
                        Mode.READ_ONLY,
                        Duration.ofMillis(250),
                        new DataSize(10 << 20),
                        Secret.of("hunter2"),
                        new Pool(8, Duration.ofSeconds(30)),
                        List.of(80, 443),
                        List.of(new Host("a", 443), new Host("b", 80)),
                        Map.of("connect", Duration.ofSeconds(1), "read", Duration.ofMinutes(5)),
                        Map.of("main", new Pool(2, Duration.ofSeconds(30))),
                        Optional.empty(),
                        Optional.empty()));
    }

    @Test
    void everythingThatIsWrongIsNamedAtOnce() {
        Map<String, String> wrong = new LinkedHashMap<>(COMPLETE);
        wrong.remove("text");
        wrong.put("flag", "yes");
        wrong.put("number", "3.5");
        wrong.put("mode", "append");
        wrong.put("buffer", "10MB!");
        wrong.put("ports", "80,x");
        wrong.put("hosts/3/name", "d");
        wrong.put("pool/maxSize", "0");
        wrong.put("pool/maximum", "9");
        wrong.put("nonsense", "1");

        assertThatThrownBy(() -> decode(Everything.class, wrong))
                .isInstanceOfSatisfying(
                        InvalidConfigException.class,
                        e -> assertThat(e.problems())
                                .containsExactlyInAnyOrder(
                                        "text: missing; it must be a string",
                                        "flag: the value is not a boolean, true or false",
                                        "number: the value is not an int",
                                        "mode: the value is not one of READ_ONLY, READ_WRITE",
                                        "buffer: the value is not a size, such as 10MiB or 4096",
                                        "ports/1: the value is not an int",
                                        "hosts/2: missing; elements are counted from 0",
                                        "hosts/3/name: unknown key",
                                        "pool: maxSize must be positive",
                                        "pool/maximum: unknown key; there are maxSize, timeout",
                                        "nonsense: unknown key; there are "
                                                + String.join(", ", componentsOf(Everything.class))));
    }

    @Test
    void secretIsInNoTextAndInNoError() {
        record Account(Secret password, int port) {}

        Account account = decode(Account.class, Map.of("password", "hunter2", "port", "1"));
        assertThat(account.password().reveal()).isEqualTo("hunter2");
        assertThat(account.toString()).doesNotContain("hunter2");
        assertThatThrownBy(() -> decode(Account.class, Map.of("password/x", "hunter2", "port", "x")))
                .message()
                .contains("password/x: unknown key")
                .doesNotContain("hunter2");
        assertThat(ConfigEntries.ofText(Map.of("password", "hunter2")).toString())
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource({"x/y, x.y", "maxWait, max-wait", "max_wait, max-wait", "MAXWAIT, maxWait"})
    void twoSpellingsOfOneKeyAreRefusedTogether(String one, String other) {
        record Two(Map<String, String> x, Optional<Duration> maxWait) {}

        assertThatThrownBy(() -> decode(Two.class, Map.of(one, "1s", other, "1s")))
                .hasMessageContaining("occurs twice, as")
                .hasMessageContaining("'" + one + "'")
                .hasMessageContaining("'" + other + "'")
                .hasMessageNotContaining("unknown");
    }

    @Test
    void exactSpellingComesFirst() {
        record Alike(int maxwait, int maxWait) {}

        assertThat(decode(Alike.class, Map.of("maxWait", "1", "maxwait", "2"))).isEqualTo(new Alike(2, 1));
        assertThatThrownBy(() -> decode(Alike.class, Map.of("max-wait", "1", "maxwait", "2")))
                .hasMessageContaining("max-wait: unknown key; there are maxwait, maxWait")
                .hasMessageContaining("maxWait: missing");
    }

    @Test
    void valueThatIsNotUtf8IsNamed() {
        ConfigEntries entries = ConfigEntries.of(Map.of("name", Bytes.of((byte) 0xff)));

        assertThatThrownBy(() -> ConfigCodec.ofRecord(Host.class).decode(entries))
                .hasMessageContaining("name: the value is not UTF-8");
    }

    @Test
    void typeThatCannotBeDecodedIsRefusedWhenTheCodecIsMade() {
        record Unsupported(Thread thread) {}
        record Endless(List<Endless> children) {}
        record WrongDefault(@DefaultValue("many") int count) {}

        assertThatThrownBy(() -> ConfigCodec.ofRecord(Unsupported.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Unsupported.thread")
                .hasMessageContaining("Duration");
        assertThatThrownBy(() -> ConfigCodec.ofRecord(Endless.class)).hasMessageContaining("contains itself");
        assertThatThrownBy(() -> ConfigCodec.ofRecord(WrongDefault.class))
                .hasMessageContaining("WrongDefault.count: the value is not an int");
    }

    @Test
    void sizesAreReadAndWritten() {
        assertThat(DataSize.parse("64 kib")).isEqualTo(new DataSize(65_536)).hasToString("64KiB");
        assertThat(DataSize.parse("4096b").bytes()).isEqualTo(4_096);
        assertThat(DataSize.parse("2GB").bytes()).isEqualTo(2_000_000_000L);
        assertThatThrownBy(() -> DataSize.parse("9999999TiB")).hasMessageContaining("8 EiB");
        assertThatThrownBy(() -> DataSize.parse("-1")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void constantsThatDifferOnlyInCaseAreNotConfused() {
        enum Rate {
            Mbps,
            MBps
        }
        record Link(Rate unit) {}

        assertThat(decode(Link.class, Map.of("unit", "MBps")).unit()).isEqualTo(Rate.MBps);
        assertThat(decode(Link.class, Map.of("unit", "Mbps")).unit()).isEqualTo(Rate.Mbps);
        assertThatThrownBy(() -> decode(Link.class, Map.of("unit", "mbps"))).hasMessageContaining("one of Mbps, MBps");
    }

    @Test
    void defaultThatWouldBeIgnoredIsRefused() {
        record Port(@DefaultValue("80") int number) {}
        record OfMap(@DefaultValue("a=1") Map<String, Integer> group) {}
        record OfList(@DefaultValue("443") List<Port> group) {}
        record OfRecord(@DefaultValue("443") Optional<Port> group) {}
        record Blank(@DefaultValue("") Optional<Port> group) {}

        for (Class<?> type : List.of(OfMap.class, OfList.class, OfRecord.class)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> ConfigCodec.ofRecord(type))
                    .withMessageContaining("group: a group of keys has no text");
        }
        assertThat(decode(Blank.class, Map.of()).group()).contains(new Port(80));
    }

    private record Groups(List<Pool> list, Map<String, Pool> map, Optional<Pool> optional, List<Integer> ports) {}

    @Test
    void missingOrBlankCollectionsAreEmpty() {
        assertThat(decode(Groups.class, Map.of("ports", " ")))
                .isEqualTo(new Groups(List.of(), Map.of(), Optional.empty(), List.of()));
    }

    /** Declares an annotation with the name, retention and target of Spring's. */
    private interface Spring {
        @Retention(RetentionPolicy.RUNTIME)
        @Target(ElementType.PARAMETER)
        @interface DefaultValue {
            String[] value() default {};
        }
    }

    @Test
    void defaultOfAnotherLibraryIsRefused() {
        record Foreign(@Spring.DefaultValue("a") List<String> zones) {}
        record Both(
                @Spring.DefaultValue("1") @DefaultValue("1") int days) {}

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConfigCodec.ofRecord(Foreign.class))
                .withMessageContainingAll("Foreign.zones", "import io.quorate.config.DefaultValue");
        assertThat(decode(Both.class, Map.of())).isEqualTo(new Both(1));
    }

    @Test
    void otherAnnotationsDoNotMakeAComponentNullable() {
        record Named(@NonNull String name) {}

        assertThatThrownBy(() -> decode(Named.class, Map.of())).hasMessageContaining("name: missing");
    }

    @Test
    void secretsInCollectionsAreNeverReportedAsPlain() {
        record Vault(String user, Secret pin, List<Secret> keys, Map<String, Secret> tokens) {}
        ConfigEntries entries =
                ConfigEntries.ofText(Map.of("user", "a", "pin", "1", "keys", "2,3", "tokens.a", "4", "other", "5"));
        KeyUsage usage = new KeyUsage();

        ConfigCodec.ofRecord(Vault.class).decode(entries, usage);

        assertThat(entries.keys()).filteredOn(usage::isPlain).containsExactly("user");
        assertThat(entries.keys()).filteredOn(usage::isSecret).containsExactly("keys", "pin", "tokens.a");
    }

    @ParameterizedTest
    @CsvSource({"ratio, NaN", "ratio, 1e999", "share, 1e39", "small, 128", "letter, xy", "ports, '80,'"})
    void valueThatDoesNotFitIsRefusedAndNotCut(String key, String value) {
        Map<String, String> wrong = new LinkedHashMap<>(COMPLETE);
        wrong.put(key, value);

        assertThatThrownBy(() -> decode(Everything.class, wrong)).hasMessageContainingAll(key, "the value is not");
    }

    @Test
    void jsonArrayIsRefusedAndOtherBracketsAreKept() {
        record Allowed(List<String> names) {}

        for (String json : List.of("[\"DE\",\"FR\"]", " [ \"DE\" ]\n", "[]")) {
            assertThatThrownBy(() -> decode(Allowed.class, Map.of("names", json)))
                    .hasMessageContaining("names: the value is a JSON array");
        }
        assertThat(decode(Allowed.class, Map.of("names", "[::1],[a-z]")).names())
                .containsExactly("[::1]", "[a-z]");
        assertThat(decode(Allowed.class, Map.of("names/0", "[]")).names()).containsExactly("[]");
    }

    private static List<String> componentsOf(Class<?> type) {
        return Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
    }

    private static <T extends Record> T decode(Class<T> type, Map<String, String> values) {
        return ConfigCodec.ofRecord(type).decode(ConfigEntries.ofText(values));
    }
}
