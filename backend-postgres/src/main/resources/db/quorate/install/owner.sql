-- Continues as the role that owns all objects. A login may be temporary, so a new schema belongs to the group from
-- which the login has the right to create it.
declare
    v_namespace pg_catalog.oid := to_regnamespace('quorate');
    v_parent_owner pg_catalog.oid := coalesce((select nspowner from pg_namespace where oid = v_namespace),
        (select datdba from pg_database where datname = current_database()));
    v_owner pg_catalog.name;
begin
    if v_installed > 0 then
        select pg_get_userbyid(relowner) into v_owner from pg_class where oid = 'quorate.head'::regclass;
    elsif v_namespace is not null and pg_has_role(v_parent_owner, 'usage') then
        v_owner := pg_get_userbyid(v_parent_owner);
    elsif pg_get_userbyid(v_parent_owner) <> current_user then
        select rolname into v_owner from pg_auth_members join pg_roles r on r.oid = roleid
        where pg_get_userbyid(member) = current_user and pg_has_role(roleid, 'usage') and rolname !~ '^pg_'
            and not rolsuper and coalesce(has_schema_privilege(roleid, v_namespace, 'create'),
                has_database_privilege(roleid, current_database(), 'create'))
        order by roleid = v_parent_owner desc, rolname limit 1;
    end if;
    if v_owner <> current_user then
        perform set_config('role', v_owner, true);
    end if;
    -- "if not exists" would need the right to create a schema even where it exists.
    if v_namespace is null then
        create schema quorate;
    end if;
end;
