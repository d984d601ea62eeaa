-- The schema of Quorate's PostgreSQL backend, version 1. It needs PostgreSQL 14 or newer, and no superuser.
--
-- The file is one statement, which does nothing if the tables exist. For another schema name, replace the lower-case
-- name wherever it occurs.
-- The role that runs the file owns the tables. Any other role needs only:
--
--   grant usage on schema quorate to app;
--   grant execute on all routines in schema quorate to app;
--
-- Three ideas carry the design.
--
-- Revisions. Each write locks the row of "head" and takes the next revision from it, so revisions commit in order.
-- No lock is held while the server waits for a client.
--
-- Stamps. A stamp is a number that rises with each transaction of the server. Each renewal stamps its session. A client
-- remembers the stamps that it has received, and measures their age with its own monotonic clock. If a session's stamp
-- is not above one that is older than its timeout, it has been silent for that long, whatever the server's clock says.
--
-- Epochs. After a promotion or a restore, confirmed writes may be missing. A new epoch then continues with larger
-- revisions, and holds writes back until every lease that the former server granted has run out.

-- Variables name their types with pg_catalog. The server resolves these once for each connection, so a caller could
-- otherwise slip in a temporary type whose checks then run with the owner's rights.

do $script$ begin

-- Instances that start together wait here for the first one.
perform pg_advisory_xact_lock(hashtext('schema quorate'));
if exists (select from pg_proc p join pg_namespace n on n.oid = p.pronamespace
        where n.nspname = trim('"' from 'quorate') and p.proname = 'versions') then
    return;
end if;

-- "if not exists" would need the right to create a schema even where it exists.
if not exists (select from pg_namespace where nspname = trim('"' from 'quorate')) then
    create schema quorate;
end if;

-- The versions of this file whose clients the schema can serve.
create function quorate.versions() returns int[] language sql immutable as $$ select array[1] $$;

\ir tables.sql
\ir routines/rows.sql
\ir routines/keys.sql
\ir routines/epochs.sql
\ir routines/watches.sql
\ir routines/writes.sql
\ir routines/maintenance.sql
\ir routines/exchanges.sql
\ir routines/sessions.sql
\ir routines/fence.sql
\ir routines/operators.sql
\ir routines/rights.sql

insert into quorate.head (revision, epoch_stamp, epoch_xid, epoch_began_at, origin, timeline)
select start, start * 1000, pg_current_xact_id()::text::bigint, quorate.clock(), quorate.origin(), quorate.timeline()
from quorate.revision_by_clock() start;

create constraint trigger fence after insert on quorate.fences deferrable initially deferred
for each row execute function quorate.check_fence();

-- Also for connections whose session_replication_role switches ordinary triggers off.
alter table quorate.fences enable always trigger fence;

end $script$;
