package io.stanchion.node.config;

import io.stanchion.gateway.wire.ApiLevel;

/** The name under which this executable was started. The name selects the defaults, the exit statuses and the name in the log. */
public enum ProgramName {
    /** Keeps messages on disk if the configuration names no store. */
    STANCHION("stanchion", "Stanchion"),
    /** Behaves as the program of that name does: keeps messages in memory if the configuration names no store. */
    NATS_STREAMING_SERVER("nats-streaming-server", "nats-streaming-server");

    public static final String VERSION = "0.1.0";

    private final String executable;
    private final String title;

    ProgramName(String executable, String title) {
        this.executable = executable;
        this.title = title;
    }

    /** The display name, also used in the log. */
    public String title() {
        return title;
    }

    /** The output of {@code -v}. Tools for nats-streaming-server parse its line. */
    public String versions() {
        return title + " version " + VERSION
                + (this == NATS_STREAMING_SERVER
                        ? ", nats-server: v" + ApiLevel.NATS_VERSION
                        : ", compatible with nats-streaming-server 0.25 and nats-server " + ApiLevel.NATS_VERSION);
    }

    public String executable() {
        return executable;
    }

    /** The server name in the names of files that other programs look for. nats-streaming-server uses its own name there. */
    public String serverName() {
        return this == NATS_STREAMING_SERVER ? executable : "nats-server";
    }

    /** Selects the program by the file name of the executable. */
    public static ProgramName of(String name) {
        return name.equals(NATS_STREAMING_SERVER.executable) ? NATS_STREAMING_SERVER : STANCHION;
    }
}
