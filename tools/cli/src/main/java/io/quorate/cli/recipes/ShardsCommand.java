package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.lease.Contender;
import io.quorate.shard.ShardMap;
import io.quorate.shard.ShardOwner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows which instance owns which shard. */
@Command(
        name = "shards",
        description =
                "Shows services with shards. With a name, it shows which instance owns which shard. The exit status is 1 if a shard has no owner.")
public final class ShardsCommand extends Subcommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The name of a service with shards.")
    private @Nullable String name;

    @Override
    public Integer call() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Map<String, ShardMap> all = Queues.read(ShardOwner.watchAll(quorate));
            List<Map<String, Object>> rows = new ArrayList<>();
            if (name == null) {
                all.forEach((service, map) -> rows.add(summary(service, map)));
            } else if (all.containsKey(name)) {
                owners(all.get(name)).forEach((owner, shards) -> rows.add(share(owner, shards)));
            } else {
                throw new IllegalArgumentException("no instance has served shards of '" + name + "'; see quorate shards"
                        + Names.hint(name, all.keySet()));
            }
            parent.output().rows(rows);
            boolean isOwned = all.entrySet().stream()
                    .filter(each -> name == null || name.equals(each.getKey()))
                    .allMatch(each -> each.getValue().owners().stream().allMatch(Optional::isPresent));
            return isOwned ? 0 : 1;
        }
    }

    private static Map<String, Object> summary(String service, ShardMap map) {
        Map<String, List<Integer>> owners = owners(map);
        List<Integer> unowned = owners.remove("");
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", service);
        row.put("shards", map.size());
        row.put("owners", owners.size());
        row.put("unowned", unowned == null ? 0 : unowned.size());
        return row;
    }

    /** Returns the shards of each owner; those without an owner have an empty name. */
    private static Map<String, List<Integer>> owners(ShardMap map) {
        Map<String, List<Integer>> owners = new LinkedHashMap<>();
        for (int i = 0; i < map.size(); i++) {
            String owner = map.owners().get(i).map(Contender::owner).orElse("");
            owners.computeIfAbsent(owner, first -> new ArrayList<>()).add(i);
        }
        return owners;
    }

    private static Map<String, Object> share(String owner, List<Integer> shards) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("owner", owner.isEmpty() ? "none" : owner);
        row.put("count", shards.size());
        row.put("shards", shards);
        return row;
    }
}
