package io.stanchion.node.cli.importer;

import static io.stanchion.node.admin.HumanFormat.count;

import java.util.ArrayList;
import java.util.List;

/** The import result of one channel. The numbers are those that the cluster has confirmed; in a check, those that it would get. */
public final class ChannelImportResult {
    private static final int NOTES_MAX = 20;

    public final String channel;
    public long lost;

    /** The number of durables that the cluster has. */
    public long durables;

    /** Whether the channel was left out, with the operator's consent. */
    public boolean isDropped;

    /** The first message that the cluster has. */
    long keptFirst = 1;

    /** The first message that it should have. */
    long expectedFirst = 1;

    /** The last sequence that the cluster has of this channel, and the timestamp of that message. */
    public long restoredUntil;

    public long restoredNanos;

    /** Empty if everything that could be imported was imported. */
    public String failure = "";

    private final List<String> notes = new ArrayList<>();
    private long moreNotes;

    public ChannelImportResult(String channel) {
        this.channel = channel;
    }

    public void note(String sentence) {
        if (notes.size() < NOTES_MAX) {
            notes.add(sentence);
        } else {
            moreNotes++;
        }
    }

    public String channel() {
        return channel;
    }

    /** Sequence of the first imported message that the cluster has. */
    public long first() {
        return keptFirst;
    }

    public long last() {
        return restoredUntil;
    }

    public long messages() {
        return Math.max(0, restoredUntil - keptFirst + 1);
    }

    public boolean isMoved() {
        return failure.isEmpty() && !isDropped;
    }

    public long durables() {
        return durables;
    }

    public String failure() {
        return failure;
    }

    /** Sentences that describe the differences from the old store. */
    public List<String> notes() {
        List<String> all = new ArrayList<>();
        if (!failure.isEmpty()) {
            all.add(failure);
        }
        if (lost > 0) {
            all.add(count(lost, "message was", "messages were") + " missing or corrupt in the old store; "
                    + (lost == 1 ? "it is" : "they are") + " empty now");
        }
        all.addAll(notes);
        if (moreNotes > 0) {
            all.add("and " + moreNotes + " more like these");
        }
        return all;
    }
}
