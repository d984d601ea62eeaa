package io.quorate.embedded.internal.log.disk;

/** A power failure. After it, the simulated disk throws this from every call. */
public final class PowerCut extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PowerCut(String effect) {
        super("power cut before: " + effect);
    }
}
