-- Has a row, which a crash or a promotion removes, because the table is unlogged. A clean restart keeps it.
create unlogged table quorate.crash_marker (
    -- The epoch that the last crash has begun, and the length of its quarantine if that is not the usual one.
    epoch_stamp bigint,
    pause_ms int,
    -- The last revision at which a ticket was removed without its release. Null until a session skips flushes.
    removal_revision bigint
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500, vacuum_truncate = false);

create index on quorate.crash_marker (removal_revision, epoch_stamp);

-- Rights on "all tables" do not cover a later one, so pg_dump would fail for a role that could back up the schema.
declare
    v_grant pg_catalog.text;
begin
    for v_grant in
        select format('grant %s on quorate.crash_marker to %s', privilege_type,
            case grantee when 0 then 'public' else grantee::regrole::text end)
        from pg_class, aclexplode(relacl) where oid = 'quorate.head'::regclass
    loop
        execute v_grant;
    end loop;
end;
