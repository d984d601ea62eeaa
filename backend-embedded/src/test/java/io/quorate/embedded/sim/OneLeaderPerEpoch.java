package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One run of one member proposes all records of an epoch. */
final class OneLeaderPerEpoch extends Property {

    private final Map<Long, Long> leaders = new HashMap<>();

    @Override
    void onProposed(ObservedMember leader, List<LogRecord> records) {
        long identity = leader.incarnation() * 1000 + leader.id();
        Long first = leaders.putIfAbsent(records.get(records.size() - 1).epoch(), identity);
        require(
                first == null || first == identity,
                () -> "epoch " + records.get(records.size() - 1).epoch() + " has two leaders, member "
                        + (first == null ? 0 : first % 1000) + " and member " + leader.id());
    }
}
