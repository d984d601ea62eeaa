-- "enable always" includes connections whose session_replication_role switches ordinary triggers off.
if v_installed = 0 then
    create constraint trigger fence after insert on quorate.fences deferrable initially deferred
    for each row execute function quorate.check_fence();
    alter table quorate.fences enable always trigger fence;

    create trigger single_head before insert on quorate.head for each row execute function quorate.keep_single_head();
end if;

declare
    v_table pg_catalog.name;
begin
    foreach v_table in array '{head, sessions, session_ids, entries, watches, changes, crash_marker}'::name[] loop
        -- Version 5 has changed the condition. Replacing a trigger waits for writers, but not for readers.
        continue when v_installed >= 5 and exists (select from pg_trigger
            where tgrelid = format('quorate.%I', v_table)::regclass and tgname = 'filter_delete');
        execute format('
            create or replace trigger filter_delete before delete on quorate.%1$I
            for each row when (%2$s) execute function quorate.%3$I();
            create or replace trigger save_rows before truncate on quorate.%1$I
            when (%2$s) execute function quorate.%4$I();
            create or replace trigger return_rows after truncate on quorate.%1$I
            when (%2$s) execute function quorate.%4$I();
            alter table quorate.%1$I enable always trigger filter_delete, enable always trigger save_rows,
                enable always trigger return_rows',
            -- Quorate's own routines have this schema in their path. The server may have put it in quotes, if
            -- quote_all_identifiers was on during the installation or a restore.
            v_table, $$current_setting('search_path') not like '%pg_own_routine%'$$,
            case v_table when 'crash_marker' then 'keep_marker' else 'filter_delete' end,
            case v_table when 'crash_marker' then 'keep_marker' else 'filter_truncate' end);
    end loop;
end;
