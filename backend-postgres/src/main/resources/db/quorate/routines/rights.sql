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
