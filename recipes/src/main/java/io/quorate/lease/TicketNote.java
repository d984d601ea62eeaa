package io.quorate.lease;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.ForAuthors;
import io.quorate.recipe.Fields;
import io.quorate.recipe.RecipeContext;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The value of a ticket (a holder's or waiter's entry in a queue): the name of its owner, and further fields that its
 * recipe defines. Immutable.
 *
 * <p>A note without further fields is stored as the bare name, which any tool can show. Other notes are stored as
 * {@link Fields}. Reading never fails. A value of another form has no fields, so it can only make a waiter wait longer.
 */
@ForAuthors
public final class TicketNote {

    /** The field that {@link Contender#address()} shows. */
    public static final String ADDRESS = "address";

    private static final String HEADING = "quorate ticket 1";
    private static final String OWNER = "owner";

    /**
     * Present if the ticket admits other holders although its label is exclusive, as after a write lock's downgrade.
     */
    private static final String SHARED = "shared";

    private final String owner;
    private final Map<String, String> fields;

    private TicketNote(String owner, Map<String, String> fields) {
        this.owner = owner;
        this.fields = fields;
    }

    /** Returns a note without further fields. Pass the owner name of {@link RecipeContext#sessionOptions()}. */
    public static TicketNote ownedBy(String owner) {
        return new TicketNote(requireNonNull(owner, "owner"), Map.of());
    }

    /** Reads the value of a ticket. If it is not a note, the text before its first control character is the owner. */
    public static TicketNote of(@Nullable Bytes value) {
        if (value == null) {
            return ownedBy("(unknown)");
        }
        String text = value.utf8();
        int end = 0;
        while (end < text.length() && !Character.isISOControl(text.charAt(end))) {
            end++;
        }
        Optional<Fields> stored = end == text.length() ? Optional.empty() : Fields.parse(HEADING, value);
        if (stored.isEmpty()) {
            return ownedBy(text.substring(0, end));
        }
        Map<String, String> fields = new TreeMap<>(stored.get().toMap());
        fields.remove(OWNER);
        return new TicketNote(stored.get().get(OWNER), fields);
    }

    /** Returns the name of the ticket's owner. It is foreign text: escape it before you log it. */
    public String owner() {
        return owner;
    }

    /** Returns a field; empty if the note lacks it. */
    public Optional<String> field(String name) {
        return Optional.ofNullable(fields.get(name));
    }

    /**
     * Returns this note with a further field, or with another value for it.
     *
     * @param name lower-case letters from a to z; neither {@code owner} nor {@code shared}
     * @throws IllegalArgumentException if the name has another form
     */
    public TicketNote with(String name, String value) {
        boolean letters = !name.isEmpty() && name.chars().allMatch(c -> c >= 'a' && c <= 'z');
        if (!letters || name.equals(OWNER) || name.equals(SHARED)) {
            throw new IllegalArgumentException(printable(
                    "the name of a field consists of a-z and is neither 'owner' nor 'shared', but is '" + name + "'"));
        }
        return put(name, requireNonNull(value, "value"));
    }

    /** Returns the value to store in the ticket. */
    public Bytes toBytes() {
        if (fields.isEmpty()) {
            return Bytes.utf8(owner);
        }
        Fields stored = new Fields().put(OWNER, owner);
        fields.forEach(stored::put);
        return stored.format(HEADING);
    }

    TicketNote withOwner(String other) {
        return new TicketNote(other, fields);
    }

    TicketNote shared() {
        return put(SHARED, "true");
    }

    boolean isShared() {
        return "true".equals(fields.get(SHARED));
    }

    private TicketNote put(String name, String value) {
        Map<String, String> more = new TreeMap<>(fields);
        more.put(name, value);
        return new TicketNote(owner, more);
    }
}
