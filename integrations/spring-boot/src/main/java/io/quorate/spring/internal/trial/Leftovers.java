package io.quorate.spring.internal.trial;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds the changes after which even a plain class differs from a restart. A refresh appends a new entry to a map that
 * no setter replaces. And it may keep an optional nested object whose remaining keys are empty. Not thread-safe.
 */
public final class Leftovers {

    /** The map, the missing object or the simple value at which the path of a property ends. */
    private record Part(
            ConfigurationPropertyName name,
            PropertiesClass owner,
            Field field,
            @Nullable Object value) {}

    private final Supplier<ImportTrial> last;
    private final ImportTrial next;
    private final Set<ConfigurationPropertyName> moved;
    private final Map<List<?>, Optional<String>> known = new HashMap<>();

    /**
     * Compares two revisions.
     *
     * @param last runs the trial of the revision that the beans have; called only if a map's order matters
     * @param moved the properties that change places within a map
     */
    public Leftovers(Supplier<ImportTrial> last, ImportTrial next, Set<String> moved) {
        this.last = SingletonSupplier.of(last);
        this.next = next;
        this.moved = RecordingSource.canonical(moved);
    }

    /** Returns why the addition, removal or move of a property leaves a bean with other values than a restart. */
    public Optional<String> of(String property, boolean isRemoved) {
        ConfigurationPropertyName name = RecordingSource.canonical(property);
        return next.bindings()
                .flatMap(use -> partOf(name, use, next)
                        .flatMap(part -> known.computeIfAbsent(
                                List.of(use.bean(), part.name(), isRemoved), any -> reason(name, use, part, isRemoved)))
                        .stream())
                .findFirst();
    }

    private Optional<String> reason(ConfigurationPropertyName name, BindingUse use, Part part, boolean isRemoved) {
        String where = part.owner().type().getSimpleName() + "." + part.field().getName();
        if (part.value() instanceof LinkedHashMap<?, ?> wanted && keepsItsOrder(part)) {
            return partOf(name, use, last.get())
                    .filter(old -> old.value() instanceof Map<?, ?> present && !canBecome(present, wanted))
                    .map(any -> where + " has its entries in another order; give it a setter that replaces it");
        }
        boolean isOptionalObject =
                part.value() == null && use.origin().includes(part.field().getType());
        return isRemoved && isOptionalObject && next.hasKeysBelow(part.name())
                ? Optional.of(where + " may fail to become null; give its bean @RefreshScope")
                : Optional.empty();
    }

    /** A refresh reorders a map without a setter only if its old entries have changed places. */
    private boolean keepsItsOrder(Part map) {
        return map.owner().hasSetter(map.field())
                ? map.owner().isAddedToBySetter(map.field())
                : moved.stream().noneMatch(map.name()::isAncestorOf);
    }

    private static boolean canBecome(Map<?, ?> present, Map<?, ?> wanted) {
        return Stream.concat(present.keySet().stream().filter(wanted::containsKey), wanted.keySet().stream())
                .distinct()
                .toList()
                .equals(wanted.keySet().stream().toList());
    }

    private static Optional<Part> partOf(ConfigurationPropertyName name, BindingUse use, ImportTrial trial) {
        ConfigurationPropertyName prefix =
                RecordingSource.canonical(use.annotation().prefix());
        return trial.newObjectOf(use.bean())
                .filter(any -> prefix.isAncestorOf(name))
                .flatMap(root -> partOf(name, prefix.getNumberOfElements(), root.value(), use.origin()));
    }

    private static Optional<Part> partOf(ConfigurationPropertyName name, int depth, Object owner, CodeOrigin origin) {
        if (depth == name.getNumberOfElements() - 1) {
            return Optional.empty();
        }
        PropertiesClass type = new PropertiesClass(owner.getClass(), origin);
        return type.fieldOf(name.getElement(depth, ConfigurationPropertyName.Form.UNIFORM))
                .flatMap(field -> {
                    Object value = ReflectionUtils.getField(field, owner);
                    return value != null && origin.includes(value.getClass())
                            ? partOf(name, depth + 1, value, origin)
                            : Optional.of(new Part(name.chop(depth + 1), type, field, value));
                });
    }
}
