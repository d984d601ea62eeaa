package io.quorate.support;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Counts allocated bytes, for tests of how a cost grows. Unlike a time, the count does not depend on the load. */
public final class Allocations {

    private Allocations() {}

    /** Returns how many bytes the calling thread has allocated since its start. */
    public static long ofThisThread() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }
}
