package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    interface Orders {
        void pay(Order order, Object other);
    }

    private static LockName parse(String template) {
        return new LockName(
                template, Orders.class.getMethods()[0], new StaticListableBeanFactory(Map.of("a.b", "acme")));
    }

    private static String name(String template, Object other) {
        return parse(template).of(new Object[] {new Order(7, null), other});
    }

    @Test
    void nameJoinsArgumentsAndBeans() {
        assertThat(name("#{@'a.b'}/#{#order.id}/#{#p0.region}/#{#a1.![#this]}/#{#other.empty}#orders", List.of(1)))
                .isEqualTo("acme/7/eu/[1]/false#orders");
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
    void identityIsRefusedOnlyIfTheNameShowsIt() {
        assertThat(name("#{#p1}", new Labelled(new Object()))).isEqualTo("label");
        assertThat(name("#{#p1}", "java.lang.String@1")).isEqualTo("java.lang.String@1");
        assertThat(name("#{#p0}", "")).isEqualTo("Order[id=7, detail=null]");
        assertThat(name("#{#p1}", Optional.of(Map.of(1, 2)))).isEqualTo("Optional[{1=2}]");
        Object identity = new Object();
        for (Object value : List.of(
                List.of(1, identity),
                new Order(1, identity),
                Optional.of(identity),
                Map.of(1, identity),
                Map.of(identity, 1))) {
            assertThatThrownBy(() -> name("#{#p1}", value)).hasMessageContaining("no toString()");
        }
    }
}
