package io.quorate.testing.junit;

/** The disk faults of one member. Any thread may set them; the member's thread reads them. */
final class DiskFaults {

    private volatile boolean failsForce;
    private volatile boolean full;

    void setFailsForce(boolean fails) {
        failsForce = fails;
    }

    boolean failsForce() {
        return failsForce;
    }

    void setFull(boolean isFull) {
        full = isFull;
    }

    boolean isFull() {
        return full;
    }
}
