package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * No statement runs code that another role has put into the schema {@code public}.
 *
 * <p>With the default search path, an overload wins only if its types match better than those of the built-in function.
 * These tests need not guess such types. They copy the built-in functions, operators, types and catalogs, and put
 * {@code public} first in the path. So each name that a statement does not qualify leads to a copy.
 */
@Gate
final class SearchPathTest extends ServerTest {

    /** Each copy counts its call in a sequence, which no rollback resets, and then fails. */
    private static final String PLANT = """
            create sequence public.calls;
            create function public.trap(what text) returns boolean language plpgsql security definer as $$
                begin perform pg_catalog.nextval('public.calls'); raise 'the planted % ran', what; end $$;
            create function public.quote_ident(varchar) returns text return public.trap('quote_ident')::text;
            do $$
            declare
                command text;
            begin
                foreach command in array array(
                    select format('create function public.%I(%s) returns %s language plpgsql as %L', proname,
                        replace(pg_get_function_arguments(oid), 'VARIADIC "any"', 'variadic text[]'),
                        pg_get_function_result(oid), format('begin perform public.trap(%L); end', proname))
                    from pg_proc where pronamespace = 'pg_catalog'::regnamespace
                    union all
                    select format('create operator public.%s (leftarg = %s, rightarg = %s, function = public.%I)',
                        oprname, oprleft::regtype, oprright::regtype, proname)
                    from pg_operator join pg_proc p on p.oid = oprcode where oprkind = 'b'
                    union all
                    select format('create domain public.%1$I as pg_catalog.%1$I check (public.trap(%1$L))', typname)
                    from pg_type where typtype = 'b' and typname !~ '^_'
                    union all
                    select format('create view public.%1$I as select * from pg_catalog.%1$I where public.trap(%1$L)',
                        relname)
                    from pg_class where relnamespace = 'pg_catalog'::regnamespace and relkind in ('r', 'v'))
                loop
                    begin
                        execute command;
                    exception when feature_not_supported or syntax_error_or_access_rule_violation then
                        -- Only code in C can use a type such as "internal".
                    end;
                end loop;
            end $$;
            grant select on all tables in schema public to public;
            alter database shop set search_path = public, pg_catalog;
            """;

    @BeforeEach
    void plant() {
        server.administer(PLANT);
    }

    @AfterEach
    void noCopyHasRun() {
        assertThat(server.queryAsAdministrator("select is_called from public.calls"))
                .isEqualTo("f");

        for (String unqualified : new String[] {"pg_backend_pid()", "1 = 1", "'a'::text", "from pg_proc"}) {
            assertThatThrownBy(() -> server.query("select " + unqualified)).hasMessageContaining("the planted");
        }
    }

    @Test
    void installationAndUpgradeRunNoPlantedCode() {
        server.administer(Schema.script());
        server.administer(Schema.script());
        server.administer(new NextRelease(true).script());
    }

    @Test
    void clientFenceAndOperatorRunNoPlantedCode() throws Exception {
        // The client has further statements for these two settings.
        server.administer("alter role app set statement_timeout = '1min';"
                + " alter role app set default_transaction_isolation = 'repeatable read'");
        PostgresBackend backend = backend(server.dataSource());
        assertThat(await(backend.describe()).available()).isTrue();
        Quorate holder = client("holder", backend, LIMIT);
        Quorate waiter = client("waiter");
        LockLease lease = holder.lock("a").acquire();
        CompletableFuture<LockLease> next = waiter.lock("a").acquireAsync();

        useFence(PostgresFence.of(holder), lease);
        useFence(PostgresFence.of(holder).withIdleTimeout(Duration.ofMinutes(1)), lease);
        assertThat(await(backend.describe()).available()).isTrue();
        assertThat(await(backend.sessions())).hasSize(2);
        server.administer("table quorate.keys; select quorate.blockers(), quorate.delete_key('/other');"
                + " delete from quorate.watches; truncate quorate.changes");
        lease.close();
        await(next).close();
        holder.close();
        waiter.close();
        server.administer("select quorate.begin_epoch()");
    }

    private void useFence(PostgresFence fence, LockLease lease) throws Exception {
        try (Connection connection = PostgresServer.dataSource(server.port(), PostgresServer.DATABASE, "postgres")
                .getConnection()) {
            connection.setAutoCommit(false);
            execute(connection, "set local role app");
            assertThat(fence.protectIfSameDatabase(connection, lease)).isTrue();
            connection.commit();
            execute(connection, "set local role app");
            assertThat(fence.protectIfPossible(connection, List.of(lease), true, false))
                    .isEqualTo(PostgresFence.Outcome.PROTECTED);
            connection.commit();
            execute(connection, "set transaction read only");
            assertThat(fence.protectIfPossible(connection, List.of(lease), true, false))
                    .isEqualTo(PostgresFence.Outcome.NO_WRITES);
        }
    }

    @Test
    void clientOfASubscriberRunsNoPlantedCode() throws Exception {
        server.query(Schema.script());
        server.administer("""
                set search_path = pg_catalog;
                create subscription disabled connection '' publication everything with (connect = false);
                insert into pg_subscription_rel select oid, 'quorate.head'::regclass, 'r' from pg_subscription""");

        client("a").close();
    }
}
