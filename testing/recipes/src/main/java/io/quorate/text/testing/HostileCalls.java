package io.quorate.text.testing;

import java.util.List;
import java.util.stream.Stream;

/** Passes hostile text to the public constructors and static methods of a module. */
public final class HostileCalls {

    private HostileCalls() {}

    /** Returns all that was logged, the messages of all exceptions, and the {@code toString()} of all results. */
    public static List<String> messages(Stream<Class<?>> types) {
        List<Class<?>> called = types.toList();
        List<HostileCaller> callers =
                List.of(new HostileCaller(HostileCaller.TEXT, null), new HostileCaller(HostileCaller.NAME, null));
        try (MessageRecorder recorder = new MessageRecorder()) {
            callers.forEach(caller -> called.forEach(caller::callFactories));
            return Stream.concat(
                            recorder.stop().stream(),
                            callers.stream().flatMap(caller -> caller.descriptions().stream()))
                    .toList();
        }
    }
}
