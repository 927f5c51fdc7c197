package io.stanchion.raftsm.ratis;

import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.ReplicaEvent;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.util.List;

/** Follows this replica's role. Calls must return at once: they come from Ratis' own threads. */
public interface RoleListener {
    /** Called on the apply thread when this node is the leader and has applied all entries of earlier terms. */
    void onLeaderReady(long term);

    /** Effects of an entry applied while this node leads {@code term}, in log order. On the apply thread. */
    void onEffects(long term, List<Effect> effects);

    /** This node does not lead any more. On any thread. */
    void onNotLeader();

    /** The leader, as far as this node knows, has changed; empty if unknown. On any thread. */
    void onLeaderChanged(String leaderNodeId);

    /**
     * Called on leaders and followers, in log order, on the apply thread. A {@link ReplicaEvent.MessagesToRepublish} precedes the other events of its
     * entry. During that call, the data of its large messages can be read, also if the entry has deleted them.
     */
    void onReplicaEvent(ReplicaEvent replicaEvent);

    /** How long the publishers of a stream should wait after a command that has stored messages to republish; usually 0. On the apply thread. */
    default int republishPauseMicros(long streamId) {
        return 0;
    }

    /**
     * An entry is about to be appended, or to be applied. On a thread of Ratis, or on the apply thread.
     *
     * @throws RuntimeException if the directory belongs to another process by now
     */
    default void beforeWrite() {}

    /** An entry is about to be applied, or is the last one in the database that was opened. On the apply thread. */
    default void onCommitted(LogPosition entry) {}

    /** The commands that apply must refuse. Asked after {@link #onCommitted}, on the apply thread. */
    default List<RefusalMark> refusalMarks() {
        return List.of();
    }

    /** This node has won an election, and has sent no request as the leader yet. On a thread of Ratis. */
    default void onElected() {}

    /** The applied index has advanced. On the apply thread, or on the thread that opens the database. */
    default void onApplied() {}

    /** The membership has changed. On the apply thread, or on a thread of Ratis. */
    void onMembersChanged();

    /**
     * The database is open, before this node applies an entry or votes.
     *
     * @param index of the last entry in it
     * @param isInstalled whether it is an unchanged checkpoint of another node
     * @throws IOException if this node must not start with it
     */
    void onOpened(long index, boolean isInstalled) throws IOException;

    /** This replica's data on disk is corrupt and must be replaced. On any thread. */
    void onCorruption(String what, Throwable cause);

    /** This replica cannot continue: the node must stop. On any thread. */
    void onFault(String what, Throwable cause);
}
