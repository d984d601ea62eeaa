create or replace function quorate.parent_of(p_key text) returns text language sql immutable as $$
    select coalesce(nullif(left(p_key, -strpos(reverse(p_key), '/')), ''), '/')
$$;

-- Returns a key and all keys above it, from the bottom up.
create or replace function quorate.lineage(p_key text) returns text[] language plpgsql immutable as $$
declare
    v_keys pg_catalog.text[] := array[p_key];
begin
    while p_key <> '/' loop
        p_key := quorate.parent_of(p_key);
        v_keys := v_keys || p_key;
    end loop;
    return v_keys;
end $$;

-- Returns the entries at and below a key, down to a depth as in "watches".
create or replace function quorate.entries_in(p_key text, p_depth bigint)
returns setof quorate.entries language sql stable as $$
    select * from quorate.entries where key = p_key
    union all
    select * from quorate.entries where p_depth = 1 and parent = p_key
        and created >= coalesce((select children_since from quorate.entries where key = p_key), 0)
    union all
    -- '0' is the character after '/'.
    select * from quorate.entries
    where p_depth = 2 and key > rtrim(p_key, '/') || '/' and key < rtrim(p_key, '/') || '0'
$$;

-- Returns the revision of the oldest child of a queue, or null. The caller knows that none is older than "p_since".
create or replace function quorate.oldest_child(p_queue text, p_since bigint) returns bigint language sql stable as $$
    select created from quorate.entries where parent = p_queue and created >= p_since order by created limit 1
$$;

-- The name of a ticket ends with its id and its sequence.
create or replace function quorate.is_ticket(p_key text) returns boolean language sql immutable as $$
    select p_key ~ '-[0-9a-f]{32}-[-0-9]{10,11}$'
$$;

-- Returns the key of the first ticket in a queue, or null.
create or replace function quorate.first_ticket_in(p_queue text) returns text language plpgsql stable as $$
begin
    return (
        select key from quorate.entries
        where parent = p_queue and sequence is not null
            and created >= (select children_since from quorate.entries where key = p_queue)
        order by created limit 1);
end $$;

-- Returns the key of the first ticket in the queue that a ticket has left, or null. It saves the next holder of a lock
-- the round trip that would read the queue.
create or replace function quorate.first_ticket_beside(p_key text) returns text language plpgsql stable as $$
begin
    -- Another key may have thousands of siblings to scan.
    return case when quorate.is_ticket(p_key) then quorate.first_ticket_in(quorate.parent_of(p_key)) end;
end $$;
