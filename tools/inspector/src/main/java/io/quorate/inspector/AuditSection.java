package io.quorate.inspector;

import io.quorate.AuditRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists the records of the audit log, the newest first. The name of a row is its time. */
final class AuditSection extends Section<AuditRecord> {

    private final CachedQuery<List<AuditRecord>> records;

    AuditSection(CachedQuery<List<AuditRecord>> records) {
        this.records = records;
    }

    @Override
    void await() throws InterruptedException {
        records.await();
    }

    @Override
    Map<String, AuditRecord> all() {
        Map<String, AuditRecord> all = new LinkedHashMap<>();
        for (AuditRecord record : records.known().orElse(List.of())) {
            String name = record.time().toString();
            for (int same = 2; all.containsKey(name); same++) {
                name = record.time() + " (" + same + ")";
            }
            all.put(name, record);
        }
        return all;
    }

    @Override
    boolean matches(String name, AuditRecord record, String search) {
        return super.matches(name + " " + String.join(" ", texts(record).values()), record, search);
    }

    @Override
    void row(AuditRecord record, Map<String, Object> row) {
        row.put("at", record.time().toEpochMilli());
        row.putAll(texts(record));
    }

    private static Map<String, String> texts(AuditRecord record) {
        return Map.of(
                "statedOperator", record.statedOperator(),
                "statedClient", record.statedClient(),
                "action", record.action(),
                "target", record.target(),
                "replaced", record.replaced(),
                "reason", record.reason());
    }
}
