package io.quorate.text.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.internal.Printable;
import io.quorate.testing.RecipeContract;
import io.quorate.text.testing.HostileCaller.Limits;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Foreign text never reaches a log line or a message as it is, whichever way it takes through the recipes. */
public abstract class ForeignTextContract extends RecipeContract {

    @Test
    final void recipesEscapeForeignText() {
        // Loads all classes, so that their loggers exist when the recording begins.
        useEverything();
        try (MessageRecorder recorder = new MessageRecorder()) {
            useEverything();
            assertThat(recorder.stop())
                    .as("messages and log events")
                    .anyMatch(message -> message.startsWith("log: ") && message.contains("was refused"))
                    .anyMatch(message -> message.contains("invalid key"))
                    .allMatch(Printable::isPrintable);
        }
    }

    @Test
    final void toStringEscapesForeignText() {
        assertThat(useEverything()).anyMatch(text -> text.contains("(token ")).allMatch(Printable::isPrintable);
    }

    /** Returns the descriptions of all objects that the calls have returned. */
    private List<String> useEverything() {
        List<String> descriptions = new ArrayList<>();
        for (String text : List.of(HostileCaller.TEXT, HostileCaller.NAME)) {
            Quorate client = open("client");
            refuseConfiguration(client, text);
            HostileCaller caller = new HostileCaller(text, client);
            caller.callAll(await(client.lock("held-" + HostileCaller.NAME).acquireAsync()));
            caller.callAll(client);
            Stream.of(Quorate.class.getMethods())
                    .map(Method::getReturnType)
                    .filter(type -> type.isInterface() && type.getName().startsWith("io.quorate."))
                    .distinct()
                    .sorted(Comparator.comparing(Class::getName))
                    .forEach(caller::callStatics);
            await(client.closeAsync());
            descriptions.addAll(caller.descriptions());
        }
        return descriptions;
    }

    private void refuseConfiguration(Quorate client, String text) {
        String name = "settings-of-" + HostileCaller.NAME;
        ConfigWatcher<Limits> watcher = ConfigWatcher.builder(name, Limits.class)
                .validator(limits -> List.of(text))
                .start(client);
        ConfigPublisher publisher = client.configPublisher(name);
        for (String limit : List.of(text, "7")) {
            ConfigUpdate update = ConfigUpdate.create().set("limit", limit);
            assertThat(await(publisher.checkAsync(update)).reasons()).allMatch(Printable::isPrintable);
            long revision = await(publisher.publishAsync(update.force())).revision();
            eventually(
                    () -> watcher.rejection()
                                    .map(ConfigWatcher.Rejection::revision)
                                    .orElse(0L)
                            == revision,
                    "the configuration is refused");
            assertThat(watcher.rejection().orElseThrow().reasons()).allMatch(Printable::isPrintable);
        }
    }
}
