package io.stanchion.node.cli.command;

import static io.stanchion.node.admin.HumanFormat.count;

/** The sums in the last line of an import or a verification. */
record ImportTotals(long channels, long messages, long durables) {
    @Override
    public String toString() {
        return count(channels, "channel", "channels") + ", " + count(messages, "message", "messages") + ", "
                + count(durables, "durable or durable queue group", "durables and durable queue groups");
    }
}
