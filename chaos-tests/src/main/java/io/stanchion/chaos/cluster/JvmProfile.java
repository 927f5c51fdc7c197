package io.stanchion.chaos.cluster;

import java.util.Locale;

/** The sets of JVM options between which the launcher chooses by the number of CPUs. */
public enum JvmProfile {
    /** Parallel collector and C1. */
    SMALL,
    /** G1 and C2. */
    LARGE;

    /** As in {@code STANCHION_JVM_PROFILE}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
