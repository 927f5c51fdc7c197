package io.stanchion.node.cli.command;

import static io.stanchion.node.admin.HumanFormat.count;

/** What an import moves, and the words for it. */
enum ImportKind {
    CHANNELS("channel", "durable"),
    STREAMS("stream", "consumer");

    final String container;
    final String reader;

    ImportKind(String container, String reader) {
        this.container = container;
        this.reader = reader;
    }

    /** The sums in the last line of an import or a verification. */
    String totals(long containers, long messages, long readers) {
        return count(containers, container) + ", " + count(messages, "message") + ", "
                + (this == CHANNELS
                        ? count(readers, "durable or durable queue group", "durables and durable queue groups")
                        : count(readers, reader));
    }
}
