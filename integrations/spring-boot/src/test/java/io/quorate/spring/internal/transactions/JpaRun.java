package io.quorate.spring.internal.transactions;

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
import java.util.List;
import java.util.Locale;
import org.hibernate.Hibernate;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs a request once, and records what it sees. */
final class JpaRun {

    /** Runs the body of a step that has one. */
    interface Blocks {
        void run(Action action, int name, Runnable body);
    }

    /** The result of each step that has ended, with Hibernate's counts of statements, rows and connections. */
    final List<String> trace = new ArrayList<>();

    String outcome = "success";
    String rows = "";

    private final EntityManagerFactory factory;
    private final EntityManager entities;
    private final Statistics statistics;
    private final JdbcTemplate rival;
    private final Blocks blocks;

    JpaRun(EntityManagerFactory factory, JdbcTemplate rival, Blocks blocks) {
        this.factory = factory;
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        this.statistics = factory.unwrap(SessionFactory.class).getStatistics();
        this.rival = rival;
        this.blocks = blocks;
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
            outcome = e.getClass().getSimpleName();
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
        }
    }

    private String enter(Step step) {
        blocks.run(step.action(), step.id(), () -> run(step.body()));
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
                return commit(update.formatted(100));
            }
            case RIVAL_ADDS_TAG -> {
                String insert = "; insert into " + table + "_tags values (" + step.id() + ", 'rival')";
                return Tagged.class.isAssignableFrom(step.type()) && commit(update.formatted(0) + insert);
            }
            case PERSIST -> entities.persist(step.type() == Ledger.class ? new Ledger() : Wallet.withBonus());
            case FLUSH -> entities.flush();
            default -> {
                Row row = (Row) Hibernate.unproxy(entities.find(step.type(), step.id()));
                return row == null ? "absent" : use(step.action(), row);
            }
        }
        return "done";
    }

    /** Returns false if the row is gone, or the request has locked it. */
    private boolean commit(String sql) {
        try {
            rival.execute(sql);
            return true;
        } catch (DataAccessException e) {
            return false;
        }
    }

    private Object use(Action action, Row row) {
        // Without a transaction or a view, the entity is detached and has no lazy collections.
        boolean isManaged = entities.contains(row);
        if (action == Action.CHANGE) {
            row.amount++;
        } else if (action == Action.REMOVE) {
            entities.remove(row);
        } else if (action == Action.REFRESH) {
            entities.refresh(row);
        } else if (action == Action.READ_TAGS && isManaged && row instanceof Tagged tagged) {
            return tagged.tags.stream().sorted().toList();
        } else if (action == Action.ADD_TAG && isManaged && row instanceof Tagged tagged) {
            tagged.tags.add("own");
        } else if (action == Action.CHANGE_EMBEDDED && row instanceof Wallet wallet) {
            wallet.limits.floor++;
        } else if (action == Action.ADD_LINE && isManaged && row instanceof Wallet wallet) {
            Line line = new Line();
            line.wallet = wallet;
            wallet.lines.add(line);
        } else if (action == Action.REMOVE_LINE && isManaged && row instanceof Wallet wallet) {
            return !wallet.lines.isEmpty() && wallet.lines.remove(0) != null;
        }
        return row.amount;
    }
}
