package io.stanchion.chaos.nemesis.model;

/** The guarantee to clients during a fault. At every level, no acknowledged message is lost. */
public enum Guarantee {
    /** No node crashes: as {@link #SHORT}, and requests in flight on a broken connection are answered too. */
    SILENT,
    /** A majority stays: no error that a client sees, and no pause of 10 s or more. */
    SHORT,
    /** For clients behind a link: as {@link #SHORT}, but requests that are sent during an outage may time out. Sessions survive. */
    BEHIND_LINK,
    /** There may be no majority for long: errors of the protocol are allowed. */
    LONG;

    /** Whether a majority stays available. */
    public boolean keepsMajority() {
        return this != LONG;
    }
}
