-- Locks the head, takes some revisions, and returns the last one. Returns null if writes are held back. The caller must
-- not wait for any other row, because all writers wait for the caller.
create or replace function quorate.take_revisions(p_count int) returns bigint language plpgsql as $$
declare
    v_last bigint;
begin
    update quorate.current_head set revision = revision + p_count, bucket = revision / 32
    where p_count = 0 or not quarantined
    returning revision into v_last;
    return v_last;
end $$;

-- Locks the entries that the steps change. Returns the first key that a fenced commit has locked, or null.
create or replace function quorate.lock_entries(p_steps quorate.step[]) returns text language plpgsql as $$
declare
    v_step quorate.step;
begin
    foreach v_step in array p_steps loop
        if v_step.action in ('dequeue', 'delete') then
            perform from quorate.entries where key = v_step.key for update skip locked;
        elsif v_step.action = 'update' then
            perform from quorate.entries where key = v_step.key for no key update skip locked;
        else
            continue;
        end if;
        continue when found;
        if exists (select from quorate.entries where key = v_step.key) then
            return v_step.key;
        end if;
    end loop;
    return null;
end $$;

create or replace function quorate.refuse(p_reason text, p_index int) returns void language plpgsql as $$
begin
    raise '% %', p_reason, p_index using errcode = 'QR010';
end $$;

-- Creates an entry without a value and those above it, as far as they are missing. Returns the new keys.
create or replace function quorate.create_parents(p_key text, p_temporary boolean, p_revision bigint, p_index int)
returns text[] language plpgsql as $$
declare
    v_keys pg_catalog.text[] := '{}';
    v_owner bigint;
begin
    while p_key <> '/' loop
        select owner into v_owner from quorate.entries where key = p_key;
        exit when found;
        insert into quorate.entries (key, parent, created, modified, created_at, temporary, children_since)
        values (p_key, quorate.parent_of(p_key), p_revision, p_revision, quorate.clock(), p_temporary, p_revision);
        v_keys := v_keys || p_key;
        p_key := quorate.parent_of(p_key);
    end loop;
    if v_owner is not null then
        perform quorate.refuse('PARENT_IS_OWNED', p_index);
    end if;
    return v_keys;
end $$;

-- Applies the guards and operations of a commit. An expected revision of -1 accepts any. Returns the result, followed
-- by the changed keys.
create or replace function quorate.apply_commit(p_steps quorate.step[], p_session bigint, p_revision bigint)
returns text[] language plpgsql as $$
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
    return ('applied ' || p_revision) || v_keys;
exception
    when sqlstate 'QR010' then return array['refused ' || sqlerrm];
    when disk_full then return array['full'];
end $$;

-- Lets later scans of a queue begin at its oldest child. Each update leaves a dead row, too, so the steps are large.
create or replace function quorate.skip_departed(p_queue text, p_since bigint) returns void language plpgsql as $$
declare
    v_oldest bigint := (
        select created from quorate.entries where parent = p_queue and created >= p_since order by created limit 1);
begin
    if v_oldest > p_since + 128 then
        update quorate.entries set children_since = v_oldest
        where key = (select key from quorate.entries where key = p_queue for no key update skip locked);
    end if;
end $$;

-- Takes a ticket in each queue. Returns the result, followed by the changed keys. The result has one list of names for
-- each queue, which ends with the new ticket.
create or replace function quorate.apply_enqueue(p_write quorate.step, p_queues quorate.step[], p_session bigint,
    p_revision bigint) returns text[] language plpgsql as $$
declare
    v_queue quorate.step;
    v_since bigint;
    v_sequence bigint;
    v_refused int;
    v_name pg_catalog.text;
    v_ahead pg_catalog.text;
    v_keys pg_catalog.text[];
    v_result pg_catalog.text;
begin
    foreach v_queue in array p_queues loop
        select children_since, coalesce((select sequence + 1 from quorate.entries
            where parent = queue.key and created >= queue.children_since and sequence is not null
            order by created desc limit 1), 0)
        into v_since, v_sequence from quorate.entries queue where key = v_queue.key and owner is null;
        -- A refusal comes before the first change, which saves a subtransaction.
        if v_keys is null and (v_since is null or cardinality(p_queues) > 1) then
            select min(queue.ordinality) - 1 into v_refused
            from unnest(p_queues) with ordinality queue, unnest(quorate.lineage(queue.key)) above
            where (select owner from quorate.entries where key = above) is not null;
            if v_refused is not null then
                return array['refused PARENT_IS_OWNED ' || v_refused];
            end if;
        end if;
        if v_since is null then
            v_keys := v_keys || quorate.create_parents(v_queue.key, true, p_revision, 0);
            v_sequence := 0;
        end if;
        v_ahead := null;
        if v_sequence > 0 and v_queue.number = 1 then
            select string_agg(substr(key, length(parent) + 2) || ',', '' order by created) into v_ahead
            from quorate.entries where parent = v_queue.key and created >= v_since and sequence is not null;
        end if;
        -- In the name, the sequence has 32 bits, and wraps around.
        v_name := p_write.key || '-' || replace(gen_random_uuid()::text, '-', '') || '-'
            || to_char(v_sequence::bit(32)::int, case when v_sequence::bit(32)::int < 0 then 'FM9000000000'
                else 'FM0000000000' end);
        insert into quorate.entries (key, parent, created, modified, created_at, owner, sequence, value)
        values (v_queue.key || '/' || v_name, v_queue.key, p_revision, p_revision, quorate.clock(), p_session,
            v_sequence, p_write.value);
        if p_revision > v_since + 128 then
            perform quorate.skip_departed(v_queue.key, v_since);
        end if;
        v_keys := v_keys || (v_queue.key || '/' || v_name);
        v_result := concat(v_result, ' ', v_ahead, v_name);
    end loop;
    return concat('enqueued ', p_revision, v_result) || v_keys;
end $$;

-- Changes the watches and applies the writes of an exchange. Each write has the next revision after the given one.
create or replace function quorate.apply_steps(p_session bigint, p_steps quorate.step[], p_revision bigint,
    out results text[], out watchers bigint[]) language plpgsql as $$
declare
    v_step quorate.step;
    v_outcome pg_catalog.text[];
    v_keys pg_catalog.text[] := '{}';
begin
    for i in 1 .. cardinality(p_steps) loop
        v_step := p_steps[i];
        if v_step.action = 'dequeue' then
            delete from quorate.entries where key = v_step.key;
            v_outcome := array['applied ' || (p_revision + 1)::text, v_step.key];
        elsif v_step.action = 'enqueue' then
            v_outcome := quorate.apply_enqueue(v_step, p_steps[i + 1 : i + v_step.number], p_session, p_revision + 1);
        elsif v_step.action = 'commit' then
            v_outcome := quorate.apply_commit(p_steps[i + 1 : i + v_step.number], p_session, p_revision + 1);
        elsif v_step.action = 'full' then
            v_outcome := array['full'];
        else
            if v_step.action = 'watch' then
                insert into quorate.watches values (v_step.key, p_session, v_step.number);
            elsif v_step.action = 'unwatch' then
                delete from quorate.watches where key = v_step.key and session = p_session and depth = v_step.number;
            end if;
            continue;
        end if;
        p_revision := p_revision + 1;
        results := results || v_outcome[1];
        v_keys := v_keys || v_outcome[2:];
    end loop;
    watchers := quorate.announce(v_keys, p_revision);
end $$;
