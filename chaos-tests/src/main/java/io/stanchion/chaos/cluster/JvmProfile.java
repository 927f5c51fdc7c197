package io.stanchion.chaos.cluster;

import java.util.Locale;

/** The sets of JVM options between which the launcher chooses by the number of CPUs. */
public enum JvmProfile {
    /** C1 only, and a heap that grows. */
    SMALL,
    /** C2, and a large initial heap. */
    LARGE;

    /** As in {@code STANCHION_JVM_PROFILE}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
