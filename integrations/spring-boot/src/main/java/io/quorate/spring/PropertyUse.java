package io.quorate.spring;

import java.util.List;
import java.util.function.Consumer;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;

/** A place where the application uses properties, and that can try other values without changing a bean. */
interface PropertyUse {

    /**
     * Reads the properties as Spring would.
     *
     * @param onSecret runs if one of them becomes a {@link io.quorate.config.Secret}. It receives the name, or the
     *     empty name for all that were read
     * @return everything that is wrong, without values
     */
    List<String> tryWith(ConfigurableEnvironment environment, Consumer<ConfigurationPropertyName> onSecret);

    /** Returns whether a problem here certainly ends the start. A lazy bean may never be created. */
    boolean isNeededAtStart();
}
