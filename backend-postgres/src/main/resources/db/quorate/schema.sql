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

---------------------------------------------------------------------------------------------------------------- tables

-- Each lock cycle leaves dead rows. The low fill factors keep updates on their page, and the fixed thresholds make
-- autovacuum run regardless of a table's size. Truncation is off, because it locks the table.

create table quorate.head (
    only_row boolean primary key default true check (only_row),
    revision bigint not null,
    longest_timeout_ms int not null default 0,
    epoch int not null default 0,
    -- The first stamp of the epoch, and the transaction that has it.
    epoch_stamp bigint not null,
    epoch_xid bigint not null,
    epoch_began_at timestamptz not null,
    origin text not null,
    timeline bigint not null,
    quarantined boolean not null default false,
    -- When a client first found the quarantine over by the server's clock.
    overdue_at timestamptz
) with (fillfactor = 10, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500,
    vacuum_truncate = false);

create table quorate.sessions (
    id bigint primary key,
    timeout_ms int not null,
    owner text not null,
    channel text not null,
    -- The session has ended, but its entries could not be removed yet.
    ended boolean not null default false,
    -- The last renewal, and the server process that made it.
    stamp bigint not null,
    renewed_at timestamptz not null,
    pid int not null,
    -- When a client first found the session overdue by the server's clock.
    overdue_at timestamptz,
    seen_revision bigint not null,
    -- The last exchange that changed something, for the case that the client sends it again.
    number bigint not null default 0,
    results text[] not null default '{}'
) with (fillfactor = 20, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500,
    vacuum_truncate = false);

create table quorate.entries (
    key text collate "C" primary key,
    parent text collate "C" not null,
    created bigint not null,
    modified bigint not null,
    created_at timestamptz not null,
    owner bigint,
    -- A ticket has created this queue or parent, which is removed when it is empty.
    temporary boolean not null default false,
    tickets_issued bigint not null default 0,
    value bytea
) with (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_threshold = 500,
    vacuum_truncate = false);

create index on quorate.entries (parent, created);
create index on quorate.entries (owner) where owner is not null;
create index on quorate.entries (key) where temporary;

-- The depth is 0 for the key alone, 1 with its children, and 2 with its whole subtree.
create table quorate.watches (
    key text collate "C",
    session bigint,
    depth int,
    primary key (key, session, depth)
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500, vacuum_truncate = false);

create index on quorate.watches (session);

-- The changes of watched keys. They stay until every session has seen them.
create table quorate.changes (
    revision bigint,
    key text collate "C",
    primary key (revision, key)
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500, vacuum_truncate = false);

-- Always empty. An insert only queues the trigger that checks the guards inside a commit.
create unlogged table quorate.fences (
    keys text[] not null,
    revisions bigint[] not null
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500, vacuum_truncate = false);

-- One line of an exchange. The Java class Steps lists the actions.
create type quorate.step as (action text, key text, value bytea, number bigint);

------------------------------------------------------------------------------------------------------------------ keys

create function quorate.parent_of(p_key text) returns text language sql immutable as $$
    select coalesce(nullif(left(p_key, -strpos(reverse(p_key), '/')), ''), '/')
$$;

-- Returns a key and all keys above it, from the bottom up.
create function quorate.lineage(p_key text) returns text[] language plpgsql immutable as $$
declare
    v_keys pg_catalog.text[] := array[p_key];
begin
    while p_key <> '/' loop
        p_key := quorate.parent_of(p_key);
        v_keys := v_keys || p_key;
    end loop;
    return v_keys;
end $$;

create function quorate.watchers_of(p_key text) returns table (session bigint) language sql stable as $$
    select w.session
    from unnest(quorate.lineage(p_key)) with ordinality as above (key, position)
    -- "offset 0" keeps the planner from scanning all watches, which statistics of an empty table would suggest.
    cross join lateral (
        select session from quorate.watches
        where key = above.key and depth >= least(above.position - 1, 2) offset 0) w
$$;

-- Returns the entries at and below a key, down to a depth as in "watches".
create function quorate.entries_in(p_key text, p_depth bigint) returns setof quorate.entries language sql stable as $$
    select * from quorate.entries where key = p_key
    union all
    select * from quorate.entries where p_depth = 1 and parent = p_key
    union all
    -- '0' is the character after '/'.
    select * from quorate.entries
    where p_depth = 2 and key > rtrim(p_key, '/') || '/' and key < rtrim(p_key, '/') || '0'
$$;

---------------------------------------------------------------------------------------------------------------- epochs

create function quorate.clock() returns timestamptz language sql as $$ select clock_timestamp() $$;

-- Identifies this copy of the tables. A standby has the same origin, and a restored dump has another one.
create function quorate.origin() returns text language plpgsql stable as $$
begin
    return (select system_identifier from pg_control_system())
        || '/' || (select oid from pg_database where datname = current_database())
        || '/' || 'quorate.head'::regclass::oid;
end $$;

-- Rises with each promotion. The timeline in the control file would lag until the next checkpoint.
create function quorate.timeline() returns bigint language sql as $$
    select ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint
$$;

-- Counts 10,000 for each second since 2026. The tables take fewer writes than that on average, so the count lies above
-- all revisions that an earlier copy of them has handed out. The upper limit leaves room for ids, which are 1,024 times
-- as large.
create function quorate.revision_by_clock() returns bigint language sql as $$
    select least(greatest(extract(epoch from quorate.clock() - '2026-01-01Z') * 10000, 0), 2 ^ 48)::bigint
$$;

create function quorate.stamp(p_head quorate.head) returns bigint language sql as $$
    select p_head.epoch_stamp + pg_current_xact_id()::text::bigint - p_head.epoch_xid
$$;

insert into quorate.head (revision, epoch_stamp, epoch_xid, epoch_began_at, origin, timeline)
select start, start * 1000, pg_current_xact_id()::text::bigint, quorate.clock(), quorate.origin(), quorate.timeline()
from quorate.revision_by_clock() start;

-- Begins the epoch after a given one, unless another client has just done so. It continues above a revision and a stamp
-- that a client has received. Stamps follow the clock 1,000 times as fast as revisions, because they count the
-- transactions of the whole server.
create function quorate.advance_epoch(p_epoch int, p_revision bigint, p_stamp bigint, p_quarantine boolean)
returns quorate.head language plpgsql as $$
declare
    v_head quorate.head;
    v_promotions bigint := 0;
    v_start bigint;
begin
    select * into v_head from quorate.head for no key update;
    if v_head.epoch = p_epoch then
        if v_head.origin = quorate.origin() then
            v_promotions := greatest(quorate.timeline() - v_head.timeline, 0);
        end if;
        -- The margin covers lost writes if the clock of a standby is behind. It is small, because a later restore
        -- relies on revisions that are not ahead of the clock.
        v_start := greatest(quorate.revision_by_clock(), v_head.revision + 1 + 20000 * v_promotions, p_revision + 1);
        update quorate.head
        set revision = v_start, epoch = epoch + 1,
            epoch_stamp = greatest(v_start * 1000, p_stamp + 1, (select max(stamp) + 1 from quorate.sessions)),
            epoch_xid = pg_current_xact_id()::text::bigint, epoch_began_at = quorate.clock(),
            origin = quorate.origin(), timeline = quorate.timeline(), quarantined = quarantined or p_quarantine,
            overdue_at = null
        returning * into v_head;
    end if;
    return v_head;
end $$;

create function quorate.refuse_standby() returns void language plpgsql as $$
begin
    if pg_is_in_recovery() then
        raise 'the server is a standby' using errcode = 'QR002';
    end if;
end $$;

-- Returns the head, after it has begun an epoch if the server was promoted or the tables were restored. Each call
-- checks this, because a connection to a pooler can outlive a failover.
create function quorate.checked_head(p_lossless boolean) returns quorate.head language plpgsql as $$
declare
    v_head quorate.head;
begin
    perform quorate.refuse_standby();
    select * into strict v_head from quorate.head;
    if v_head.origin <> quorate.origin() then
        return quorate.advance_epoch(v_head.epoch, 0, 0, true);
    elsif v_head.timeline <> quorate.timeline() then
        return quorate.advance_epoch(v_head.epoch, 0, 0, not p_lossless);
    end if;
    return v_head;
end $$;

---------------------------------------------------------------------------------------------------------------- writes

-- Locks the head, and returns it. A caller that then finds a row locked must not keep all other writers waiting.
create function quorate.lock_head(p_timeout_ms int) returns quorate.head language plpgsql as $$
declare
    v_head quorate.head;
begin
    perform set_config('lock_timeout', p_timeout_ms::text, true);
    select * into v_head from quorate.head for no key update;
    perform set_config('lock_timeout', '50', true);
    return v_head;
end $$;

-- Records the changes of watched keys, and notifies the watchers. The writer gets them with its reply.
create function quorate.announce(p_keys text[], p_revision bigint, p_writer bigint) returns void language plpgsql as $$
declare
    v_keys pg_catalog.text[];
    v_watchers bigint[];
begin
    -- The usual case of a lock without waiters, with a cheaper query.
    if cardinality(p_keys) = 1 then
        v_keys := quorate.lineage(p_keys[1]);
        perform from quorate.watches where key = any (v_keys) limit 1;
        if not found then
            return;
        end if;
    end if;
    select array_agg(distinct k), array_agg(distinct w.session) into v_keys, v_watchers
    from unnest(p_keys) k, quorate.watchers_of(k) w;
    if v_keys is not null then
        insert into quorate.changes select p_revision, unnest(v_keys);
        perform pg_notify(channel, id::text) from quorate.sessions where id = any (v_watchers) and id <> p_writer;
    end if;
end $$;

create function quorate.refuse(p_reason text, p_index int) returns void language plpgsql as $$
begin
    raise '% %', p_reason, p_index using errcode = 'QR010';
end $$;

-- Creates an entry without a value and those above it, as far as they are missing. Returns the new keys.
create function quorate.create_parents(p_key text, p_temporary boolean, p_revision bigint, p_index int)
returns text[] language plpgsql as $$
declare
    v_keys pg_catalog.text[] := '{}';
    v_owner bigint;
begin
    while p_key <> '/' loop
        select owner into v_owner from quorate.entries where key = p_key;
        exit when found;
        insert into quorate.entries (key, parent, created, modified, created_at, temporary)
        values (p_key, quorate.parent_of(p_key), p_revision, p_revision, quorate.clock(), p_temporary);
        v_keys := v_keys || p_key;
        p_key := quorate.parent_of(p_key);
    end loop;
    if v_owner is not null then
        perform quorate.refuse('PARENT_IS_OWNED', p_index);
    end if;
    return v_keys;
end $$;

-- Applies the guards and operations of a commit. An expected revision of -1 accepts any.
create function quorate.apply_commit(p_steps quorate.step[], p_session bigint, p_revision bigint)
returns text language plpgsql as $$
declare
    v_step quorate.step;
    v_guard int := 0;
    v_op int := 0;
    v_modified bigint;
    v_keys pg_catalog.text[] := '{}';
begin
    foreach v_step in array p_steps loop
        select modified into v_modified from quorate.entries where key = v_step.key;
        if v_step.action = 'guard' then
            if v_modified is null or v_step.number not in (-1, v_modified) then
                perform quorate.refuse('GUARD_FAILED', v_guard);
            end if;
            v_guard := v_guard + 1;
            continue;
        elsif v_step.action in ('create', 'create owned') then
            if v_modified is not null then
                perform quorate.refuse('KEY_EXISTS', v_op);
            end if;
            v_keys := v_keys || quorate.create_parents(quorate.parent_of(v_step.key), false, p_revision, v_op);
            insert into quorate.entries (key, parent, created, modified, created_at, owner, value)
            values (v_step.key, quorate.parent_of(v_step.key), p_revision, p_revision, quorate.clock(),
                case when v_step.action = 'create owned' then p_session end, v_step.value);
        elsif v_modified is null then
            perform quorate.refuse('NO_SUCH_KEY', v_op);
        elsif v_step.number not in (-1, v_modified) then
            perform quorate.refuse('UNEXPECTED_REVISION', v_op);
        elsif v_step.action = 'update' then
            update quorate.entries set value = v_step.value, modified = p_revision where key = v_step.key;
        elsif exists (select from quorate.entries where parent = v_step.key) then
            perform quorate.refuse('HAS_CHILDREN', v_op);
        else
            delete from quorate.entries where key = v_step.key;
        end if;
        v_keys := v_keys || v_step.key;
        v_op := v_op + 1;
    end loop;
    perform quorate.announce(v_keys, p_revision, p_session);
    return 'applied ' || p_revision;
end $$;

-- Takes a ticket in each queue. The result has one list of names for each queue, which ends with the new ticket.
create function quorate.apply_enqueue(p_write quorate.step, p_queues quorate.step[], p_session bigint,
    p_revision bigint) returns text language plpgsql as $$
declare
    v_queue quorate.step;
    v_index int := 0;
    v_issued bigint;
    v_name pg_catalog.text;
    v_ahead pg_catalog.text;
    v_keys pg_catalog.text[] := '{}';
    v_result pg_catalog.text := 'enqueued ' || p_revision;
begin
    foreach v_queue in array p_queues loop
        loop
            update quorate.entries set tickets_issued = tickets_issued + 1 where key = v_queue.key and owner is null
            returning tickets_issued - 1 into v_issued;
            exit when found;
            v_keys := v_keys || quorate.create_parents(v_queue.key, true, p_revision, v_index);
        end loop;
        -- The sequence has 32 bits, and wraps around.
        v_name := p_write.key || '-' || replace(gen_random_uuid()::text, '-', '') || '-'
            || to_char(v_issued::bit(32)::int, case when v_issued::bit(32)::int < 0 then 'FM9000000000'
                else 'FM0000000000' end);
        if v_queue.number = 1 then
            -- Only tickets are both owned and named like this; the client checks the exact form.
            select string_agg(substr(key, length(parent) + 2) || ',', '' order by created) into v_ahead
            from quorate.entries
            where parent = v_queue.key and owner is not null and substr(key, length(parent) + 2) !~ '[^a-z0-9-]';
        end if;
        insert into quorate.entries (key, parent, created, modified, created_at, owner, value)
        values (v_queue.key || '/' || v_name, v_queue.key, p_revision, p_revision, quorate.clock(), p_session,
            p_write.value);
        v_keys := v_keys || (v_queue.key || '/' || v_name);
        v_result := v_result || ' ' || coalesce(v_ahead, '') || v_name;
        v_index := v_index + 1;
    end loop;
    perform quorate.announce(v_keys, p_revision, p_session);
    return v_result;
end $$;

-- Changes the watches and applies the writes of an exchange. Returns their results, or null if they have to wait.
create function quorate.apply_steps(p_session quorate.sessions, p_steps quorate.step[])
returns text[] language plpgsql as $$
declare
    v_head quorate.head;
    v_step quorate.step;
    v_parts quorate.step[];
    v_revision bigint;
    v_results pg_catalog.text[] := '{}';
begin
    -- A new watch needs the lock, too: a write in progress has looked for watchers already.
    v_head := quorate.lock_head(p_session.timeout_ms / 6);
    v_revision := v_head.revision;
    for i in 1 .. cardinality(p_steps) loop
        v_step := p_steps[i];
        if v_step.action = 'watch' then
            insert into quorate.watches values (v_step.key, p_session.id, v_step.number);
        elsif v_step.action = 'unwatch' then
            delete from quorate.watches where key = v_step.key and session = p_session.id and depth = v_step.number;
        elsif v_head.quarantined and v_step.action in ('commit', 'enqueue', 'dequeue') then
            raise object_not_in_prerequisite_state;
        elsif v_step.action = 'dequeue' then
            delete from quorate.entries where key = v_step.key;
            if found then
                v_revision := v_revision + 1;
                perform quorate.announce(array[v_step.key], v_revision, p_session.id);
            end if;
            v_results := v_results || ('applied ' || v_revision);
        elsif v_step.action in ('commit', 'enqueue') then
            v_parts := p_steps[i + 1 : i + v_step.number];
            begin
                v_results := v_results || case v_step.action
                    when 'commit' then quorate.apply_commit(v_parts, p_session.id, v_revision + 1)
                    else quorate.apply_enqueue(v_step, v_parts, p_session.id, v_revision + 1) end;
                v_revision := v_revision + 1;
            exception
                when sqlstate 'QR010' then v_results := v_results || ('refused ' || sqlerrm);
                when disk_full then v_results := v_results || text 'full';
            end;
        end if;
    end loop;
    if v_revision > v_head.revision then
        update quorate.head set revision = v_revision;
    end if;
    return v_results;
exception
    when lock_not_available or deadlock_detected or object_not_in_prerequisite_state or disk_full then
        return null;
end $$;

----------------------------------------------------------------------------------------------------------- maintenance

-- Removes a session with its entries at one revision, and returns whether it could. The caller has locked its row.
create function quorate.remove_session(p_session bigint, p_timeout_ms int) returns boolean language plpgsql as $$
declare
    v_head quorate.head;
    v_keys pg_catalog.text[];
begin
    if exists (select from quorate.entries where owner = p_session) then
        v_head := quorate.lock_head(p_timeout_ms);
        if v_head.quarantined then
            return false;
        end if;
        with removed as (delete from quorate.entries where owner = p_session returning key)
        select array_agg(key) into v_keys from removed;
        perform quorate.announce(v_keys, v_head.revision + 1, p_session);
        update quorate.head set revision = revision + 1;
    end if;
    delete from quorate.watches where session = p_session;
    delete from quorate.sessions where id = p_session;
    return true;
exception
    -- A fenced transaction is committing.
    when lock_not_available or deadlock_detected or disk_full then
        return false;
end $$;

-- Returns the largest of a client's stamps that has a given age, or null.
create function quorate.stamp_older_than(p_ms int, p_stamps bigint[], p_ages_ms bigint[])
returns bigint language sql immutable as $$
    select max(stamp) from unnest(p_stamps, p_ages_ms) as reading (stamp, age_ms) where age_ms >= p_ms
$$;

create function quorate.is_over(p_since timestamptz, p_ms int) returns boolean language sql as $$
    select quorate.clock() > p_since + p_ms * interval '1 millisecond'
$$;

-- A client that has just connected has no stamps, and a short-lived program never gets old ones. These clients use the
-- server's clock in two steps: one notes that a session is overdue, and a later one ends it if another timeout has
-- passed. A jump of the clock can falsify only one of the two timeouts.
create function quorate.end_silent_sessions(p_caller quorate.sessions, p_head quorate.head, p_stamps bigint[],
    p_ages_ms bigint[]) returns void language plpgsql as $$
declare
    v_id bigint;
begin
    for v_id in
        select id from quorate.sessions
        where id <> p_caller.id and (ended
            or greatest(stamp, p_head.epoch_stamp) <= quorate.stamp_older_than(timeout_ms, p_stamps, p_ages_ms)
            or p_stamps = '{}' and quorate.is_over(overdue_at, timeout_ms))
        -- Each removal is a subtransaction, and more than 64 of them would slow the whole server.
        limit 40
        for no key update skip locked
    loop
        if not quorate.remove_session(v_id, p_caller.timeout_ms / 20) then
            update quorate.sessions set ended = true where id = v_id and not ended;
        end if;
    end loop;
    if p_stamps = '{}' then
        update quorate.sessions set overdue_at = quorate.clock() where id in (
            select id from quorate.sessions
            where overdue_at is null and quorate.is_over(greatest(renewed_at, p_head.epoch_began_at), timeout_ms)
            for no key update skip locked);
    end if;
end $$;

create view quorate.empty_queues as
select key from quorate.entries queue
where temporary and not exists (select from quorate.entries child where child.parent = queue.key offset 0);

create function quorate.remove_empty_queues(p_timeout_ms int) returns void language plpgsql as $$
declare
    v_head quorate.head;
    v_level pg_catalog.text[];
    v_keys pg_catalog.text[] := '{}';
begin
    if exists (select from quorate.empty_queues) then
        v_head := quorate.lock_head(p_timeout_ms);
        while not v_head.quarantined and cardinality(v_keys) < 10000 loop
            with removed as (
                delete from quorate.entries where key = any (array(select key from quorate.empty_queues limit 10000))
                returning key)
            select array_agg(key) into v_level from removed;
            exit when v_level is null;
            v_keys := v_keys || v_level;
        end loop;
        perform quorate.announce(v_keys, v_head.revision + 1, 0);
        update quorate.head set revision = revision + 1;
    end if;
exception
    when lock_not_available or deadlock_detected or disk_full then
        null;
end $$;

-- The server runs no job, so the clients do this work with their exchanges.
create function quorate.maintain(p_caller quorate.sessions, p_head quorate.head, p_stamps bigint[], p_ages_ms bigint[])
returns void language plpgsql as $$
begin
    if p_head.quarantined then
        update quorate.head set quarantined = false
        where epoch_stamp <= quorate.stamp_older_than(longest_timeout_ms, p_stamps, p_ages_ms)
            or p_stamps = '{}' and quorate.is_over(overdue_at, longest_timeout_ms);
        if not found then
            update quorate.head set overdue_at = quorate.clock()
            where p_stamps = '{}' and overdue_at is null and quorate.is_over(epoch_began_at, longest_timeout_ms);
            return;
        end if;
    end if;
    -- The table is usually almost empty, so a join would become a nested loop, which is quadratic after a burst.
    delete from quorate.changes where ctid = any(array(
        select ctid from quorate.changes
        where revision <= (select min(seen_revision) from quorate.sessions)
        for update skip locked));
    perform quorate.end_silent_sessions(p_caller, p_head, p_stamps, p_ages_ms);
    perform quorate.remove_empty_queues(p_caller.timeout_ms / 20);
end $$;

------------------------------------------------------------------------------------------------------------- exchanges

-- The first transaction of an exchange. Returns 'served', 'postponed' or 'expired'. Its commit does not wait for the
-- disk, which frees the head early.
create function quorate.exchange_writes(p_session bigint, p_stamp bigint, p_seen bigint, p_number bigint,
    p_lossless boolean, p_stamps bigint[], p_ages_ms bigint[], p_steps quorate.step[])
returns text language plpgsql security definer as $$
declare
    v_changes boolean := cardinality(p_steps) > 0 and p_steps[1].action not like 'read%';
    v_head quorate.head;
    v_session quorate.sessions;
    v_results pg_catalog.text[];
begin
    perform set_config('synchronous_commit', 'off', true), set_config('lock_timeout', '2s', true);
    v_head := quorate.checked_head(p_lossless);
    if v_changes then
        select * into v_session from quorate.sessions where id = p_session for no key update;
    else
        select * into v_session from quorate.sessions where id = p_session;
    end if;

    if v_session.id is null or v_session.ended or v_session.stamp < p_stamp then
        -- If the client has received more than the server knows, the server has lost commits. Within one epoch that
        -- means a restored copy of the files, which has the same origin and timeline.
        if p_stamp >= v_head.epoch_stamp
            and (v_session.stamp < p_stamp or quorate.stamp(v_head) < p_stamp or v_head.revision < p_seen) then
            -- The limits keep a faulty client from using up the numbers.
            perform quorate.advance_epoch(v_head.epoch, least(p_seen, quorate.revision_by_clock() + 1e11)::bigint,
                least(p_stamp, quorate.revision_by_clock() * 1000 + 1e14)::bigint, true);
        end if;
        return 'expired';
    end if;

    if p_stamps is not null then
        perform quorate.maintain(v_session, v_head, p_stamps, p_ages_ms);
    end if;
    if v_changes and p_number > v_session.number then
        v_results := quorate.apply_steps(v_session, p_steps);
        if v_results is null then
            return 'postponed';
        end if;
        update quorate.sessions set number = p_number, results = v_results where id = p_session;
    end if;
    return 'served';
end $$;

-- Makes the commit wait for the disk and for synchronous standbys. If that wait is cancelled, PostgreSQL reports
-- success and only warns, so the client must get the warning.
create function quorate.commit_durably() returns void language plpgsql as $$
begin
    perform set_config('synchronous_commit', 'on', true), set_config('client_min_messages', 'warning', true),
        set_config('lock_timeout', '2s', true);
end $$;

-- The entries are in parallel arrays. Each belongs to the read with a position from 1, or to the changes at 0.
create type quorate.reply as (revision bigint, stamp bigint, longest_timeout_ms int, results text[], positions int[],
    keys text[], "values" bytea[], created bigint[], modified bigint[], owners bigint[], created_at_ms bigint[]);

-- The second transaction of an exchange renews the session and reads from one snapshot. Its commit follows all that it
-- has seen in the write-ahead log, so no client learns of a state that a crash can still take back.
create function quorate.exchange_reads(p_session bigint, p_seen bigint, p_steps quorate.step[])
returns quorate.reply language plpgsql security definer as $$
declare
    v_session quorate.sessions;
    v_reply quorate.reply;
begin
    perform quorate.commit_durably();
    update quorate.sessions
    set stamp = greatest(stamp, (select quorate.stamp(head) from quorate.head)), renewed_at = quorate.clock(),
        overdue_at = null, pid = pg_backend_pid(), seen_revision = greatest(seen_revision, p_seen)
    where id = p_session and not ended
    returning * into v_session;
    if not found then
        return v_reply;
    end if;

    -- Most exchanges only write, and the query below is expensive to start.
    if p_steps is null or cardinality(p_steps) = 0 or p_steps[cardinality(p_steps)].action not like 'read%' then
        select revision, v_session.stamp, longest_timeout_ms, v_session.results
        into v_reply.revision, v_reply.stamp, v_reply.longest_timeout_ms, v_reply.results from quorate.head
        where not exists (select from quorate.changes where revision > v_session.seen_revision);
        if found then
            return v_reply;
        end if;
    end if;

    select head.revision, v_session.stamp, head.longest_timeout_ms, v_session.results, found.* into v_reply
    from quorate.head, (
        select array_agg(position), array_agg(key), array_agg(value), array_agg(created), array_agg(modified),
            array_agg(owner), array_agg((extract(epoch from created_at) * 1000)::bigint)
        from (
            select read.position::int, e.key, case when read.action = 'read' then e.value end as value, e.created,
                e.modified, e.owner, e.created_at
            from (select action, key, number, row_number() over () as position
                from unnest(p_steps) where action like 'read%') read, quorate.entries_in(read.key, read.number) e
            union all
            select 0, changed.key, e.value, e.created, e.modified, e.owner, e.created_at
            from (select distinct key from quorate.changes where revision > v_session.seen_revision) changed
            left join lateral (select * from quorate.entries where key = changed.key offset 0) e on true
            where exists (select from quorate.watchers_of(changed.key) w where w.session = p_session)
        ) entry) found;
    return v_reply;
end $$;

-- A procedure that commits cannot run with its owner's rights, so the procedures only call functions.

-- Overrides the default isolation of the connection.
create procedure quorate.read_committed() language plpgsql as $$
begin
    if pg_catalog.current_setting('transaction_isolation') <> 'read committed' then
        commit;
        set transaction isolation level read committed;
    end if;
end $$;

-- One round trip of a session. The stamps are null unless maintenance is due.
create procedure quorate.exchange(p_session bigint, p_stamp bigint, p_seen bigint, p_number bigint, p_lossless boolean,
    p_stamps bigint[], p_ages_ms bigint[], p_actions text[], p_keys text[], p_values bytea[], p_numbers bigint[],
    out status text, out revision bigint, out stamp bigint, out longest_timeout_ms int, out results text[],
    out positions int[], out keys text[], out "values" bytea[], out created bigint[], out modified bigint[],
    out owners bigint[], out created_at_ms bigint[])
language plpgsql as $$
declare
    v_steps quorate.step[] := array(
        select step::quorate.step from unnest(p_actions, p_keys, p_values, p_numbers) as step (a, k, v, n));
begin
    call quorate.read_committed();
    status := quorate.exchange_writes(p_session, p_stamp, p_seen, p_number, p_lossless, p_stamps, p_ages_ms, v_steps);
    commit and chain;
    if status <> 'expired' then
        select * into revision, stamp, longest_timeout_ms, results, positions, keys, "values", created, modified,
            owners, created_at_ms
        from quorate.exchange_reads(p_session, p_seen, case when status = 'served' then v_steps end);
        if revision is null then
            status := 'expired';
        end if;
    end if;
    -- Before the reply is sent: a client that does not read must hold no lock.
    commit;
end $$;

-- Returns those of the sessions that have changes to fetch, for clients that get no notifications.
create function quorate.sessions_with_news(p_sessions bigint[], p_seen bigint[])
returns bigint[] language plpgsql stable security definer as $$
begin
    return array(
        select id from unnest(p_sessions, p_seen) as client (id, seen)
        where not exists (select from quorate.sessions s where s.id = client.id and not ended) or exists (
            select from quorate.changes c, quorate.watchers_of(c.key) w where c.revision > seen and w.session = id));
end $$;

-------------------------------------------------------------------------------------------------------------- sessions

create function quorate.insert_session(p_owner text, p_timeout_ms int, p_channel text, p_lossless boolean,
    out id bigint, out stamp bigint, out origin text) language plpgsql security definer as $$
declare
    v_head quorate.head;
begin
    if p_timeout_ms not between 500 and 60000 then
        raise 'a session timeout must be between 500 ms and 1 minute' using errcode = 'invalid_parameter_value';
    end if;
    perform quorate.commit_durably();
    v_head := quorate.checked_head(p_lossless);
    update quorate.head set longest_timeout_ms = p_timeout_ms where longest_timeout_ms < p_timeout_ms;
    -- Random, because a counter would repeat the ids of sessions that a failover has lost.
    id := ('x' || left(md5(gen_random_uuid()::text), 15))::bit(60)::bigint + 1;
    stamp := quorate.stamp(v_head);
    origin := v_head.origin;
    insert into quorate.sessions (id, timeout_ms, owner, channel, stamp, renewed_at, pid, seen_revision)
    values (id, p_timeout_ms, p_owner, p_channel, stamp, quorate.clock(), pg_backend_pid(), v_head.revision);
end $$;

create procedure quorate.open_session(p_owner text, p_timeout_ms int, p_channel text, p_lossless boolean,
    out id bigint, out stamp bigint, out origin text) language plpgsql as $$
begin
    call quorate.read_committed();
    select * into id, stamp, origin from quorate.insert_session(p_owner, p_timeout_ms, p_channel, p_lossless);
    commit;
end $$;

create function quorate.mark_ended(p_session bigint, p_lossless boolean)
returns boolean language plpgsql security definer as $$
declare
    v_channel pg_catalog.text;
begin
    -- A client that learns of the end makes it durable with its own commit.
    perform set_config('synchronous_commit', 'off', true), set_config('lock_timeout', '2s', true);
    perform quorate.checked_head(p_lossless);
    update quorate.sessions set ended = true where id = p_session returning channel into v_channel;
    if not found then
        return true;
    end if;
    perform pg_notify(v_channel, p_session::text);
    return quorate.remove_session(p_session, 1000);
end $$;

-- Ends a session. If its entries cannot be removed now, a later maintenance removes them.
create procedure quorate.end_session(p_session bigint, p_lossless boolean, out removed boolean) language plpgsql as $$
begin
    call quorate.read_committed();
    removed := quorate.mark_ended(p_session, p_lossless);
    commit;
end $$;

--------------------------------------------------------------------------------------------------- fenced transactions

-- Fails unless the guards of a lease hold. If they do, the commit of this transaction checks them again. This check
-- takes no lock, so a frozen holder cannot keep its lease.
create function quorate.protect(p_origin text, p_keys text[], p_revisions bigint[])
returns void language plpgsql security definer as $$
declare
    v_row pg_catalog.tid;
begin
    perform quorate.refuse_standby();
    if p_origin <> quorate.origin() then
        raise 'the lease comes from another database' using errcode = 'QR003';
    end if;
    for i in 1 .. cardinality(p_keys) loop
        if not exists (select from quorate.entries where key = p_keys[i] and p_revisions[i] in (-1, modified)) then
            raise 'the lease that protects this transaction has ended' using errcode = 'QR001';
        end if;
    end loop;
    insert into quorate.fences values (p_keys, p_revisions) returning ctid into v_row;
    -- The trigger stays queued.
    delete from quorate.fences where ctid = v_row;
end $$;

-- Runs inside the commit, and locks the guarded entries until it is over. The next holder gets the lease only when
-- one of them is deleted, and that has to wait.
create function quorate.check_fence() returns trigger language plpgsql security definer as $$
begin
    -- On a table of the caller, the types of "new" would run the caller's code with the owner's rights.
    if tg_relid <> 'quorate.fences'::regclass then
        raise insufficient_privilege;
    end if;
    for i in 1 .. cardinality(new.keys) loop
        if new.revisions[i] = -1 then
            perform from quorate.entries where key = new.keys[i] for key share;
        else
            perform from quorate.entries where key = new.keys[i] and modified = new.revisions[i] for share;
        end if;
        if not found then
            raise 'the lease that protects this transaction has ended' using errcode = 'QR001',
                hint = 'Acquire the lease before the transaction begins, and release it after the commit.';
        end if;
    end loop;
    return null;
end $$;

create constraint trigger fence after insert on quorate.fences deferrable initially deferred
for each row execute function quorate.check_fence();

-- Also for connections whose session_replication_role switches ordinary triggers off.
alter table quorate.fences enable always trigger fence;

--------------------------------------------------------------------------------------------------------- for operators

create view quorate.keys as
select e.key, encode(e.value, 'escape') as value, e.created, e.modified, e.created_at,
    '0x' || to_hex(e.owner) as session, s.owner
from quorate.entries e left join quorate.sessions s on s.id = e.owner;

create function quorate.list_sessions() returns table (id bigint, owner text, timeout_ms int)
language sql stable security definer as $$
    select id, owner, timeout_ms from quorate.sessions where not ended order by owner, id
$$;

-- The oldest snapshot is that of a transaction in this database, of a prepared one, or of a standby's feedback.
create function quorate.status(out standby boolean, out standbys int, out epoch int, out quarantined boolean,
    out longest_timeout_ms int, out sessions int, out connections int, out oldest_snapshot_age int,
    out oldest_snapshot_holder text) language sql stable security definer as $$
    select pg_is_in_recovery(), (select count(*)::int from pg_stat_replication), epoch, quarantined, longest_timeout_ms,
        (select count(*)::int from quorate.sessions where not ended),
        (select count(*)::int from quorate.sessions where not ended and pid in (select pid from pg_stat_activity)),
        oldest.age, oldest.holder
    from quorate.head left join (
        select greatest(age(backend_xmin), age(backend_xid)) as age, 'process ' || pid as holder from pg_stat_activity
        where (datname = current_database() or datname is null) and pid not in (select pid from pg_stat_progress_vacuum)
        union all
        select age(transaction), 'a prepared transaction' from pg_prepared_xacts where database = current_database()
        union all
        select age(xmin), 'the replication slot ' || slot_name from pg_replication_slots
        order by age desc nulls last limit 1) oldest on true
$$;

-- Deletes a key with everything below it, notifies the watchers, and returns the number of entries. A plain DELETE
-- would bypass the watches. Commit at once: all other writes wait until then.
create function quorate.delete_key(p_key text) returns int language plpgsql security definer as $$
declare
    v_head quorate.head;
    v_keys pg_catalog.text[];
begin
    if p_key is null or p_key !~ '^(/[^/]+)+$' then
        raise 'a key has the form /first/second' using errcode = 'invalid_parameter_value';
    end if;
    perform quorate.checked_head(false);
    select * into v_head from quorate.head for no key update;
    if v_head.quarantined then
        raise 'writes are held back after a failover or a restore' using errcode = 'object_not_in_prerequisite_state',
            hint = 'Try again when a client has been connected for the longest session timeout.';
    end if;
    with removed as (
        delete from quorate.entries where key in (select key from quorate.entries_in(p_key, 2)) returning key)
    select coalesce(array_agg(key), '{}') into v_keys from removed;
    perform quorate.announce(v_keys, v_head.revision + 1, 0);
    update quorate.head set revision = revision + 1;
    return cardinality(v_keys);
end $$;

-- Call this after restoring a copy of the server's files, before clients connect. Returns the new revision.
create function quorate.begin_epoch() returns bigint language sql security definer as $$
    select (quorate.advance_epoch((select epoch from quorate.head), 0, 0, true)).revision
$$;

---------------------------------------------------------------------------------------------------------------- rights

do $$
declare
    v_function regprocedure;
begin
    for v_function in select oid from pg_proc where pronamespace = 'quorate'::regnamespace and prosecdef loop
        -- The tables are often empty when they are analyzed, and full a moment later. Plans must use the indexes.
        execute format('alter function %s set search_path = pg_catalog, pg_temp set enable_seqscan = off
            set enable_bitmapscan = off set jit = off set plan_cache_mode = force_generic_plan', v_function);
    end loop;
end $$;

revoke execute on all routines in schema quorate from public;

end $script$;
