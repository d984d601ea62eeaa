package io.quorate.spring.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.expression.EvaluationException;

final class LockNameTest {

    record Order(int id, @Nullable Object detail) {
        public String getRegion() {
            return "eu";
        }
    }

    record Labelled(Object hidden) {
        @Override
        public String toString() {
            return "label";
        }
    }

    record Batch(int id, Optional<List<Integer>> ids) {}

    record Box<T>(T content, @Nullable Box<T> next) {}

    interface Several {
        void each(
                List<Integer> a,
                long[] b,
                Map<?, ?> c,
                Iterable<?> d,
                IntStream e,
                Optional<Set<?>> f,
                Batch g,
                Box<Set<?>> h);
    }

    interface Single {
        void each(Batch batch, Path path, Box<String> box, List<Integer> ids);
    }

    interface Orders {
        void pay(Order order, Object other);
    }

    private static LockName parse(String template) {
        return parse(template, Orders.class);
    }

    private static LockName parse(String template, Class<?> type) {
        return new LockName(template, type.getMethods()[0], new StaticListableBeanFactory(Map.of("a.b", "acme")));
    }

    private static String name(String template, Object other) {
        return parse(template).of(new Object[] {new Order(7, null), other});
    }

    @Test
    void nameJoinsArgumentsAndBeans() {
        assertThat(name("#{@'a.b'}/#{#order.id}/#{#p0.region}/#{#a1.![#this][0]}/#{#other.empty}#orders", List.of(1)))
                .isEqualTo("acme/7/eu/1/false#orders");
        assertThatThrownBy(() -> name("#{#order.detail}", "")).hasMessageContaining("is null");
        assertThatThrownBy(() -> name("#{#other.id}", "")).isInstanceOf(EvaluationException.class);
    }

    @Test
    void mistakeDeepInATemplateIsRefused() {
        Map.of(
                        " ",
                        "empty",
                        "#{#p0}/{a1}",
                        "plain text",
                        "#{#p0 + #p2}",
                        "#p2 is no parameter",
                        "#{1 + order.id}",
                        "write #order",
                        "#{1 + #a0.ib}",
                        "no property 'ib'",
                        "#{#p1.equals(@none)}",
                        "no bean @none")
                .forEach((template, problem) ->
                        assertThatThrownBy(() -> parse(template)).hasMessageContaining(problem));
    }

    @Test
    void plainTextThatLooksLikeAnArgumentIsRefused() {
        for (String before : List.of("", "hotels/", "hotel_", "#{#p1}/")) {
            for (String argument :
                    List.of("#ordr", "#ordr.id", "#_id", "#root.args[0]", "#p7", "{ordr}", "{ordr.id}", "{order-id}")) {
                assertThatThrownBy(() -> parse(before + argument), before + argument)
                        .hasMessageContaining("plain text");
            }
        }
        assertThatThrownBy(() -> parse("hotel#root.args[0]")).hasMessageContaining("plain text");
    }

    @Test
    void otherNumberSignsAndBracesStayInTheName() {
        for (String template : List.of("room #1", "Billing#close", "C#", "set {1}", "{}")) {
            assertThat(name(template, "")).isEqualTo(template);
        }
        assertThat(name("chat/#{'#general'}", "")).isEqualTo("chat/#general");
        assertThat(parse("chat/#general", Runnable.class).of(new Object[0])).isEqualTo("chat/#general");
    }

    @Test
    void identityIsRefusedOnlyIfTheNameShowsIt() {
        assertThat(name("#{#p1}", new Labelled(new Object()))).isEqualTo("label");
        assertThat(name("#{#p1}", "java.lang.String@1")).isEqualTo("java.lang.String@1");
        assertThat(name("#{#p0}", "")).isEqualTo("Order[id=7, detail=null]");
        assertThat(name("#{#p1}", Optional.of(1))).isEqualTo("Optional[1]");
        Object identity = new Object();
        for (Object value : List.of(identity, new Order(1, identity), Optional.of(identity))) {
            assertThatThrownBy(() -> name("#{#p1}", value)).hasMessageContaining("no toString()");
        }
    }

    @Test
    void typeWithSeveralValuesIsRefusedAtStartup() {
        Stream.concat(IntStream.range(0, 8).mapToObj(i -> "#p" + i), Stream.of("#g.ids", "'a/' + #a + '/b'"))
                .forEach(part -> assertThatThrownBy(() -> parse("accounts/#{" + part + "}", Several.class), part)
                        .hasMessageContaining("Quorate.multiLock"));
    }

    @Test
    void severalValuesAreRefusedAtTheCall() {
        for (Object several : List.of(
                List.of(1, 2), new int[1], Map.of(), Stream.of(1), List.of().iterator())) {
            for (Object value : List.of(several, Optional.of(several), new Order(1, Optional.of(several)))) {
                assertThatThrownBy(() -> name("#{#p1}", value)).hasMessageContaining("Quorate.multiLock");
                assertThatThrownBy(() -> name("#{'a/' + #p1}", value)).hasMessageContaining("Quorate.multiLock");
            }
        }
    }

    @Test
    void oneValueOutOfSeveralIsAName() {
        Object[] arguments = {new Batch(1, Optional.empty()), Path.of("a"), new Box<>("b", null), List.of(3, 4)};
        assertThat(parse("#{#batch.id}/#{#path}/#{#box}/#{'n' + #ids[0]}", Single.class)
                        .of(arguments))
                .isEqualTo("1/a/Box[content=b, next=null]/n3");
    }
}
