-- Applies the writes of an exchange, and renews its session. The status is 'served', 'postponed', 'quarantined' or
-- 'expired'. The commit does not wait for the disk, which frees the head early.
create or replace function quorate.exchange_writes(p_session bigint, p_stamp bigint, p_seen bigint, p_number bigint,
    p_lossless boolean, p_wait_ms int, p_obstacle text, p_writes int, p_steps quorate.step[],
    out status text, out watchers bigint[]) language plpgsql security definer as $$
declare
    v_settings pg_catalog.text :=
        set_config('synchronous_commit', 'off', true) || set_config('lock_timeout', p_wait_ms::text, true);
    v_head quorate.head := quorate.checked_head(p_lossless);
    v_session quorate.sessions;
    v_revision bigint;
    v_applied record;
begin
    select * into v_session from quorate.sessions where id = p_session order by bucket desc limit 1 for update;
    if not found or v_session.ended or v_session.stamp < p_stamp then
        -- If the client has received more than the server knows, the server has lost commits. Within one epoch that
        -- means a restored copy of the files, which has the same origin and timeline.
        if p_stamp >= v_head.epoch_stamp
            and (v_session.stamp < p_stamp or quorate.stamp(v_head) < p_stamp or v_head.revision < p_seen) then
            -- The limits keep a faulty client from using up the numbers.
            perform quorate.advance_epoch(v_head.epoch, least(p_seen, quorate.revision_by_clock() + 1e11)::bigint,
                least(p_stamp, quorate.revision_by_clock() * 1000 + 1e14)::bigint, true);
        end if;
        status := 'expired';
        return;
    end if;

    if p_steps[1].action not like 'read%' and p_number > v_session.number then
        -- A new watch needs the lock, too: a write in progress has looked for watchers already.
        v_revision := quorate.take_revisions(p_writes);
        if v_revision is null then
            status := 'quarantined';
        else
            p_obstacle := 'a transaction has locked ' || quorate.lock_entries(p_steps);
            if p_obstacle is null then
                v_applied := quorate.apply_steps(p_session, p_steps, v_revision - p_writes);
                v_session.number := p_number;
                v_session.results := coalesce(v_applied.results, '{}');
                watchers := v_applied.watchers;
            end if;
        end if;
    end if;
    status := coalesce(status, case when p_obstacle is null then 'served' else 'postponed' end);

    -- A mere renewal keeps its bucket, so that it needs no space on a full disk.
    update quorate.sessions
    set bucket = greatest(bucket, case when p_obstacle is null then p_number / 16 end),
        stamp = greatest(stamp, quorate.stamp(v_head)), renewed_at = quorate.clock(), overdue_at = null,
        pid = pg_backend_pid(), seen_revision = greatest(seen_revision, p_seen),
        number = v_session.number, results = v_session.results, obstacle = p_obstacle,
        blocked_at = case when p_obstacle is not null then coalesce(blocked_at, quorate.clock()) end
    where id = p_session and bucket = v_session.bucket;
end $$;

-- Makes the commit wait for the disk and for synchronous standbys. If that wait is cancelled, PostgreSQL reports
-- success and only warns, so the client must get the warning.
create or replace function quorate.commit_durably(p_wait_ms int) returns text language sql as $$
    select set_config('synchronous_commit', 'on', true) || set_config('client_min_messages', 'warning', true)
        || set_config('lock_timeout', p_wait_ms::text, true)
$$;

-- Returns false while a statement such as VACUUM FULL has locked a table, or waits for it.
create or replace function quorate.can_read() returns boolean language plpgsql as $$
begin
    lock quorate.entries, quorate.watches, quorate.changes in access share mode nowait;
    return true;
exception
    when lock_not_available then return false;
end $$;

-- Reads from one snapshot. The lock on the session's row is a write, so the commit follows all that it has seen in the
-- write-ahead log. No client learns of a state that a crash can still take back.
create or replace function quorate.exchange_reads(p_session bigint, p_seen bigint, p_wait_ms int, p_only_renews boolean,
    p_steps quorate.step[]) returns quorate.reply language plpgsql security definer as $$
declare
    v_settings pg_catalog.text := quorate.commit_durably(p_wait_ms);
    v_reply quorate.reply;
begin
    select stamp, results into v_reply.stamp, v_reply.results from quorate.sessions
    where id = p_session and not ended order by bucket desc limit 1 for update;
    if not found then
        return v_reply;
    elsif p_only_renews and not quorate.can_read() then
        select p_seen, longest_timeout_ms into v_reply.revision, v_reply.longest_timeout_ms from quorate.current_head;
        return v_reply;
    end if;

    -- Most exchanges only write, and the query below is expensive to start.
    if (p_steps[cardinality(p_steps)].action like 'read%') is not true then
        select revision, longest_timeout_ms into v_reply.revision, v_reply.longest_timeout_ms from quorate.head
        where not exists (select from quorate.changes where session in (0, p_session) and revision > p_seen)
        order by bucket desc limit 1;
        if found then
            return v_reply;
        end if;
    end if;

    select head.revision, v_reply.stamp, head.longest_timeout_ms, v_reply.results, found.* into v_reply
    from quorate.current_head head, (
        select array_agg(position), array_agg(key), array_agg(value), array_agg(created), array_agg(modified),
            array_agg(owner), array_agg((extract(epoch from created_at) * 1000)::bigint)
        from (
            select read.position::int, e.key, case when read.action = 'read' then e.value end as value, e.created,
                e.modified, e.owner, e.created_at
            from (select action, key, number, row_number() over () as position
                from unnest(p_steps) where action like 'read%') read, quorate.entries_in(read.key, read.number) e
            union all
            select 0, changed.key, e.value, e.created, e.modified, e.owner, e.created_at
            from quorate.changes_for(p_session, p_seen) changed
            left join lateral (select * from quorate.entries where key = changed.key offset 0) e on true
        ) entry) found;
    return v_reply;
end $$;

-- A procedure that commits cannot run with its owner's rights, so the procedures only call functions.

-- Overrides the default isolation of the connection.
create or replace procedure quorate.read_committed() language plpgsql as $$
begin
    if pg_catalog.current_setting('transaction_isolation') <> 'read committed' then
        commit;
        set transaction isolation level read committed;
    end if;
end $$;

-- One round trip of a session, in up to four transactions: maintenance, writes, notifications and reads. The stamps are
-- null unless maintenance is due. After any error, the client calls it with that obstacle and without steps, which
-- only renews the session. The revision is null if the session has expired.
create or replace procedure quorate.exchange(p_session bigint, p_stamp bigint, p_seen bigint, p_number bigint,
    p_lossless boolean, p_wait_ms int, p_obstacle text, p_stamps bigint[], p_ages_ms bigint[],
    p_writes int, p_actions text[], p_keys text[], p_values bytea[], p_numbers bigint[],
    out status text, out revision bigint, out stamp bigint, out longest_timeout_ms int, out results text[],
    out positions int[], out keys text[], out "values" bytea[], out created bigint[], out modified bigint[],
    out owners bigint[], out created_at_ms bigint[])
language plpgsql as $$
declare
    v_steps quorate.step[];
    v_watchers bigint[];
    v_written record;
    v_reply quorate.reply;
begin
    if pg_catalog.current_setting('transaction_isolation') <> 'read committed' then
        call quorate.read_committed();
    end if;
    if p_stamps is not null then
        v_watchers := quorate.maintain(p_session, p_stamp, p_lossless, p_stamps, p_ages_ms, p_wait_ms);
        commit and chain;
    end if;
    for i in 1 .. cardinality(p_actions) loop
        v_steps[i] := (p_actions[i], p_keys[i], p_values[i], p_numbers[i]);
    end loop;
    v_written := quorate.exchange_writes(
        p_session, p_stamp, p_seen, p_number, p_lossless, p_wait_ms, p_obstacle, p_writes, v_steps);
    status := v_written.status;
    -- The session gets its own changes with the reply.
    v_watchers := array_remove(v_watchers || v_written.watchers, p_session);
    if v_watchers <> '{}' then
        commit and chain;
        perform quorate.notify(v_watchers, p_wait_ms);
        commit and chain;
    elsif p_actions[1] not like 'read%' then
        commit and chain;
    end if;
    if status <> 'expired' then
        v_reply := quorate.exchange_reads(
            p_session, p_seen, p_wait_ms, p_obstacle is not null, case when status = 'served' then v_steps end);
        select v_reply.* into revision, stamp, longest_timeout_ms, results, positions, keys, "values", created,
            modified, owners, created_at_ms;
    end if;
    -- Before the reply is sent: a client that does not read must hold no lock.
    commit;
end $$;
