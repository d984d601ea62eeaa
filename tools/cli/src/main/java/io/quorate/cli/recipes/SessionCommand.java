package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.cli.connect.Subcommand;
import io.quorate.spi.OpenSession;
import io.quorate.spi.kit.Blocking;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the sessions of clients, and ends one. */
@Command(name = "session", description = "Shows the sessions of clients, and ends one.")
public final class SessionCommand extends Subcommand.Group {

    @Command(
            description =
                    "Lists the sessions, and how many entries each owns in this namespace. With zookeeper://, it lists only those that own one.")
    int list() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            parent.output()
                    .rows(others(quorate).stream().map(SessionCommand::row).toList());
            return 0;
        }
    }

    @Command(
            description = "Ends a session, whose client loses all that it holds. With zookeeper://, use evict instead.")
    int end(@Parameters(paramLabel = "SESSION", description = "As quorate session list shows it.") String id)
            throws InterruptedException {
        try (Quorate quorate = parent.openForChange()) {
            // A session without entries here may hold the locks of another application.
            OpenSession session = others(quorate).stream()
                    .filter(each ->
                            idOf(each).equals(id) || each.id().toString().equals(id))
                    .filter(each -> !each.entries().isEmpty())
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "no session " + id + " owns an entry in this namespace; see quorate session list"));
            parent.notices().changing("session", "list");
            quorate.admin().endSession(session.id());
            parent.output().line("ended the session of " + session.owner().orElse("an unknown client"), row(session));
            parent.notices()
                    .changed("it owned " + session.entries().size() + " entries, such as "
                            + session.entries().get(0));
            return 0;
        }
    }

    private static List<OpenSession> others(Quorate quorate) throws InterruptedException {
        List<OpenSession> all = quorate.admin().sessions();
        SessionId own = Blocking.join(quorate.context().session()).id();
        return all.stream().filter(session -> !session.id().equals(own)).toList();
    }

    private static String idOf(OpenSession session) {
        return Long.toHexString(session.id().value());
    }

    private static Map<String, Object> row(OpenSession session) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("session", idOf(session));
        row.put("client", session.owner().orElse("?"));
        row.put("timeout", session.timeout().<Object>map(time -> time).orElse("?"));
        row.put("entries", session.entries().size());
        return row;
    }
}
