package io.quorate.discovery;

import io.quorate.Bytes;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.recipe.Fields;
import io.quorate.spi.kit.BackendText;
import java.util.HashMap;
import java.util.Map;

/**
 * Encodes and decodes the data that a service instance publishes when it registers: its address, weight, zone, metadata
 * and whether it is draining. Each field is one line of text.
 */
final class ServiceNote {

    private static final String HEADING = "quorate service instance 1";

    private static final String METADATA = "metadata.";

    /** Leaves room for the other fields in the data of a group member. */
    private static final int MAX_METADATA_BYTES = 3_000;

    private ServiceNote() {}

    /** Returns the metadata, or throws {@link IllegalArgumentException} if it cannot be stored. */
    static Map<String, String> checkMetadata(Map<String, String> metadata) {
        for (String name : metadata.keySet()) {
            if (name.isEmpty() || name.contains("=") || !BackendText.isPrintable(name)) {
                throw new IllegalArgumentException(BackendText.printable(
                        "a name in the metadata must have printable characters and no '=', but is '" + name + "'"));
            }
        }
        // The empty heading takes one byte.
        int bytes = withMetadata(new Fields(), metadata).format("").size() - 1;
        if (bytes > MAX_METADATA_BYTES) {
            throw new IllegalArgumentException(
                    "the metadata may take " + MAX_METADATA_BYTES + " bytes, but takes " + bytes);
        }
        return metadata;
    }

    private static Fields withMetadata(Fields fields, Map<String, String> metadata) {
        metadata.forEach((name, value) -> fields.put(METADATA + name, value));
        return fields;
    }

    static Bytes of(Instance instance) {
        Fields fields = new Fields()
                .put("host", instance.endpoint().host())
                .put("port", instance.endpoint().port())
                .put("weight", instance.weight())
                .put("draining", Boolean.toString(instance.draining()));
        instance.zone().ifPresent(zone -> fields.put("zone", zone));
        return withMetadata(fields, instance.metadata()).format(HEADING);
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
        Map<String, String> metadata = new HashMap<>();
        fields.toMap().forEach((name, value) -> {
            if (name.startsWith(METADATA)) {
                metadata.put(name.substring(METADATA.length()), value);
            }
        });
        return new Instance(endpoint, fields.find("zone"), weight, draining, registered, metadata);
    }

    private static String text(Fields fields, String name) {
        return fields.find(name).orElseThrow(() -> new IllegalArgumentException("its data has no " + name));
    }
}
