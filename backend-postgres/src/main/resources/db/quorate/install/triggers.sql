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
        continue when exists (select from pg_trigger
            where tgrelid = format('quorate.%I', v_table)::regclass and tgname = 'filter_delete');
        execute format('
            create trigger filter_delete before delete on quorate.%1$I
            for each row when (%2$s) execute function quorate.%3$I();
            create trigger save_rows before truncate on quorate.%1$I
            when (%2$s) execute function quorate.%4$I();
            create trigger return_rows after truncate on quorate.%1$I
            when (%2$s) execute function quorate.%4$I();
            alter table quorate.%1$I enable always trigger filter_delete, enable always trigger save_rows,
                enable always trigger return_rows',
            -- Quorate's own routines run with this path.
            v_table, $$current_setting('search_path') <> 'pg_catalog, pg_own_routine, pg_temp'$$,
            case v_table when 'crash_marker' then 'keep_marker' else 'filter_delete' end,
            case v_table when 'crash_marker' then 'keep_marker' else 'filter_truncate' end);
    end loop;
end;
