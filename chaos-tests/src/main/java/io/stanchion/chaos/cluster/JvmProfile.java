package io.stanchion.chaos.cluster;

import java.util.Locale;
import java.util.Map;

/** The launcher's sets of JVM options. */
public enum JvmProfile {
    /** C1 only, for short-lived nodes. */
    QUICK,
    /** The default with fewer than four CPUs: C2 with less inlining, and a heap that grows. */
    SMALL,
    /** C2, and a large initial heap. */
    LARGE;

    /** The variable that makes the launcher choose this profile. */
    public Map<String, String> environment() {
        return Map.of("STANCHION_JVM_PROFILE", label());
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
