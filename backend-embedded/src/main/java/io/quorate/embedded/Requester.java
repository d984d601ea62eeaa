package io.quorate.embedded;

import java.util.List;
import java.util.Set;

/** Describes, for the log, the code in this process that asks for a change of the members. */
final class Requester {

    private static final Set<String> OWN =
            Set.of(Requester.class.getName(), EnsembleMember.class.getName(), EmbeddedEnsemble.class.getName());

    private Requester() {}

    /**
     * Returns the calling method and its thread. The name of a thread that serves remote JMX contains the client's
     * address.
     */
    static String ofThisThread() {
        List<StackTraceElement> callers = List.of(Thread.currentThread().getStackTrace());
        boolean overJmx =
                callers.stream().anyMatch(frame -> frame.getClassName().startsWith("com.sun.jmx."));
        String method = callers.stream()
                .filter(frame -> !OWN.contains(frame.getClassName()))
                .filter(frame -> !frame.getClassName().startsWith("java."))
                .findFirst()
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .orElse("the application");
        return method + (overJmx ? " over JMX" : "") + " on the thread \""
                + Thread.currentThread().getName() + "\"";
    }
}
