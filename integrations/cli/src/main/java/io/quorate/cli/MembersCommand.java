package io.quorate.cli;

import io.quorate.Quorate;
import io.quorate.spi.BackendView;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Shows the servers or members of the backend. */
@Command(
        name = "members",
        description =
                "Shows the servers of the backend, which one leads, and how many transactions the others are behind it. The exit status is 1 if no write"
                        + " would succeed.")
final class MembersCommand implements Callable<Integer> {

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private QuorateCommand parent;

    @Override
    public Integer call() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            BackendView view = quorate.admin().describe().join();
            List<Map<String, Object>> rows =
                    view.members().stream().map(MembersCommand::row).toList();
            parent.output().rows(rows);
            return view.available() ? 0 : 1;
        }
    }

    private static Map<String, Object> row(BackendView.Member member) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("member", member.name());
        row.put("role", member.role().name().toLowerCase(Locale.ROOT));
        row.put("behind", member.behind().isPresent() ? member.behind().getAsLong() : "?");
        row.put("latency", member.latency().map(MembersCommand::millis).orElse("?"));
        row.put(
                "connections",
                member.connections().isPresent() ? member.connections().getAsInt() : "?");
        row.put("alert", member.alert().orElse(""));
        return row;
    }

    /** Keeps two significant digits of a short time, because most requests take less than a millisecond. */
    static String millis(Duration time) {
        BigDecimal millis = BigDecimal.valueOf(time.toNanos(), 6).round(new MathContext(2));
        return (time.toMillis() < 10 ? millis.stripTrailingZeros().toPlainString() : time.toMillis()) + " ms";
    }
}
