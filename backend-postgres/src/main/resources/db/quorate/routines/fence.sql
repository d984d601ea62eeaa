-- Returns whether a crash or a failover has lost the commit that gave a stamp to a session. A stamp that is only newer
-- than the caller's snapshot is not lost.
create or replace function quorate.has_lost(p_session bigint, p_stamp bigint) returns boolean language plpgsql as $$
declare
    v_is_lost boolean;
begin
    v_is_lost := exists (
        select from quorate.session(p_session), quorate.current_head
        where lost_stamps @> p_stamp
            or stamp < p_stamp and (p_stamp < epoch_stamp or not exists (select from quorate.crash_marker)));
    -- Releases the locks on these tables. A VACUUM FULL that waits for them would block all renewals.
    raise sqlstate 'QR010';
exception when sqlstate 'QR010' then
    return v_is_lost;
end $$;

-- Fails unless the guards of a lease hold. If they do, the commit of this transaction checks them again. This check
-- takes no lock, so a frozen holder cannot keep its lease.
--
-- A session that does not flush appends its id and its newest stamp to the revisions. A crash can keep its ticket, and
-- still bring back the ticket of the holder before it.
create or replace function quorate.protect(p_origin text, p_keys text[], p_revisions bigint[])
returns void language plpgsql security definer as $$
declare
    v_row pg_catalog.tid;
begin
    if pg_is_in_recovery() then
        perform quorate.refuse_standby();
    end if;
    if p_origin <> quorate.origin() then
        raise 'the lease comes from another database' using errcode = 'QR003';
    end if;
    if cardinality(p_revisions) > cardinality(p_keys)
        and quorate.has_lost(p_revisions[cardinality(p_keys) + 1], p_revisions[cardinality(p_keys) + 2]) then
        raise 'the lease that protects this transaction has ended' using errcode = 'QR001';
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
create or replace function quorate.check_fence() returns trigger language plpgsql security definer as $$
declare
    v_row pg_catalog.tid;
begin
    -- On a table of the caller, the types of "new" would run the caller's code with the owner's rights.
    if tg_relid <> 'quorate.fences'::regclass then
        raise insufficient_privilege;
    end if;
    if not new.is_last then
        -- Queues the check behind the application's deferred constraints, which may wait for other transactions.
        insert into quorate.fences values (new.keys, new.revisions, true) returning ctid into v_row;
        delete from quorate.fences where ctid = v_row;
        return null;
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
