package io.quorate.config;

import io.quorate.Incubating;
import io.quorate.QuorateListener;
import io.quorate.internal.Printable;

/** An event of a watcher of a configuration. A {@link QuorateListener} receives it. Later releases may add events. */
@Incubating
public sealed interface ConfigEvent extends QuorateListener.Event {

    /** Returns the {@linkplain QuorateListener.Event#familyOf family} of the name. */
    String family();

    /**
     * A configuration became current.
     *
     * @param revision its revision
     * @param origin where the watcher read it
     */
    record Adopted(String family, long revision, ConfigSnapshot.Origin origin) implements ConfigEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A configuration was refused, and the last good one stays current.
     *
     * @param revision the refused revision
     * @param kept the revision that stays current; -1 if there is none
     * @param reason everything that is wrong with it. It may repeat a value, but never a secret
     */
    record Rejected(String family, long revision, long kept, String reason) implements ConfigEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A watcher has begun or ceased to refuse the newest configuration.
     *
     * @param refusing false once the newest configuration is valid, or the watcher is closed
     */
    record RefusalChanged(String family, boolean refusing) implements ConfigEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }
}
