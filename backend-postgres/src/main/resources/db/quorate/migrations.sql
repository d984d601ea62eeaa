-- Changes to the tables of version 1, which a new schema runs too. For a change in version N, add a block
-- "if v_installed < N then ... end if;", and set v_tables_version to N. Clients wait meanwhile, so a step must not
-- rewrite a table. Logical subscribers run it before their publisher, so a new column needs a default or must allow
-- null.

if v_lacks_lost_stamps then
    alter table quorate.sessions add lost_stamps int8multirange not null default '{}';
end if;
