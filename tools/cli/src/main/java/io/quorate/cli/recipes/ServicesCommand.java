package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.discovery.ServiceSnapshot;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows services and their registered instances. */
@Command(
        name = "services",
        description = "Shows services. With a name, it shows the instances, and the exit status is 1 if it has none.")
public final class ServicesCommand extends Subcommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The name of a service.")
    private @Nullable String name;

    @Override
    public Integer call() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Map<String, ServiceSnapshot> all = Queues.read(ServiceRegistration.watchAll(quorate));
            if (name == null) {
                parent.output()
                        .rows(all.entrySet().stream()
                                .map(each -> summary(each.getKey(), each.getValue()))
                                .toList());
                return 0;
            }
            ServiceSnapshot service = all.get(name);
            if (service == null) {
                parent.notices().say("the service '" + name + "' has no instance" + Names.hint(name, all.keySet()));
                return 1;
            }
            parent.output()
                    .rows(service.instances().stream().map(ServicesCommand::row).toList());
            return 0;
        }
    }

    private static Map<String, Object> summary(String name, ServiceSnapshot service) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", name);
        row.put("instances", service.instances().size());
        row.put(
                "draining",
                service.instances().stream()
                        .filter(ServiceSnapshot.Instance::draining)
                        .count());
        row.put("invalid", service.invalid());
        return row;
    }

    private static Map<String, Object> row(ServiceSnapshot.Instance instance) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("endpoint", instance.endpoint().toString());
        row.put("zone", instance.zone().orElse(""));
        row.put("weight", instance.weight());
        row.put("draining", instance.draining());
        return row;
    }
}
