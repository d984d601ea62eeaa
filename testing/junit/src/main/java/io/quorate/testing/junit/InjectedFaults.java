package io.quorate.testing.junit;

import io.quorate.embedded.MemberStatus;
import java.util.List;

/** The faults during a failed test. It is added to the failure, so that every report shows them. */
final class InjectedFaults extends Exception {

    private static final long serialVersionUID = 1L;

    InjectedFaults(String report) {
        super(report, null, false, false);
    }

    /** Returns the text of the report. */
    static String describe(List<String> history, List<MemberStatus> members) {
        String faults = "faults of this test, counted from its beginning:\n" + String.join("\n", history);
        return history.isEmpty() ? "members at the end of this test: " + members : faults + "\nat its end: " + members;
    }
}
