-- Ends a session whose row the caller has locked, and removes it with its entries at one revision. If a fenced commit
-- has locked one of them, the first attempt removes none, and later ones remove all others. Returns the watchers.
create or replace function quorate.remove_session(p_session quorate.sessions) returns bigint[] language plpgsql as $$
declare
    v_revision bigint := quorate.take_revisions((exists (select from quorate.entries where owner = p_session.id))::int);
    v_free pg_catalog.text[] := array(
        select key from quorate.entries where owner = p_session.id for update skip locked);
    v_locked pg_catalog.text := (
        select key from quorate.entries where owner = p_session.id except select unnest(v_free) limit 1);
begin
    if v_revision is not null and v_locked is null then
        delete from quorate.watches where session = p_session.id;
        delete from quorate.changes where session = p_session.id;
        delete from quorate.sessions where id = p_session.id and bucket = p_session.bucket;
    else
        update quorate.sessions
        set ended = true, obstacle = 'it has ended, but a transaction has locked ' || v_locked,
            blocked_at = coalesce(blocked_at, quorate.clock())
        where id = p_session.id and bucket = p_session.bucket;
        if v_revision is null or not p_session.ended then
            return null;
        end if;
    end if;
    delete from quorate.entries where key = any (v_free);
    return quorate.announce(v_free, v_revision);
end $$;

-- Returns the largest of a client's stamps that has a given age, or null.
create or replace function quorate.stamp_older_than(p_ms int, p_stamps bigint[], p_ages_ms bigint[])
returns bigint language sql immutable as $$
    select max(stamp) from unnest(p_stamps, p_ages_ms) as reading (stamp, age_ms) where age_ms >= p_ms
$$;

create or replace function quorate.is_over(p_since timestamptz, p_ms int) returns boolean language sql as $$
    select quorate.clock() > p_since + p_ms * interval '1 millisecond'
$$;

-- A client that has just connected has no stamps, and a short-lived program never gets old ones. These clients use the
-- server's clock in two steps: one notes that a session is overdue, and a later one ends it if another timeout has
-- passed. A jump of the clock can falsify only one of the two timeouts. Returns the watchers of the removed keys.
create or replace function quorate.end_silent_sessions(p_caller bigint, p_head quorate.head, p_stamps bigint[],
    p_ages_ms bigint[])
returns bigint[] language plpgsql as $$
declare
    v_found pg_catalog.record;
    v_session quorate.sessions;
    v_watchers bigint[];
begin
    for v_found in
        select * from quorate.current_sessions, lateral (select ended
            or greatest(stamp, p_head.epoch_stamp) <= quorate.stamp_older_than(timeout_ms, p_stamps, p_ages_ms)
            or p_stamps = '{}' and quorate.is_over(overdue_at, timeout_ms) as is_dead) verdict
        where id <> p_caller and (is_dead or p_stamps = '{}' and overdue_at is null
            and quorate.is_over(greatest(renewed_at, p_head.epoch_began_at), timeout_ms))
    loop
        -- Skips a session that has been renewed in the meantime.
        select * into v_session from quorate.sessions
        where id = v_found.id and bucket = v_found.bucket and stamp = v_found.stamp and renewed_at = v_found.renewed_at
        for update skip locked;
        continue when not found;
        if v_found.is_dead then
            v_watchers := v_watchers || quorate.remove_session(v_session);
        else
            update quorate.sessions set overdue_at = quorate.clock() where id = v_found.id and bucket = v_found.bucket;
        end if;
    end loop;
    return v_watchers;
end $$;

create or replace view quorate.empty_queues as
select key from quorate.entries queue
where temporary and not exists (
    select from quorate.entries child
    where child.parent = queue.key and child.created >= queue.children_since offset 0);

create or replace function quorate.remove_empty_queues() returns bigint[] language plpgsql as $$
declare
    v_revision bigint;
    v_level pg_catalog.text[];
    v_keys pg_catalog.text[] := '{}';
begin
    if not exists (select from quorate.empty_queues) then
        return null;
    end if;
    v_revision := quorate.take_revisions(1);
    while v_revision is not null and cardinality(v_keys) < 10000 loop
        v_level := array(select key from quorate.empty_queues limit 10000 for update skip locked);
        exit when v_level = '{}';
        delete from quorate.entries where key = any (v_level);
        v_keys := v_keys || v_level;
    end loop;
    return quorate.announce(v_keys, v_revision);
end $$;

create or replace function quorate.forget_changes(p_session bigint, p_seen bigint) returns void language plpgsql as $$
begin
    -- The table is usually almost empty, so a join would become a nested loop, which is quadratic after a burst.
    delete from quorate.changes where ctid = any(array(
        select ctid from quorate.changes where session = p_session and revision <= p_seen for update skip locked));
end $$;

-- The server runs no job, so the clients do this work with their exchanges. Returns the watchers of the removed keys.
create or replace function quorate.maintain(p_session bigint, p_stamp bigint, p_lossless boolean, p_stamps bigint[],
    p_ages_ms bigint[], p_wait_ms int) returns bigint[] language plpgsql security definer as $$
declare
    v_head quorate.head;
    v_seen bigint;
    v_watchers bigint[];
begin
    perform set_config('synchronous_commit', 'off', true), set_config('lock_timeout', p_wait_ms::text, true);
    v_head := quorate.checked_head(p_lossless);
    -- The stamps of a client mean nothing to a server that has lost its last renewal.
    select seen_revision into v_seen from quorate.session(p_session) where not ended and stamp >= p_stamp;
    if not found then
        return null;
    end if;
    if v_head.quarantined then
        update quorate.current_head set quarantined = false
        where epoch_stamp <= quorate.stamp_older_than(longest_timeout_ms, p_stamps, p_ages_ms)
            or p_stamps = '{}' and quorate.is_over(overdue_at, longest_timeout_ms);
        if not found then
            update quorate.current_head set overdue_at = quorate.clock()
            where p_stamps = '{}' and overdue_at is null and quorate.is_over(epoch_began_at, longest_timeout_ms);
            return null;
        end if;
    end if;
    perform quorate.forget_changes(p_session, v_seen);
    if exists (select from quorate.changes where session = 0) then
        perform quorate.forget_changes(0, min(seen_revision)) from quorate.current_sessions where not ended;
    end if;
    v_watchers := quorate.end_silent_sessions(p_session, v_head, p_stamps, p_ages_ms);
    return v_watchers || quorate.remove_empty_queues();
end $$;
