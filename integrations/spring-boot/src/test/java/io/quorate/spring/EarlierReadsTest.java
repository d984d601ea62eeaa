package io.quorate.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Cacheable;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.FlushModeType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.descriptor.WrapperOptions;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.format.FormatMapper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Reads data before a lock, lets another connection change it, and reads it again under the lock. */
@Gate
final class EarlierReadsTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    private static final ConfigurableApplicationContext APPLICATION = new SpringApplicationBuilder(
                    AnnotatedTransactionsTest.Jpa.class, Work.class)
            .web(WebApplicationType.NONE)
            .properties(
                    "spring.main.banner-mode=off",
                    "spring.datasource.hikari.schema=public",
                    "spring.jpa.hibernate.ddl-auto=create",
                    "spring.jpa.properties.hibernate.type.json_format_mapper=" + LabelFormat.class.getName(),
                    "spring.datasource.url=" + SERVER.jdbcUrl())
            .run();

    private final Work work = APPLICATION.getBean(Work.class);
    private final EntityManagerFactory factory = APPLICATION.getBean(EntityManagerFactory.class);
    private final EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    private final TransactionTemplate transaction =
            new TransactionTemplate(APPLICATION.getBean(PlatformTransactionManager.class));

    @Entity(name = "cart")
    static class Cart {
        @Id
        int id = 1;

        int total;
        String note = "";
        Instant created = Instant.ofEpochSecond(1, 123_456_789);

        @Lob
        String terms = "long";

        @Convert(converter = TextConverter.class)
        StringBuilder withoutEquals = new StringBuilder("text");

        @Embedded
        Address address = new Address();

        @ElementCollection
        Map<String, Integer> options = new HashMap<>(Map.of("wrap", 1));

        @ElementCollection
        Set<String> tags = new HashSet<>(Set.of("new"));

        @OneToMany(mappedBy = "cart", cascade = CascadeType.ALL, orphanRemoval = true, fetch = FetchType.EAGER)
        List<Item> items = new ArrayList<>();
    }

    @Embeddable
    static class Address {
        String city = "Bonn";
    }

    static class TextConverter implements AttributeConverter<StringBuilder, String> {
        @Override
        public String convertToDatabaseColumn(StringBuilder value) {
            return value.toString();
        }

        @Override
        public StringBuilder convertToEntityAttribute(String column) {
            return new StringBuilder(column);
        }
    }

    @Entity(name = "item")
    static class Item {
        @Id
        int id = 1;

        @Version
        int version;

        int amount;

        @ManyToOne(fetch = FetchType.LAZY)
        @Nullable
        Cart cart;
    }

    @Entity(name = "price")
    @Cacheable
    static class Price {
        @Id
        int id = 1;

        int cents;

        @Transient
        int doubled;

        @PostLoad
        void derive() {
            doubled = 2 * cents;
        }
    }

    @Entity(name = "route")
    static class Route {
        @Id
        int id = 1;

        @ElementCollection(fetch = FetchType.EAGER)
        @OrderColumn(name = "place")
        List<Address> stops = new ArrayList<>();

        @Embedded
        Cargo cargo = new Cargo();

        @JdbcTypeCode(SqlTypes.JSON)
        Label label = new Label();

        @ManyToOne(fetch = FetchType.LAZY, cascade = CascadeType.DETACH)
        @Nullable
        Price price;

        @ManyToOne(fetch = FetchType.LAZY)
        @Nullable
        Route main;

        /** Hibernate queues an addition without loading this list. */
        @OneToMany(mappedBy = "main", cascade = CascadeType.PERSIST)
        List<Route> detours = new ArrayList<>();
    }

    @Embeddable
    static class Cargo {
        int weight;
        byte[] seal = {1};
    }

    static class Label {
        public String text = "new";
    }

    @SuppressWarnings("serial")
    static class Tenants extends AbstractDataSourceBasedMultiTenantConnectionProviderImpl<Object> {
        @Override
        protected DataSource selectAnyDataSource() {
            return SERVER.dataSource();
        }

        @Override
        protected DataSource selectDataSource(Object tenant) {
            return SERVER.dataSource();
        }
    }

    /** Stores a label as a JSON string. With Spring Boot 4, Hibernate finds no JSON library here. */
    public static class LabelFormat implements FormatMapper {
        @Override
        public <T> T fromString(CharSequence json, JavaType<T> type, WrapperOptions options) {
            Label label = new Label();
            label.text = json.subSequence(1, json.length() - 1).toString();
            return type.getJavaTypeClass().cast(label);
        }

        @Override
        public <T> String toString(T value, JavaType<T> type, WrapperOptions options) {
            return '"' + ((Label) value).text + '"';
        }
    }

    record Command(Object target) {}

    interface Totals {
        @Select("select total from cart")
        int total();
    }

    static class Work {
        @Locked("a")
        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }

        @Locked("b")
        public void locked(Runnable work) {
            work.run();
        }

        @Locked("c")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inOwnTransaction(Runnable work) {
            work.run();
        }

        @Locked(value = "d", waitTime = "0s", fallback = "busy")
        @Transactional
        public int increment(Cart cart) {
            return ++cart.total;
        }

        @Locked("e")
        public void accept(Object argument) {}

        @Locked("f")
        public void review(Cart cart) {}

        public int busy(Cart cart) {
            return -cart.tags.size();
        }
    }

    @AfterAll
    static void stopBeforeTheServer() {
        APPLICATION.close();
    }

    @BeforeEach
    void beginRequest() {
        SERVER.query("delete from route_stops; delete from route;"
                + " delete from item; delete from cart_tags; delete from cart_options;"
                + " delete from cart; delete from price");
        factory.getCache().evictAll();
        transaction.executeWithoutResult(status -> {
            Cart cart = new Cart();
            addItem(cart, 1);
            entities.persist(cart);
            entities.persist(new Price());
        });
        openInView(factory);
    }

    @AfterEach
    void endRequest() {
        closeView(factory);
    }

    /** Does what Spring's interceptor does. The clinic sample runs the real one. */
    private static void openInView(EntityManagerFactory factory) {
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(factory.createEntityManager()));
    }

    private static void closeView(EntityManagerFactory factory) {
        if (TransactionSynchronizationManager.unbindResourceIfPossible(factory) instanceof EntityManagerHolder holder) {
            holder.getEntityManager().close();
        }
    }

    private static void addItem(Cart cart, int id) {
        Item item = new Item();
        item.id = id;
        item.cart = cart;
        cart.items.add(item);
    }

    private Cart cart() {
        return requireNonNull(transaction.execute(status -> entities.find(Cart.class, 1)));
    }

    private static void addTenElsewhere() {
        SERVER.query("update cart set total = total + 10");
    }

    private static void assertTotal(int total) {
        assertThat(SERVER.query("select total from cart")).isEqualTo(Integer.toString(total));
    }

    private static void assertRefused(Runnable call, String reason) {
        assertThatThrownBy(call::run)
                .isInstanceOf(ConcurrencyFailureException.class)
                .hasMessageContaining(reason);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void detachedArgumentIsReportedOnce(CapturedOutput log) {
        // Each application reports a method only once.
        try (BareApplication application = new BareApplication(Work.class).started()) {
            Work fresh = application.getBean(Work.class);
            Cart cart = cart();
            fresh.review(cart);
            fresh.accept("no entity");
            assertThat(log).doesNotContain("detached");
            fresh.accept(List.of(cart, new Price(), new Price()));
            closeView(factory);

            fresh.review(cart);
            fresh.review(cart);
        }
        assertThat(log)
                .containsOnlyOnce("review got a detached or new Cart")
                .containsOnlyOnce("accept got a detached or new Price");
    }

    @Test
    void lockTakenByHandReadsCurrentData() throws Exception {
        DistributedLock lock = APPLICATION.getBean(Quorate.class).lock("by hand");
        List<Callable<LockLease>> ways = List.of(
                lock::acquire,
                () -> lock.acquire(Duration.ofMinutes(1)),
                () -> lock.tryAcquire().orElseThrow());
        Cart cart = cart();
        for (Callable<LockLease> way : ways) {
            addTenElsewhere();
            LockLease lease = way.call();
            transaction.executeWithoutResult(status -> cart().total++);
            lease.closeAsync().join();
        }
        assertTotal(33);

        cart.total++;
        addTenElsewhere();
        assertThatThrownBy(() -> lock.run(lease -> {})).isInstanceOf(ConcurrencyFailureException.class);
        lock.acquire(Duration.ofMinutes(1)).close();
    }

    @Test
    void eachLockOfARequestReadsCurrentData() {
        Cart cart = cart();
        addTenElsewhere();
        work.inTransaction(() -> cart().total++);
        addTenElsewhere();
        work.inOwnTransaction(
                () -> entities.createQuery("from cart", Cart.class).getSingleResult().total++);
        addTenElsewhere();
        work.locked(() -> {
            cart().total++;
            transaction.executeWithoutResult(status -> entities.merge(cart));
        });
        work.inTransaction(() -> {
            addTenElsewhere();
            work.increment(cart);
        });
        assertTotal(44);

        transaction.executeWithoutResult(status -> cart.note = "after the lock");
        assertTotal(44);
        assertThat(cart.tags).hasSize(1);
    }

    @Test
    void pendingChangesOfTheCallerSurvive() {
        Runnable caller = () -> {
            Cart cart = cart();
            cart.note += "x";
            cart.tags.add(cart.note);
            cart.options.put(cart.note, 1);
            addItem(cart, cart.note.length() + 1);
            addTenElsewhere();
            work.increment(cart);
        };
        caller.run();
        closeView(factory);
        transaction.executeWithoutResult(status -> caller.run());

        assertTotal(22);
        assertThat(SERVER.query("select note from cart")).isEqualTo("xx");
        for (String table : List.of("item", "cart_tags", "cart_options")) {
            assertThat(SERVER.query("select count(*) from " + table)).isEqualTo("3");
        }
    }

    @Test
    void lockAloneWritesNoPendingChange() {
        cart().total = 5;
        work.locked(() -> {});
        assertTotal(0);
        assertThat(entities.getFlushMode()).isEqualTo(FlushModeType.AUTO);
        transaction.executeWithoutResult(status -> {});
        assertTotal(5);
    }

    @Test
    void roundedColumnOfANewEntityIsNoConflict() {
        Cart cart = new Cart();
        cart.id = 2;
        transaction.executeWithoutResult(status -> entities.persist(cart));
        addItem(cart, 2);
        assertThat(work.increment(cart)).isOne();
        assertThat(SERVER.query("select count(*) from item")).isEqualTo("2");
    }

    @Test
    void conflictingChangeIsRefusedAndNeverWritten() {
        Runnable caller = () -> {
            Cart cart = cart();
            cart.total++;
            addTenElsewhere();
            assertRefused(() -> work.increment(cart), "was changed both by the caller");
        };
        caller.run();
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> caller.run()))
                .isInstanceOf(UnexpectedRollbackException.class);
        assertTotal(20);
        assertThat(work.increment(cart())).isEqualTo(21);
    }

    @Test
    void refreshOfAParentKeepsTheChangeOfItsChild() {
        Cart cart = cart();
        cart.items.get(0).amount = 7;
        SERVER.query("insert into item (id, version, amount, cart_id) values (2, 0, 1, 1)");
        work.inTransaction(() -> assertThat(cart.items).hasSize(2));
        assertThat(SERVER.query("select sum(amount) from item")).isEqualTo("8");
    }

    @Test
    void collectionsAndEmbeddedValuesAreCurrent() {
        Cart cart = cart();
        assertThat(cart.tags.size() + cart.options.size() + cart.items.size()).isEqualTo(3);
        SERVER.query("update cart_tags set tags = 'old'");
        work.inTransaction(() -> assertThat(cart.tags).containsExactly("old"));
        SERVER.query("update cart_options set options = 2");
        work.inTransaction(() -> assertThat(cart.options).containsEntry("wrap", 2));
        SERVER.query("update cart set city = 'Rome'");
        work.inTransaction(() -> assertThat(cart.address.city).isEqualTo("Rome"));
        SERVER.query("delete from item");
        work.inTransaction(() -> {
            assertThat(cart.items).isEmpty();
            assertThat(entities.find(Item.class, 1)).isNull();
        });
    }

    @Test
    void entityBehindAProxyIsRefreshed() {
        Item item = entities.find(Item.class, 1);
        Cart cart = (Cart) Hibernate.unproxy(cart());
        SERVER.query("update cart set city = 'Rome', total = 10");
        work.increment(cart);
        assertTotal(11);
        assertThat(cart()).isSameAs(item.cart);
    }

    @Test
    void readOnlyTransactionReadsCurrentData() {
        closeView(factory);
        transaction.setReadOnly(true);
        transaction.executeWithoutResult(status -> {
            Cart cart = cart();
            addTenElsewhere();
            work.locked(() -> assertThat(cart.total).isEqualTo(10));
            SERVER.query("update cart set city = 'Rome'");
            work.inTransaction(() -> assertThat(cart.address.city).isEqualTo("Rome"));
        });
    }

    @Test
    void deletedArgumentIsRefused() {
        Cart cart = cart();
        SERVER.query("truncate cart cascade");
        assertRefused(() -> work.increment(cart), "Cart is an argument, but its row was deleted");
    }

    @Test
    void versionIsRefreshedUnlessTheCallerHasChanges() {
        Item item = entities.find(Item.class, 1);
        SERVER.query("update item set amount = 10, version = version + 1");
        work.inTransaction(() -> item.amount++);
        assertThat(SERVER.query("select amount from item")).isEqualTo("11");

        item.amount++;
        SERVER.query("update item set version = version + 1");
        assertRefused(() -> work.inTransaction(() -> {}), "was changed both");
    }

    @Test
    void unchangedPartsStillBelongToARefreshedEntity() {
        Cart cart = cart();
        Address address = cart.address;
        StringBuilder text = cart.withoutEquals;
        List<Item> eager = cart.items;
        Map<String, Integer> lazy = cart.options;
        Hibernate.initialize(cart.tags);
        SERVER.query("update cart_tags set tags = 'old'");

        work.accept(List.of(address, text, eager, lazy));
        work.inTransaction(() -> {
            address.city = "Rome";
            text.append('s');
            eager.remove(0);
            lazy.put("wrap", 2);
        });

        assertThat(SERVER.query("select city || without_equals from cart")).isEqualTo("Rometexts");
        assertThat(SERVER.query("select count(*) from item")).isEqualTo("0");
        assertThat(SERVER.query("select options from cart_options")).isEqualTo("2");
        assertThat(cart.tags).containsExactly("old");
    }

    @Test
    void outdatedPartOfAnEntityIsRefusedAsAnArgument() {
        Map<String, Function<Cart, Object>> parts = Map.of(
                "update cart set city = 'Rome'", cart -> cart.address,
                "update cart set without_equals = 'new'", cart -> cart.withoutEquals,
                "delete from cart_tags", cart -> cart.tags);
        parts.forEach((change, part) -> {
            Object argument = part.apply(cart());
            Hibernate.initialize(argument);
            SERVER.query(change);
            assertRefused(() -> work.accept(argument), "an argument is an outdated part of it");
        });
    }

    @Test
    void simpleValueAndChildEntityAreValidArguments() {
        Cart cart = cart();
        SERVER.query(
                "update cart set note = 'new'; insert into item (id, version, amount, cart_id) values (2, 0, 1, 1)");
        work.accept(List.of(cart.note, cart.items.get(0)));
        assertThat(cart.items).hasSize(2);
        SERVER.query("update cart set city = 'Rome'");
        work.accept(cart.address.city);
    }

    @Test
    void deletedEntityInsideAnArgumentIsRefused() {
        // A save() of the detached entity would insert its row again.
        Object[] prices = {Optional.of(entities.find(Price.class, 1))};
        SERVER.query("delete from price");
        assertRefused(() -> work.accept(new Command(List.of(Map.of("prices", prices)))), "its row was deleted");
    }

    @ParameterizedTest
    @EnumSource(names = {"OPTIMISTIC", "OPTIMISTIC_FORCE_INCREMENT"})
    void refreshDoesNotDefeatAnOptimisticLock(LockModeType mode) {
        assertRefused(
                () -> transaction.executeWithoutResult(status -> {
                    entities.find(Item.class, 1, mode);
                    SERVER.query("update item set version = version + 1");
                    work.inTransaction(() -> cart().total++);
                }),
                "has an optimistic lock");
        assertTotal(0);
    }

    @Test
    void roundedTimeIsNoChangeOfAnotherWriter() {
        Cart cart = cart();
        transaction.executeWithoutResult(status -> cart.created = Instant.ofEpochSecond(2, 1_789));
        cart.created = Instant.ofEpochSecond(3, 1_789);
        assertThat(work.increment(cart)).isOne();

        SERVER.query("update cart set created = created + interval '1 microsecond'");
        work.locked(() -> assertThat(cart.created).isEqualTo(Instant.ofEpochSecond(3, 3_000)));
    }

    @Test
    void loadCallbackRunsAgain() {
        Price price = entities.find(Price.class, 1);
        SERVER.query("update price set cents = 10");
        work.locked(() -> assertThat(price.doubled).isEqualTo(20));
    }

    @Test
    void secondLevelCacheIsBypassed() {
        closeView(factory);
        assertThat(entities.find(Price.class, 1).cents).isZero();
        SERVER.query("update price set cents = 10");
        assertThat(entities.find(Price.class, 1).cents).isZero();

        work.inTransaction(() -> assertThat(entities.find(Price.class, 1).cents).isEqualTo(10));
        SERVER.query("update price set cents = 20");
        openInView(factory);
        work.locked(() -> assertThat(entities.find(Price.class, 1).cents).isEqualTo(20));
    }

    @Test
    void sessionsOfAllFactoriesAreRefreshed() {
        var second = new LocalContainerEntityManagerFactoryBean();
        second.setDataSource(SERVER.dataSource());
        second.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        second.setManagedTypes(PersistenceManagedTypes.of(Price.class.getName()));
        second.setJpaPropertyMap(Map.of(
                "hibernate.cache.use_second_level_cache",
                false,
                "hibernate.multi_tenant_connection_provider",
                new Tenants()));
        second.afterPropertiesSet();
        EntityManagerFactory other = requireNonNull(second.getObject());
        // This factory opens no session without a tenant.
        Object tenant = "ana";
        Session session = other.unwrap(SessionFactory.class)
                .withOptions()
                .tenantIdentifier(tenant)
                .openSession();
        TransactionSynchronizationManager.bindResource(other, new EntityManagerHolder(session));
        try {
            List<Price> prices = List.of(entities.find(Price.class, 1), session.find(Price.class, 1));
            SERVER.query("update price set cents = 10");
            work.locked(() -> assertThat(prices).allMatch(price -> price.cents == 10));
            closeView(factory);
            // The remaining session does not know this type.
            work.accept(new Cart());
        } finally {
            closeView(other);
            second.destroy();
        }
    }

    @Test
    void fallbackCanLoadLazily() throws InterruptedException {
        try (LockLease other = APPLICATION.getBean(Quorate.class).lock("d").acquire()) {
            assertThat(work.increment(cart())).isEqualTo(-1);
            assertThat(other.isHeld()).isTrue();
        }
    }

    @Test
    void schemaOfTheRequestsConnectionIsNotLostInSilence() {
        // The pool resets the schema when it gets the connection back.
        transaction.executeWithoutResult(
                status -> entities.unwrap(Session.class).doWork(connection -> connection.setSchema("quorate")));
        assertRefused(() -> work.locked(() -> {}), "led to shop.quorate");
    }

    @Test
    void snapshotFromBeforeTheLockIsRefused() {
        transaction.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        transaction.executeWithoutResult(status -> work.inTransaction(() -> cart().total++));
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    entities.find(Item.class, 1);
                    work.inOwnTransaction(() -> cart().total++);
                    assertRefused(() -> work.inTransaction(() -> cart().total++), "above READ COMMITTED");
                }))
                .isInstanceOf(ConcurrencyFailureException.class)
                .hasMessageContaining("has refused the snapshot");
        assertThat(((Session) entities.getDelegate()).getTransaction().isActive())
                .isFalse();
        assertTotal(2);
    }

    @Test
    void myBatisReadsCurrentData() throws Exception {
        SqlSessionFactoryBean myBatis = new SqlSessionFactoryBean();
        myBatis.setDataSource(APPLICATION.getBean(DataSource.class));
        SqlSessionTemplate session = new SqlSessionTemplate(myBatis.getObject());
        session.getConfiguration().addMapper(Totals.class);
        Totals totals = session.getMapper(Totals.class);
        transaction.executeWithoutResult(status -> {
            assertThat(totals.total()).isZero();
            addTenElsewhere();
            work.locked(() -> assertThat(totals.total()).isEqualTo(10));
        });
    }

    /** Stores a route from Bonn to Rome, and loads it into the request's session. */
    private Route route() {
        Route route = new Route();
        route.stops.addAll(List.of(new Address(), new Address()));
        route.stops.get(1).city = "Rome";
        route.price = entities.find(Price.class, 1);
        transaction.executeWithoutResult(status -> entities.persist(route));
        entities.clear();
        return entities.find(Route.class, 1);
    }

    @Test
    void orderJsonAndReferenceAreCurrent() {
        Route route = route();
        work.accept(List.of(route.label, route.stops, route.cargo));

        SERVER.query("update route_stops set city = case place when 0 then 'Rome' else 'Bonn' end");
        work.locked(() -> assertThat(route.stops.get(0).city).isEqualTo("Rome"));
        SERVER.query("update route set label = to_jsonb('old'::text)");
        work.locked(() -> assertThat(route.label.text).isEqualTo("old"));
        SERVER.query("insert into price (id, cents) values (2, 0); update route set price_id = 2");
        work.locked(() -> assertThat(route.price).isSameAs(entities.getReference(Price.class, 2)));
    }

    @Test
    void outdatedPartOfAPartIsRefusedAsAnArgument() {
        byte[] seal = route().cargo.seal;
        SERVER.query("update route set weight = 1");
        assertRefused(() -> work.accept(Map.of(seal, 1)), "outdated part");

        Address stop = entities.find(Route.class, 1).stops.get(0);
        SERVER.query("update route_stops set city = 'Oslo'");
        assertRefused(() -> work.accept(stop), "outdated part");
    }

    @Test
    void reloadDiscardsNoChangeOfAPart() {
        route();
        List<Consumer<Route>> changes = List.of(
                route -> route.cargo.seal[0]++,
                route -> Collections.reverse(route.stops),
                route -> route.detours.add(new Route()));
        for (Consumer<Route> change : changes) {
            change.accept(entities.find(Route.class, 1));
            SERVER.query("update route set weight = weight + 1");
            assertRefused(() -> work.locked(() -> {}), "was changed both");
        }
    }

    @Test
    void deletedRowDropsNoChangeInSilence() {
        Hibernate.initialize(route().price);
        SERVER.query("delete from route_stops; delete from route");
        assertRefused(() -> work.locked(() -> {}), "is cascaded from");

        entities.find(Price.class, 1).cents++;
        SERVER.query("delete from price");
        assertRefused(() -> work.locked(() -> {}), "was changed both");
    }

    @Test
    void reloadKeepsReadOnlyAndLockModes() {
        transaction.executeWithoutResult(status -> {
            Price price = entities.find(Price.class, 1);
            Cart cart = entities.find(Cart.class, 1);
            Session session = entities.unwrap(Session.class);
            session.setReadOnly(price, true);
            entities.lock(cart, LockModeType.PESSIMISTIC_WRITE);
            Hibernate.initialize(cart.tags);
            SERVER.query("update price set cents = 10; update cart_tags set tags = 'old'");

            work.locked(() -> assertThat(price.cents).isEqualTo(10));

            assertThat(session.isReadOnly(price)).isTrue();
            assertThat(entities.getLockMode(cart)).isEqualTo(LockModeType.PESSIMISTIC_WRITE);
            assertThat(Hibernate.isInitialized(cart.tags)).isTrue();
            assertThat(Hibernate.isInitialized(cart.options)).isFalse();
        });
    }

    @Test
    void changeOfOneMicrosecondIsNoRounding() {
        Cart cart = cart();
        Instant before = cart.created;
        SERVER.query("update cart set created = created - interval '1 microsecond'");
        work.locked(() -> assertThat(cart.created).isEqualTo(before.minusNanos(1_000)));

        transaction.executeWithoutResult(status -> cart.created = Instant.ofEpochSecond(2, 1));
        SERVER.query("update cart set created = created - interval '1 second'");
        work.locked(() -> assertThat(cart.created).isEqualTo(Instant.ofEpochSecond(1)));
    }

    @Test
    void optimisticLockOnAnUnchangedRowIsNoConflict() {
        transaction.executeWithoutResult(status -> {
            Cart cart = cart();
            entities.find(Item.class, 1, LockModeType.OPTIMISTIC);
            addTenElsewhere();
            work.increment(cart);
        });
        assertTotal(11);
    }

    @Test
    void embeddedValueMayVanishAndReturn() {
        Cart cart = cart();
        SERVER.query("update cart set city = null");
        work.locked(() -> assertThat(cart.address).isNull());
        SERVER.query("update cart set city = 'Rome'");
        work.locked(() -> assertThat(cart.address.city).isEqualTo("Rome"));
    }
}
