package io.quorate.cli.recipes;

import io.quorate.AuditRecord;
import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.output.Times;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Prints the audit log. */
@Command(
        name = "audit",
        description = "Shows the actions of operators, the newest first.",
        footer = {"", AuditCommand.CAUTION, "Changes of members and recoveries are in the namespace /."})
public final class AuditCommand extends Subcommand implements Callable<Integer> {

    static final String CAUTION =
            "Names are stated, not proven. Each client with write access can forge or delete records.";

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "50",
            description = "Shows at most N records. The default is ${DEFAULT-VALUE}.")
    private int limit;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Since.class,
            description = "Leaves out older records. Give an age such as 2h, or a time such as 2026-12-24T18:00Z.")
    private Instant since = Instant.MIN;

    /** Reads an age or a point in time. */
    static final class Since implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            try {
                return text.contains("-")
                        ? OffsetDateTime.parse(text).toInstant()
                        : Instant.now().minus(Times.parse(text));
            } catch (DateTimeParseException e) {
                throw new TypeConversionException("write an age such as 2h, or a time such as 2026-12-24T18:00Z");
            }
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        if (limit < 1) {
            throw new IllegalArgumentException("--limit must be at least 1, but is " + limit);
        }
        try (Quorate quorate = parent.open()) {
            List<AuditRecord> records = quorate.admin().auditLog().stream()
                    .filter(record -> !record.time().isBefore(since))
                    .toList();
            parent.output().rows(records.stream().limit(limit).map(this::row).toList());
            if (records.size() > limit) {
                parent.notices().say("--limit " + records.size() + " also shows the older records");
            }
            if (!records.isEmpty() && !parent.output().isJson()) {
                parent.messages().println(CAUTION);
            }
            return 0;
        }
    }

    private Map<String, Object> row(AuditRecord record) {
        boolean json = parent.output().isJson();
        Map<String, Object> row = new LinkedHashMap<>();
        row.put(
                "time",
                json
                        ? record.time()
                        : record.time().truncatedTo(ChronoUnit.SECONDS).toString());
        row.put(json ? "statedOperator" : "stated operator", record.statedOperator());
        row.put("action", record.action());
        row.put("target", record.target());
        row.put("reason", record.reason());
        row.put("replaced", record.replaced());
        row.put(json ? "statedClient" : "stated client", record.statedClient());
        return row;
    }
}
