package io.quorate.spring.internal.transactions;

import static io.quorate.spring.internal.transactions.JpaRows.CLOCK;

import io.quorate.spring.internal.transactions.JpaRequest.Action;
import io.quorate.spring.internal.transactions.JpaRequest.Step;
import io.quorate.spring.internal.transactions.JpaRows.Ledger;
import io.quorate.spring.internal.transactions.JpaRows.Line;
import io.quorate.spring.internal.transactions.JpaRows.Row;
import io.quorate.spring.internal.transactions.JpaRows.Tagged;
import io.quorate.spring.internal.transactions.JpaRows.Wallet;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.hibernate.Hibernate;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs a request once. Records what it sees, and whether it changes data under a lock that it has read before. */
final class JpaRun {

    /** Runs the body of a step that has one. */
    interface Blocks {
        void run(Action action, int name, Runnable body);
    }

    /** The result of each step that has ended, with Hibernate's counts of statements, rows and connections. */
    final List<String> trace = new ArrayList<>();

    String outcome = "success";
    String rows = "";

    /** Whether a locked method has changed data without a version that the request had read before the lock. */
    boolean changedEarlierRead;

    /** When a locked method has changed each row that the rival had changed in between. */
    private final IdentityHashMap<Row, Long> staleChanges = new IdentityHashMap<>();

    private final EntityManagerFactory factory;
    private final EntityManager entities;
    private final Statistics statistics;
    private final JdbcTemplate rival;
    private final Blocks blocks;
    private final int failAfterSteps;
    private final Map<String, List<Long>> rivalCommits = new HashMap<>();
    private final IdentityHashMap<Object, Long> collectionsLoadedAt = new IdentityHashMap<>();
    private final Map<Integer, Long> heldSince = new HashMap<>();

    /** When the request got the newest lock whose method is running, or 0. */
    private long lockedAt;

    JpaRun(EntityManagerFactory factory, JdbcTemplate rival, Blocks blocks, int failAfterSteps) {
        this.factory = factory;
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        this.statistics = factory.unwrap(SessionFactory.class).getStatistics();
        this.rival = rival;
        this.blocks = blocks;
        this.failAfterSteps = failAfterSteps;
    }

    /** Does what Spring's interceptor for open-in-view does. The clinic sample runs the real one. */
    static void inView(EntityManagerFactory factory, Runnable request) {
        try (EntityManager view = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            request.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    JpaRun execute(JpaRequest request) {
        rival.execute(JpaRows.RESET);
        statistics.clear();
        try {
            if (request.openInView()) {
                inView(factory, () -> run(request.steps()));
            } else {
                run(request.steps());
            }
        } catch (RuntimeException e) {
            boolean refused = NestedExceptionUtils.getMostSpecificCause(e) instanceof StaleReadException;
            outcome = refused ? "refused" : e.getClass().getSimpleName();
        }
        for (String table : List.of("wallet", "wallet_tags", "line", "bonus", "ledger", "ledger_tags")) {
            rows += table + rival.queryForList("select t::text from " + table + " t order by 1", String.class);
        }
        return this;
    }

    private void run(List<Step> steps) {
        for (Step step : steps) {
            Object seen = step.body().isEmpty() ? perform(step) : enter(step);
            trace.add("%s %d: %s; statements=%d rows=%d flushes=%d connections=%d"
                    .formatted(
                            step.action(),
                            step.id(),
                            seen,
                            statistics.getPrepareStatementCount(),
                            statistics.getEntityLoadCount(),
                            statistics.getFlushCount(),
                            statistics.getConnectCount()));
            if (trace.size() == failAfterSteps) {
                throw new IllegalStateException("fails where the other run was refused");
            }
        }
    }

    private String enter(Step step) {
        long outer = lockedAt;
        boolean isAnnotated = step.action() != Action.TRANSACTION && step.action() != Action.LOCK_BY_HAND;
        boolean acquires = isAnnotated && !heldSince.containsKey(step.id());
        if (isAnnotated) {
            lockedAt = Math.max(outer, heldSince.computeIfAbsent(step.id(), name -> CLOCK.incrementAndGet()));
        }
        blocks.run(step.action(), step.id(), () -> run(step.body()));
        lockedAt = outer;
        if (acquires
                && step.action() != Action.LOCKED_NEW_TRANSACTION
                && TransactionSynchronizationManager.isActualTransactionActive()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    heldSince.remove(step.id());
                }
            });
        } else if (acquires) {
            heldSince.remove(step.id());
        }
        return "ended";
    }

    private Object perform(Step step) {
        String table = step.type().getSimpleName().toLowerCase(Locale.ROOT);
        String key = table.equals("bonus") ? "wallet_id" : "id";
        String update = "update " + table + " set amount = amount + %d"
                + (step.type() == Ledger.class ? ", version = version + 1" : "") + " where " + key + " = " + step.id();
        switch (step.action()) {
            case QUERY -> {
                return entities.createQuery("from " + table + " order by id", step.type()).getResultList().stream()
                        .map(row -> ((Row) Hibernate.unproxy(row)).amount)
                        .toList();
            }
            case RIVAL_CHANGES -> {
                return commit(table + step.id(), update.formatted(100));
            }
            case RIVAL_ADDS_TAG -> {
                String insert = "; insert into " + table + "_tags values (" + step.id() + ", 'rival')";
                return Tagged.class.isAssignableFrom(step.type())
                        && commit(table + step.id() + "tags", update.formatted(0) + insert);
            }
            case PERSIST -> entities.persist(step.type() == Ledger.class ? new Ledger() : Wallet.withBonus());
            case FLUSH -> entities.flush();
            default -> {
                Row row = (Row) Hibernate.unproxy(entities.find(step.type(), step.id()));
                return row == null ? "absent" : use(step.action(), row, table + step.id());
            }
        }
        return "done";
    }

    /** Returns false if the row is gone, or the request has locked it. */
    private boolean commit(String data, String sql) {
        try {
            rival.execute(sql);
            return rivalCommits.computeIfAbsent(data, same -> new ArrayList<>()).add(CLOCK.incrementAndGet());
        } catch (DataAccessException e) {
            return false;
        }
    }

    private Object use(Action action, Row row, String name) {
        // Without a transaction or a view, the entity is detached and has no lazy collections.
        boolean isManaged = entities.contains(row);
        if (action == Action.CHANGE) {
            changes(row, row.loadedAt, name);
            row.amount++;
        } else if (action == Action.REMOVE) {
            changes(row, row.loadedAt, name);
            entities.remove(row);
        } else if (action == Action.REFRESH) {
            entities.refresh(row);
        } else if (action == Action.READ_TAGS && isManaged && row instanceof Tagged tagged) {
            load(row, tagged.tags);
            return tagged.tags.stream().sorted().toList();
        } else if (action == Action.ADD_TAG && isManaged && row instanceof Tagged tagged) {
            changes(row, load(row, tagged.tags), name + "tags");
            tagged.tags.add("own");
        } else if (action == Action.CHANGE_EMBEDDED && row instanceof Wallet wallet) {
            changes(row, row.loadedAt, name);
            wallet.limits.floor++;
        } else if (action == Action.ADD_LINE && isManaged && row instanceof Wallet wallet) {
            changes(row, load(row, wallet.lines), null);
            Line line = new Line();
            line.wallet = wallet;
            wallet.lines.add(line);
        } else if (action == Action.REMOVE_LINE && isManaged && row instanceof Wallet wallet) {
            changes(row, load(row, wallet.lines), null);
            return !wallet.lines.isEmpty() && wallet.lines.remove(0) != null;
        }
        return row.amount;
    }

    /** Loads a collection, and returns when the request first did so. */
    private long load(Row owner, Object collection) {
        if (!Hibernate.isInitialized(collection)) {
            Hibernate.initialize(collection);
            collectionsLoadedAt.put(collection, CLOCK.incrementAndGet());
        }
        return collectionsLoadedAt.getOrDefault(collection, owner.loadedAt);
    }

    private void changes(Row row, long readAt, @Nullable String data) {
        if (!(row instanceof Ledger) && readAt < lockedAt) {
            changedEarlierRead = true;
            if (rivalCommits.getOrDefault(data, List.of()).stream()
                    .anyMatch(at -> at > Math.max(readAt, row.writtenAt) && at < lockedAt)) {
                staleChanges.put(row, CLOCK.incrementAndGet());
            }
        }
    }

    /** Returns whether a commit would lose an update of the rival. A later refresh discards a change. */
    boolean changedStaleRead() {
        return staleChanges.entrySet().stream().anyMatch(change -> change.getKey().loadedAt < change.getValue());
    }
}
