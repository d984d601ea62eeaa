package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import java.text.DecimalFormat;
import java.text.NumberFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/** Values that a copy of the fields could leave stale, although the status is clean. */
@Gate
final class DerivedValuesTest extends ImportFixture {

    private static final String IMPORT = "quorate:prices?prefix=shop";

    @ConfigurationProperties("shop")
    static class Formats {
        private DecimalFormat format = new DecimalFormat();

        DecimalFormat getFormat() {
            return format;
        }

        void setPattern(String pattern) {
            format = new DecimalFormat(pattern);
        }
    }

    @Test
    void libraryObjectThatASetterBuildsIsNamed() throws InterruptedException {
        start(Formats.class, IMPORT);

        assertThat(apply(set("pattern", "0.000")).restartKeys()).containsExactly("pattern");
    }

    @ConfigurationProperties("shop")
    static class Percent {
        String text = "";

        void setDigits(int digits) {
            NumberFormat format = NumberFormat.getPercentInstance(Locale.ROOT);
            Assert.isTrue(digits < 9, "too many digits");
            format.setMinimumFractionDigits(digits);
            text = format.format(0.5);
        }
    }

    @Test
    void setterThatAdjustsANewFormatIsChecked() throws InterruptedException {
        start(Percent.class, IMPORT);

        assertRefused(set("digits", "9"), "too many digits");
    }

    @ConfigurationProperties("shop")
    static class Source {
        private int size = 1;

        int getSize() {
            return size;
        }

        void setSize(int size) {
            this.size = size;
        }
    }

    @Import(Source.class)
    static class Factory {
        @Bean
        @ConfigurationProperties("copy")
        Source copy(@Qualifier("io.quorate.spring.internal.imports.DerivedValuesTest$Source") Source original) {
            Source copy = new Source();
            copy.setSize(original.getSize());
            return copy;
        }
    }

    @Test
    void keyThatAFactoryMethodCopiesIsNamed() throws InterruptedException {
        start(Factory.class, IMPORT);

        assertThat(apply(set("size", "2")).restartKeys()).containsExactly("size");
    }

    static final class Range {
        int max;

        Range(int max) {
            this.max = max;
        }
    }

    @ConfigurationProperties("shop")
    static class WithARange {
        @Nullable
        Range range;

        void setRange(Range range) {
            this.range = range;
        }
    }

    @Test
    void nestedObjectFromAConstructorIsReplaced() throws InterruptedException {
        prices.publish(set("range.max", "1"));
        WithARange bean = start(WithARange.class, IMPORT).getBean(WithARange.class);

        assertThat(apply(set("range.max", "2")).restartKeys()).isEmpty();
        assertThat(bean.range).extracting("max").isEqualTo(2);
    }

    static final class User {
        String name = "";
        String role = "";

        void setName(String name) {
            this.name = name;
        }

        void setRole(String role) {
            this.role = role;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof User user && name.equals(user.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    @ConfigurationProperties("shop")
    static class Containers {
        private final Logger log = Logger.getLogger("containers");
        private final ConcurrentHashMap<String, String> limits = new ConcurrentHashMap<>();
        private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Set<User> users = new LinkedHashSet<>();

        @Nullable
        List<String> hosts;

        @Nullable
        List<String> readHosts;

        Containers(Environment unused) {}

        Map<String, String> getHeaders() {
            return headers;
        }

        Map<String, String> getLimits() {
            return limits;
        }

        void setUsers(Set<User> users) {
            log.fine("new users");
            this.users = users;
        }

        void setHosts(List<String> hosts) {
            this.hosts = hosts;
            if (readHosts == null) {
                readHosts = hosts;
            }
        }

        void setReadHosts(List<String> readHosts) {
            this.readHosts = readHosts;
        }
    }

    @Test
    void containersEqualThoseOfARestart() throws InterruptedException {
        prices.publish(set("users[0].name", "ann")
                .set("users[0].role", "admin")
                .set("hosts", "a")
                .set("headers.x-id", "1")
                .set("limits.a", "1"));
        Containers bean = start(Containers.class, IMPORT).getBean(Containers.class);

        assertThat(apply(set("users[0].role", "guest")
                                .set("read-hosts", "r")
                                .remove("headers.x-id")
                                .set("headers.X-Id", "2")
                                .set("limits.a", "2"))
                        .restartKeys())
                .isEmpty();

        assertThat(bean.users).map(user -> user.role).containsExactly("guest");
        assertThat(bean.hosts).containsExactly("a");
        assertThat(bean.readHosts).containsExactly("r");
        assertThat(bean.getHeaders()).hasSize(1).containsValue("2");
        assertThat(bean.getLimits()).containsEntry("a", "2");
    }
}
