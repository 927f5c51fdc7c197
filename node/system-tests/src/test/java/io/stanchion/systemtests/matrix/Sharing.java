package io.stanchion.systemtests.matrix;

/** The part of a path that the settings of accounts define. It is on the main server, and with gateways or routes on both sides. */
enum Sharing {
    SAME_ACCOUNT,
    STREAM_IMPORT,
    PREFIXED_IMPORT,
    SERVICE_IMPORT,
    MAPPING;

    static final String PREFIX = "moved";

    boolean isStreamImport() {
        return this == STREAM_IMPORT || this == PREFIXED_IMPORT;
    }

    boolean crossesAccounts() {
        return isStreamImport() || this == SERVICE_IMPORT;
    }
}
