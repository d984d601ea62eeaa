package io.quorate.breaker;

/** The right to make one call as a probe. Its owner calls one of the methods, once. */
interface Probe {

    /** Reports that the probe succeeded. */
    void passed();

    /** Reports that the probe failed. */
    void failed();

    /** Returns the right without an outcome. */
    void release();
}
