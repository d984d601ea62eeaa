package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigUpdate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;

/** Keys of each depth up to the limit reach a properties class as they do through Spring's binder alone. */
final class DeepKeysTest extends ImportFixture {

    /** The binder does not nest a class in itself, so each level has a subclass. */
    abstract static class Level<T> {
        private int size;
        private @Nullable T next;
        private final Map<String, T> parts = new LinkedHashMap<>();
        private List<T> items = new ArrayList<>();

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        public @Nullable T getNext() {
            return next;
        }

        public void setNext(@Nullable T next) {
            this.next = next;
        }

        public Map<String, T> getParts() {
            return parts;
        }

        public List<T> getItems() {
            return items;
        }

        public void setItems(List<T> items) {
            this.items = items;
        }
    }

    @ConfigurationProperties("app.shop")
    static final class Shop extends Level<Level2> {}

    static final class Level2 extends Level<Level3> {}

    static final class Level3 extends Level<Level4> {}

    static final class Level4 extends Level<Level5> {}

    static final class Level5 extends Level<Level6> {}

    static final class Level6 extends Level<Level7> {}

    static final class Level7 extends Level<Level8> {}

    static final class Level8 extends Level<Level9> {}

    static final class Level9 extends Level<Level10> {}

    static final class Level10 extends Level<Level11> {}

    static final class Level11 extends Level<Level12> {}

    static final class Level12 extends Level<Level13> {}

    static final class Level13 extends Level<Level14> {}

    static final class Level14 extends Level<String> {}

    @EnableConfigurationProperties(Shop.class)
    static class Application {}

    private static List<String> keysOfEachDepth(String step) {
        return IntStream.range(0, ImportValues.MAX_DEPTH)
                .mapToObj(steps -> "app.shop" + step.repeat(steps) + ".size")
                .filter(key -> key.split("[.\\[]", -1).length <= ImportValues.MAX_DEPTH)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {".next", ".parts.eu", ".items[0]"})
    void keyOfEachDepthIsBoundCheckedAndRemoved(String step) throws InterruptedException {
        List<String> keys = keysOfEachDepth(step);
        prices.publish(set("app.other", "0"));
        ConfigurableApplicationContext context = start(
                Application.class,
                "quorate:prices?allow=app",
                keys.stream().map(key -> "--" + key + "=1").toArray(String[]::new));
        assertBoundAsBySpring(context);

        apply(set("app.other", "1"));
        assertBoundAsBySpring(context);
        context.close();

        context = start(Application.class, "quorate:prices?allow=app");
        for (String key : keys) {
            assertRefused(set(key, "many"), "not a valid int");
            assertThat(apply(set(key, "2")).refusal()).isEmpty();
            assertThat(context.getEnvironment().getProperty(key)).isEqualTo("2");
            assertBoundAsBySpring(context);
        }
        apply(ConfigUpdate.create().remove(keys.get(keys.size() - 1)).checkWithin(LIMIT));
        assertBoundAsBySpring(context);
    }

    private static void assertBoundAsBySpring(ConfigurableApplicationContext context) {
        assertThat(context.getBean(Shop.class))
                .usingRecursiveComparison()
                .isEqualTo(Binder.get(context.getEnvironment()).bindOrCreate("app.shop", Shop.class));
    }
}
