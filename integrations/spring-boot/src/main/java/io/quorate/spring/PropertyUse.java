package io.quorate.spring;

import java.util.List;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;

/** A place where the application uses properties, and that can try other values without changing a bean. */
interface PropertyUse {

    /** Observes one try. */
    interface Observer {

        /** Notes that a property becomes a {@link io.quorate.config.Secret}; the empty name stands for all. */
        void onSecret(ConfigurationPropertyName name);

        /** Returns whether this try has read a value of the candidate. */
        boolean hasReadCandidate();
    }

    /**
     * Reads the properties as Spring would.
     *
     * @return everything that is wrong, without values
     */
    List<String> tryWith(ConfigurableEnvironment environment, Observer observer);

    /** Returns whether a problem here certainly ends the start. A lazy bean may never be created. */
    boolean isNeededAtStart();
}
