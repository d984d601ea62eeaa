package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Key;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Rollout;
import io.quorate.job.JobControl;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spring.ClusterScheduled;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.util.Assert;

/** The beans follow changes, and the status names the keys that they do not follow. */
@Gate
final class ImportRefreshTest extends ImportFixture {

    private static final String IMPORT = "quorate:prices?prefix=shop";

    static class Pool {
        private int size = 1;

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }
    }

    static class Shipping {
        private final Pool pool = new Pool();
        private final Map<String, Integer> admins = new HashMap<>(Map.of("root", 0));
        private List<String> zones = List.of("eu");
        private @Nullable String carrier;
        private @Nullable String note;
        private int days = 3;

        Pool getPool() {
            return pool;
        }

        Map<String, Integer> getAdmins() {
            return admins;
        }

        List<String> getZones() {
            return zones;
        }

        void setZones(List<String> zones) {
            this.zones = zones;
        }

        void setCarrier(String carrier) {
            this.carrier = carrier;
        }

        void setNote(String note) {
            this.note = note;
        }

        void setDays(int days) {
            this.days = days;
        }

        @Override
        public String toString() {
            return days + " " + carrier + " " + note + " " + zones + " " + new TreeMap<>(admins) + " " + pool.getSize();
        }
    }

    @ConfigurationProperties("shop.switches")
    record Switches(@DefaultValue("true") boolean checkoutEnabled) {}

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(Switches.class)
    static class Shop {
        final List<String> created = new CopyOnWriteArrayList<>();
        final List<Set<String>> events = new CopyOnWriteArrayList<>();

        @Value("${shop.greeting:hello}")
        String greeting = "";

        @Bean
        @ConfigurationProperties("shop.shipping")
        Shipping shipping() {
            Shipping shipping = new Shipping();
            shipping.setCarrier("post");
            return shipping;
        }

        @Bean
        @RefreshScope
        IntSupplier discount(@Value("${shop.discount:0}") int discount) {
            created.add("discount");
            Assert.state(discount != 13, "unlucky");
            return () -> discount;
        }

        @Bean
        @RefreshScope
        Supplier<String> label(Shipping shipping) {
            created.add("label");
            String label = shipping.toString();
            return () -> label;
        }

        @Bean
        @RefreshScope
        LongSupplier tax(Environment environment) {
            created.add("tax");
            long tax = environment.getProperty("shop.tax", Long.class, 0L);
            return () -> tax;
        }

        @Bean
        String currency(Environment environment) {
            return environment.getProperty("shop.currency", "EUR");
        }

        @Scheduled(cron = "${shop.report:-}")
        void report() {}

        @EventListener
        void on(EnvironmentChangeEvent event) {
            events.add(event.getKeys());
        }
    }

    static class Jobs {
        final AtomicInteger runs = new AtomicInteger();

        @ClusterScheduled(name = "stock", cron = "${shop.stock:-}", zone = "UTC")
        void countStock() {
            runs.incrementAndGet();
        }
    }

    static class Fee implements IntSupplier {
        @Value("${shop.fee:1}")
        int fee;

        @Override
        public int getAsInt() {
            return fee;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class BehindAnInterface {
        @Bean
        @RefreshScope
        IntSupplier fee() {
            return new Fee();
        }
    }

    @Test
    void refreshedBeanBehindAnInterfaceIsChecked() throws InterruptedException {
        IntSupplier fee =
                start(BehindAnInterface.class, "quorate:prices?allow=shop").getBean(IntSupplier.class);

        assertRefused(set("shop.fee", "abc"), "shop.fee: the value is not a valid int");

        assertThat(apply(set("shop.fee", "2")).restartKeys()).isEmpty();
        assertThat(fee.getAsInt()).isEqualTo(2);
    }

    @Import({Shop.class, Plain.class})
    static class ShopWithPool {}

    @Test
    void statusNamesTheKeysThatNeedARestart() throws InterruptedException {
        prices.publish(set("greeting", "moin"));
        start(ShopWithPool.class, IMPORT);
        ConfigUpdate update = set("switches.checkout-enabled", "false")
                .set("report", "0 0 0 * * *")
                .set("currency", "CHF")
                .remove("greeting")
                .setAll(Map.of("discount", "5", "tax", "7", "pool.size", "4"));
        List<String> kept = List.of("greeting", "report", "switches.checkout-enabled");

        assertThat(prices.check(update).restartKeys()).containsExactlyElementsOf(kept);
        assertThat(apply(update).restartKeys()).isEqualTo(kept);
        assertThat(apply(set("discount", "6")).restartKeys()).isEqualTo(kept);
        assertThat(prices.status().toString())
                .startsWith("1 of 1 instances accepted revision 3; ")
                .contains(
                        " may need a restart for greeting, report, switches.checkout-enabled",
                        "Shop.greeting reads its value once",
                        "Shop.report reads its value once",
                        "Switches is bound through its constructor");

        assertThat(apply(ConfigUpdate.rollbackTo(1)).runs(4)).isTrue();
    }

    @Test
    void beansNeedARestartWithoutARefresh() throws InterruptedException {
        prices.publish(set("discount", "1"));
        ApplicationContext shop = start(Shop.class, IMPORT, "--spring.cloud.refresh.never-refreshable=shipping");
        assertThat(apply(set("shipping.days", "4")).restartKeys()).containsExactly("shipping.days");
        assertThat(shop.getBean(Shipping.class).days).isEqualTo(3);

        start(Plain.class, IMPORT, "--spring.cloud.refresh.enabled=false");
        assertThat(prices.check(set("pool.size", "2")).restartKeys()).contains("pool.size");
    }

    static class Plain {
        @Bean
        @ConfigurationProperties("shop.pool")
        Pool pool() {
            return new Pool();
        }
    }

    @Test
    void changeReplacesTheWholeScope() throws InterruptedException {
        ApplicationContext context = start(Shop.class, IMPORT);
        Shop shop = context.getBean(Shop.class);
        shop.created.clear();

        apply(set("discount", "5"));
        assertThat(shop.created).containsExactlyInAnyOrder("discount", "tax", "label");
        assertThat(shop.events).containsExactly(Set.of("shop.discount"));

        apply(set("tax", "7"));
        apply(set("shipping.days", "4"));
        assertThat(context.getBean(IntSupplier.class).getAsInt()).isEqualTo(5);
        assertThat(context.getBean(LongSupplier.class).getAsLong()).isEqualTo(7);
        assertThat(context.getBean("label", Supplier.class).get()).isEqualTo("4 post null [eu] {root=0} 1");
    }

    static class WithProvider extends Plain {
        @Bean
        @RefreshScope
        IntSupplier size(ObjectProvider<Pool> pool) {
            int size = pool.getObject().getSize();
            return () -> size;
        }
    }

    @Test
    void beanWithAnObjectProviderFollowsChanges() throws InterruptedException {
        IntSupplier size = start(WithProvider.class, IMPORT).getBean(IntSupplier.class);

        for (int next = 2; next <= 4; next++) {
            apply(set("pool.size", String.valueOf(next)));
            assertThat(size.getAsInt()).isEqualTo(next);
        }
    }

    static class Report {
        private final List<String> heard;

        Report(List<String> heard) {
            this.heard = heard;
        }

        @Scheduled(cron = "0 0 0 1 1 *")
        void print() {}

        @EventListener
        void on(String event) {
            heard.add(event);
        }
    }

    @EnableScheduling
    static class Reports extends Jobs {
        final List<String> heard = new CopyOnWriteArrayList<>();

        @Bean
        @RefreshScope
        IntSupplier first(@Value("${shop.discount:0}") int discount) {
            Assert.state(discount != 13, "unlucky");
            return () -> discount;
        }

        @Bean
        @RefreshScope
        Report report() {
            return new Report(heard);
        }

        @Bean
        @Lazy
        @RefreshScope
        Report lazyReport() {
            return new Report(heard);
        }

        @Bean
        @Lazy
        @RefreshScope
        LongSupplier neverUsed() {
            throw new IllegalStateException("a refresh must not create this bean");
        }
    }

    @Test
    void schedulesAndListenersSurviveARefresh() throws InterruptedException {
        ApplicationContext shop = start(Reports.class, IMPORT, "--shop.stock=0 0 0 1 1 *");
        shop.getBean("lazyReport", Report.class).print();
        List<String> heard = shop.getBean(Reports.class).heard;

        // A bean that fails must not stop the schedules of the others.
        for (String discount : List.of("1", "13", "2")) {
            assertThat(apply(set("discount", discount)).problem().isPresent()).isEqualTo(discount.equals("13"));

            assertThat(shop.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                    .hasSize(2);
            heard.clear();
            shop.publishEvent(discount);
            assertThat(heard).containsExactly(discount, discount);
            await().atMost(LIMIT).until(() -> instancesOfJob() == 1);
        }
    }

    @Test
    void flagThatNoRequestHasReadIsAcceptedWithAWarning() throws InterruptedException {
        Environment environment = start(Shop.class, IMPORT).getEnvironment();

        assertThat(prices.check(set("sale", "true")))
                .hasToString("1 of 1 instances accept it; warning: unchecked, so a typo may pass: sale");
        assertThat(apply(set("sale", "true")).ignoredKeys()).isEmpty();
        assertThat(environment.getProperty("shop.sale")).isEqualTo("true");

        // A lookup does not change the answer.
        assertThat(environment.getProperty("shop.shipping.express")).isNull();
        assertRefused(set("shipping.express", "true"), "unknown key");
        assertThat(prices.check(set("sale", "false")).uncheckedKeys()).containsExactly("sale");
    }

    @Test
    void flagCanBeRolledOutUnlessItIsOverridden() throws InterruptedException {
        start(Shop.class, IMPORT, "--shop.gifts=false");
        List<String> progress = new CopyOnWriteArrayList<>();
        Rollout plan = Rollout.inStages("1").bake(Duration.ofMillis(1)).onProgress(progress::add);

        assertThat(prices.rollOut(set("sale", "true"), plan).revision()).isOne();
        assertThat(progress).anyMatch(line -> line.contains("a typo may pass: sale"));
        assertThatThrownBy(() -> prices.rollOut(set("gifts", "true"), plan))
                .hasMessageContaining("no running instance uses");
    }

    @Test
    void removalRestoresTheValueOfABeanWithSetters() throws InterruptedException {
        prices.publish(set("shipping.days", "5").set("shipping.admins.ann", "1").set("shipping.carrier", "ship"));
        Shipping shipping = start(Shop.class, IMPORT).getBean(Shipping.class);

        apply(set("shipping.note", "fragile")
                .set("shipping.zones[0]", "us")
                .set("shipping.pool.size", "9")
                .set("shipping.admins.bob", "2")
                .remove("shipping.admins.ann"));
        assertThat(shipping).hasToString("5 ship fragile [us] {bob=2, root=0} 9");

        apply(ConfigUpdate.rollbackTo(1));
        assertThat(shipping).hasToString("5 ship null [eu] {ann=1, root=0} 1");

        apply(ConfigUpdate.replaceAll(ConfigEntries.EMPTY));
        assertThat(shipping).hasToString("3 post null [eu] {root=0} 1");
    }

    @Test
    void instanceReportsAChangeThatABeanFailsOn() throws InterruptedException {
        ApplicationContext shop = start(Shop.class, IMPORT);
        assertThat(apply(set("discount", "13")).problem()).get().asString().contains("failed to apply it");
        // Another key does not repair the bean.
        assertThat(apply(set("tax", "13")).problem()).isPresent();
        assertThat(apply(ConfigUpdate.create().remove("discount")).problem()).isEmpty();

        assertThat(shop.getBean(IntSupplier.class).getAsInt()).isZero();
        assertThat(shop.getBean(LongSupplier.class).getAsLong()).isEqualTo(13);
        assertThat(shop.getBean(Shipping.class).days).isEqualTo(3);
    }

    @Test
    void jobFollowsItsProperty() throws InterruptedException {
        Jobs jobs = start(Jobs.class, IMPORT, "--spring.cloud.refresh.enabled=false")
                .getBean(Jobs.class);
        JobControl view = operator.job("stock");

        assertThat(apply(set("stock", "0 0 0 1 1 *")).runs(1)).isTrue();
        await().atMost(LIMIT).until(() -> view.view().toString().contains("0 0 0 1 1 *"));
        assertThat(apply(set("stock", "0 0 0 2 1 *")).runs(2)).isTrue();
        await().atMost(LIMIT).until(() -> view.view().toString().contains("0 0 0 2 1 *") && instancesOfJob() == 1);

        assertThat(apply(set("stock", "-")).runs(3)).isTrue();
        await().atMost(LIMIT).until(() -> instancesOfJob() == 0);
        assertThat(jobs.runs).hasValue(0);

        assertThat(apply(set("stock", "* * * * * *")).runs(4)).isTrue();
        await().atMost(LIMIT).until(() -> jobs.runs.get() > 0);
    }

    private long instancesOfJob() throws InterruptedException {
        RecipeContext context = operator.context();
        return context.await("reading", () -> context.call(session -> session.snapshot(Key.ROOT))).entries().stream()
                .filter(entry -> entry.isSessionOwned() && entry.key().startsWith(RecipeRoots.JOB_QUEUES))
                .count();
    }
}
