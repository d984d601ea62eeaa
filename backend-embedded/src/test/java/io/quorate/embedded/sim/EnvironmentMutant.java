package io.quorate.embedded.sim;

import io.quorate.embedded.internal.member.RuntimeFlaw;

/**
 * A mutant in the environment of the engine, at most one.
 *
 * @param disk a mistake of the storage below the protocol core
 * @param runtime a mistake around the runtime of the members
 */
record EnvironmentMutant(DiskFlaw disk, RuntimeFlaw runtime) {

    static final EnvironmentMutant NOTHING = new EnvironmentMutant(DiskFlaw.NONE, RuntimeFlaw.NONE);

    /** Returns the mistake with a name such as {@code disk.FAILURE_IGNORED}, which the README of the scripts uses. */
    static EnvironmentMutant of(String name) {
        String mistake = name.substring(name.indexOf('.') + 1);
        return switch (name.substring(0, name.indexOf('.'))) {
            case "disk" -> new EnvironmentMutant(DiskFlaw.valueOf(mistake), RuntimeFlaw.NONE);
            case "engine" -> new EnvironmentMutant(DiskFlaw.NONE, RuntimeFlaw.valueOf(mistake));
            default -> throw new IllegalArgumentException("no such mistake: " + name);
        };
    }
}
