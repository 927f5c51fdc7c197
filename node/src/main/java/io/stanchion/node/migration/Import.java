package io.stanchion.node.migration;

import io.stanchion.proto.FullName;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.RestoreDurableProto;
import io.stanchion.proto.command.RestoreReply;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves the channels of an old store into a cluster, one after the other: first the messages, then the durables. It can be interrupted and
 * repeated at any time, because the log knows how far each channel has come. Without a cluster it only reads.
 */
public final class Import {
    private static final String SKIP_DAMAGED =
            "; restore the file from a copy, or say --skip-damaged: then empty messages"
                    + " take the place of those that cannot be read, and durables may get messages again";

    private static final String DELETE_HERE = "delete it with \"stanchion delete-channel\", and import again";

    private final OldStore store;
    private final ReadOptions options;
    private final String account;
    private final @Nullable Shipment shipment;
    private final Progress progress;
    private long bytesRead;

    /** Hears how far the import is. */
    public interface Progress {
        /** @param bytes of messages that were read so far, over all channels */
        void at(String channel, long messages, long bytes);
    }

    private Import(
            OldStore store, ReadOptions options, String account, @Nullable Shipment shipment, Progress progress) {
        this.store = store;
        this.options = options;
        this.account = account;
        this.shipment = shipment;
        this.progress = progress;
    }

    /**
     * Blocks until everything is moved.
     *
     * @param account that gets the channels and durables; empty for the home account
     * @throws IOException if the cluster does not answer, or the directory cannot be read
     */
    public static List<ChannelReport> move(
            OldStore store, ReadOptions options, String account, ClusterLog log, Progress progress)
            throws IOException, InterruptedException {
        try (Shipment shipment = new Shipment(log)) {
            return new Import(store, options, account, shipment, progress).run();
        }
    }

    /** Reads everything, and moves nothing. */
    public static List<ChannelReport> check(OldStore store, ReadOptions options, Progress progress)
            throws IOException, InterruptedException {
        return new Import(store, options, FullName.HOME, null, progress).run();
    }

    private List<ChannelReport> run() throws IOException, InterruptedException {
        List<ChannelReport> reports = new ArrayList<>();
        for (String channel : store.channels()) {
            ChannelReport report = new ChannelReport(channel);
            reports.add(report);
            ship(
                    new MessageBatch(fullName(channel), 0),
                    report); // creates the channel, and asks how far an earlier import came
        }
        flush();
        for (ChannelReport report : reports) {
            if (report.failure.isEmpty()) {
                move(report);
            }
        }
        flush();
        return reports;
    }

    private void flush() throws IOException, InterruptedException {
        if (shipment != null) {
            shipment.flush();
        }
    }

    private void move(ChannelReport report) throws IOException, InterruptedException {
        try (ChannelMessages messages = store.messages(report.channel, options, report::note)) {
            moveMessages(messages, report);
            report.lost = messages.lost();
            bytesRead += messages.bytesRead();
            moveDurables(report);
        } catch (DamagedFileException e) {
            report.failure = e.getMessage() + SKIP_DAMAGED;
        } catch (NoSuchFileException e) {
            report.failure = "the old server has just deleted " + e.getMessage() + "; import again";
        }
    }

    private void moveMessages(ChannelMessages messages, ChannelReport report) throws IOException, InterruptedException {
        long known = report.restoredUntil;
        long followsNanos = report.restoredNanos;
        MessageBatch batch = new MessageBatch(fullName(report.channel), followsNanos);
        for (StoredMessage next = messages.next(); next != null && report.failure.isEmpty(); next = messages.next()) {
            report.count(next);
            if (next.sequence() <= known) {
                if (next.sequence() == known && next.timestampNanos() != followsNanos) {
                    report.failure = "this channel holds messages of another old store; " + DELETE_HERE;
                }
                continue;
            }
            if (!batch.hasRoomFor(next)) {
                ship(batch, report);
                progress.at(report.channel, report.messages, bytesRead + messages.bytesRead());
                batch = new MessageBatch(fullName(report.channel), batch.lastNanos());
            }
            batch.add(next);
        }
        if (!batch.isEmpty() && report.failure.isEmpty()) {
            ship(batch, report);
        }
        if (report.failure.isEmpty() && report.messages > 0 && report.last < known) {
            report.failure = "an earlier import came to message " + known + ", and this store ends at message "
                    + report.last + "; if this is the store that you want to have here, " + DELETE_HERE;
        }
    }

    private void ship(MessageBatch batch, ChannelReport report) throws IOException, InterruptedException {
        if (shipment != null) {
            shipment.add(batch.toCommand(), 1 + batch.messages(), reply -> onMessages(reply, report));
        }
    }

    private static void onMessages(ReplyProto reply, ChannelReport report) {
        if (!report.failure.isEmpty()) {
            return; // the first reason counts
        }
        if (reply.hasRefusal()) {
            report.failure = refusal(reply);
            return;
        }
        RestoreReply restored = reply.getRestore();
        report.restoredUntil = restored.getRestoredUntil();
        report.restoredNanos = restored.getRestoredNanos();
        report.keptFirst = restored.getFirstSequence();
        report.failure = switch (restored.getOutcome()) {
            case DONE -> "";
            case OTHER_MESSAGES ->
                report.restoredUntil == 0
                        ? "this channel has messages already that were published here; " + DELETE_HERE
                        : "clients have published here behind message " + report.restoredUntil
                                + ", which is as far as an earlier import came";
            default ->
                "this channel was restored until message " + report.restoredUntil
                        + ", and the old store has no message that follows; " + DELETE_HERE;
        };
    }

    private static String refusal(ReplyProto reply) {
        return "refused: " + StanErrors.of(reply.getRefusal()) + "; raise this limit of the cluster, and import again";
    }

    private void moveDurables(ChannelReport report) throws IOException, InterruptedException {
        for (StoredDurable durable : store.durables(report.channel, report.last, options, report::note)) {
            report.durables++;
            if (shipment != null && report.failure.isEmpty()) {
                shipment.add(command(report.channel, durable), 1, reply -> onDurable(reply, durable, report));
            }
        }
    }

    private static void onDurable(ReplyProto reply, StoredDurable durable, ChannelReport report) {
        if (reply.hasRefusal() && report.failure.isEmpty()) {
            report.failure = refusal(reply);
        } else if (reply.getRestore().getOutcome() == RestoreReply.Outcome.IN_USE) {
            report.note(durable.name() + " has been used here already, and was left as it is");
        }
    }

    private String fullName(String name) {
        return new FullName(account, name).toString();
    }

    private CommandProto command(String channel, StoredDurable durable) {
        return CommandProto.newBuilder()
                .setRestoreDurable(RestoreDurableProto.newBuilder()
                        .setChannel(fullName(channel))
                        .setClientId(durable.clientId().isEmpty() ? "" : fullName(durable.clientId()))
                        .setDurableName(durable.durableName())
                        .setQueueGroup(durable.queueGroup())
                        .setLastSent(durable.lastSent())
                        .addAllPending(durable.pending().toPairs())
                        .setMaxInFlight(durable.maxInFlight())
                        .setAckWaitSecs(durable.ackWaitSecs()))
                .build();
    }
}
