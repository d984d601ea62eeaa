package io.quorate.discovery;

import io.quorate.Bytes;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.recipe.Fields;

/** The data of an instance in the group of its service: one line of text for each field. */
final class ServiceNote {

    private static final String HEADING = "quorate service instance 1";

    private ServiceNote() {}

    static Bytes of(Instance instance) {
        Fields fields = new Fields()
                .put("host", instance.endpoint().host())
                .put("port", instance.endpoint().port())
                .put("weight", instance.weight())
                .put("draining", Boolean.toString(instance.draining()));
        instance.zone().ifPresent(zone -> fields.put("zone", zone));
        return fields.format(HEADING);
    }

    /**
     * Reads what {@link #of} wrote.
     *
     * @param registered the revision at which the instance registered
     * @throws IllegalArgumentException if it is something else, with the reason
     */
    static Instance read(Bytes note, long registered) {
        Fields fields = Fields.parse(HEADING, note)
                .orElseThrow(() -> new IllegalArgumentException("its data has another format"));
        Endpoint endpoint = new Endpoint(text(fields, "host"), Integer.parseInt(text(fields, "port")));
        int weight = Integer.parseInt(text(fields, "weight"));
        boolean draining = text(fields, "draining").equals("true");
        return new Instance(endpoint, fields.find("zone"), weight, draining, registered);
    }

    private static String text(Fields fields, String name) {
        return fields.find(name).orElseThrow(() -> new IllegalArgumentException("its data has no " + name));
    }
}
