-- A logical subscriber stops at the first row for a table or a column that it lacks, and with it the replication of the
-- application's tables. The setting names a version, so that it does not confirm a later migration.
if v_changes_tables and current_setting('quorate_subscribers.version', true) is distinct from v_version::text then
    declare
        v_publications pg_catalog.oid[] := array(
            select oid from pg_publication where puballtables
            union all
            select prpubid from pg_publication_rel join pg_class c on c.oid = prrelid
            where relnamespace = to_regnamespace('quorate'));
    begin
        -- PostgreSQL 14 cannot publish a schema.
        if to_regclass('pg_catalog.pg_publication_namespace') is not null then
            v_publications := v_publications
                || array(select pnpubid from pg_publication_namespace where pnnspid = to_regnamespace('quorate'));
        end if;
        if v_publications <> '{}' then
            raise 'the publication % includes the schema %, so new tables or columns would stop its subscribers; '
                'nothing has changed. Run Quorate''s schema.sql on each subscriber, then run it here after '
                '"SET quorate_subscribers.version = %", then run ALTER SUBSCRIPTION ... REFRESH PUBLICATION on each '
                'subscriber', (select string_agg(pubname, ', ') from pg_publication where oid = any (v_publications)),
                v_schema, v_version using errcode = 'QR004';
        end if;
    end;
end if;
