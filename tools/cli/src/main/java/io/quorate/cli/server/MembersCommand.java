package io.quorate.cli.server;

import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.spi.BackendView;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the servers or members of the backend. */
@Command(
        name = "members",
        description =
                "Shows the servers of the backend, which one leads, and how many transactions the others are behind it. The exit status is 1 if no write"
                        + " would succeed. Without a URI it uses the settings of a member.")
public final class MembersCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    private MemberConfig config = new MemberConfig();

    @Override
    public Integer call() throws IOException, InterruptedException {
        BackendView view = describe();
        Map<String, Object> item = new LinkedHashMap<>();
        view.cluster().ifPresent(name -> item.put("cluster", name));
        item.put("available", view.available());
        view.failuresTolerated().ifPresent(count -> item.put("failuresTolerated", count));
        item.put("members", view.members().stream().map(MembersCommand::row).toList());
        parent.output().item(item);
        return view.available() ? 0 : 1;
    }

    /** Opens no session, because the answer matters most while there is no quorum. */
    private BackendView describe() throws IOException, InterruptedException {
        if (config.hasFile() || (!parent.hasUri() && config.isGiven(parent.environment()))) {
            return config.connect(parent).describe();
        }
        try (Quorate quorate = parent.openLazily()) {
            return quorate.admin().describe();
        }
    }

    private static Map<String, Object> row(BackendView.Member member) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("member", member.name());
        row.put("address", member.address().orElse(""));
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
