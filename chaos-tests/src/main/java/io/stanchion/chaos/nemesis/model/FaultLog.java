package io.stanchion.chaos.nemesis.model;

/** Records the actions of a nemesis. The implementation adds the time. */
@FunctionalInterface
public interface FaultLog {
    /** The prefix of the note with which a round turns to its next fault. */
    String NEXT = "next fault: ";

    /** The note in the history when a fault is healed. */
    String HEALED = "all nodes are ready";

    /** The prefix of a note that begins an outage for the clients behind a link. */
    String OUTAGE = "outage: ";

    /** The note that ends an outage for the clients behind a link. */
    String LINKS_SERVED = "the links are served again";

    void record(String what);
}
