package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.group.GroupMember;
import io.quorate.group.GroupSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows groups and their members. */
@Command(
        name = "groups",
        description =
                "Shows groups. With a name, it shows the members of one, and the exit status is 1 if it has none.")
public final class GroupsCommand extends Subcommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The name of a group.")
    private @Nullable String name;

    @Override
    public Integer call() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Map<String, GroupSnapshot> all = Queues.read(quorate.admin().watchGroups());
            List<Map<String, Object>> rows = new ArrayList<>();
            if (name == null) {
                all.forEach((group, snapshot) -> {
                    Map<String, Object> row = new LinkedHashMap<>();
                    row.put("name", group);
                    row.put("members", snapshot.size());
                    rows.add(row);
                });
            } else if (all.containsKey(name)) {
                all.get(name).members().forEach(member -> rows.add(row(member)));
            } else {
                parent.notices().say("the group '" + name + "' has no member" + Names.hint(name, all.keySet()));
            }
            parent.output().rows(rows);
            return name == null || all.containsKey(name) ? 0 : 1;
        }
    }

    private static Map<String, Object> row(GroupMember member) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("member", member.owner());
        row.put("joined", member.since());
        row.put("session", Long.toHexString(member.session().value()));
        return row;
    }
}
