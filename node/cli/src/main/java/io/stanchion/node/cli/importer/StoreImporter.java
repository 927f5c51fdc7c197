package io.stanchion.node.cli.importer;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.node.oldstore.MessageBatch;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.ImportReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves the channels of an old store into a cluster, one after the other: first the messages, then the durables. It can be interrupted and
 * repeated at any time, because the log knows how far each channel has come. Without a cluster it only reads.
 */
public final class StoreImporter {
    private static final String SKIP_CORRUPT = "; restore it from a copy, or use --skip-corrupt: then empty messages"
            + " take the place of those that cannot be read, and durables may get messages again";

    private static final String DELETE_HERE = "delete it with \"stanchion delete-channel\", and import again";

    private final OldStore store;
    private final ReadOptions options;
    private final String account;
    private final @Nullable ImportBatcher importBatcher;
    private final @Nullable TargetLimits limits;
    private final Progress progress;
    private long bytesRead;

    /** Receives the progress of the import. */
    public interface Progress {
        /** @param bytes of messages that were read so far, over all channels */
        void at(String channel, long messages, long bytes);
    }

    private StoreImporter(
            OldStore store,
            ReadOptions options,
            String account,
            @Nullable ImportBatcher importBatcher,
            @Nullable TargetLimits limits,
            Progress progress) {
        this.limits = limits;
        this.store = store;
        this.options = options;
        this.account = account;
        this.importBatcher = importBatcher;
        this.progress = progress;
    }

    /**
     * Blocks until everything is moved.
     *
     * @param account that gets the channels and durables; empty for the home account
     * @throws IOException if the cluster does not answer, or the directory cannot be read
     */
    public static List<ChannelImportResult> move(
            OldStore store,
            ReadOptions options,
            String account,
            TargetLogAppender log,
            TargetLimits limits,
            Progress progress)
            throws IOException, InterruptedException {
        try (ImportBatcher importBatcher = new ImportBatcher(log)) {
            return new StoreImporter(store, options, account, importBatcher, limits, progress).run();
        }
    }

    /** Reads everything, and moves nothing. */
    public static List<ChannelImportResult> check(OldStore store, ReadOptions options, Progress progress)
            throws IOException, InterruptedException {
        return new StoreImporter(store, options, QualifiedName.HOME, null, null, progress).run();
    }

    private List<ChannelImportResult> run() throws IOException, InterruptedException {
        List<ChannelImportResult> reports = new ArrayList<>();
        for (String channel : store.channels()) {
            ChannelImportResult report = new ChannelImportResult(channel);
            reports.add(report);
            ship(
                    new MessageBatch(fullName(channel), 0),
                    report); // creates the channel, and asks how far an earlier import came
        }
        flush();
        for (ChannelImportResult report : reports) {
            if (report.isMoved()) {
                move(report);
            }
        }
        flush();
        reports.forEach(this::reportDropped);
        return reports;
    }

    private void flush() throws IOException, InterruptedException {
        if (importBatcher != null) {
            importBatcher.flush();
        }
    }

    private void move(ChannelImportResult report) throws IOException, InterruptedException {
        try (OldChannelMessages messages = store.messages(report.channel, options, report::note)) {
            OldStore.Contents contents = store.contents(report.channel, options);
            OldMessageRange kept = contents.kept();
            long deleted = contents.onDisk().messages() - kept.messages();
            if (deleted > 0) {
                report.note(
                        "left out " + count(deleted, "message") + " that the limits of the old server have deleted");
            }
            bytesRead += contents.onDisk().fileBytes() - kept.fileBytes();
            report.expectedFirst = Math.max(kept.first(), report.keptFirst);
            moveMessages(messages, kept, report);
            report.lost = messages.lost();
            bytesRead += messages.bytesRead();
            if (importBatcher == null) {
                report.keptFirst = kept.first();
                report.restoredUntil = kept.last();
            }
            moveDurables(kept.last(), report);
        } catch (CorruptFileException e) {
            report.failure = e.getMessage() + SKIP_CORRUPT;
        } catch (NoSuchFileException e) {
            report.failure = "the old server has just deleted " + e.getMessage() + "; import again";
        }
    }

    private void moveMessages(OldChannelMessages messages, OldMessageRange messageRange, ChannelImportResult report)
            throws IOException, InterruptedException {
        long known = report.restoredUntil;
        long followsNanos = report.restoredNanos;
        MessageBatch batch = new MessageBatch(fullName(report.channel), followsNanos);
        for (StoredMessage next = messages.next(); next != null && report.failure.isEmpty(); next = messages.next()) {
            if (next.sequence() <= known) {
                if (next.sequence() == known && followsNanos != 0 && next.timestampNanos() != followsNanos) {
                    report.failure = "this channel holds messages of another old store; " + DELETE_HERE;
                }
                continue;
            }
            if (!batch.hasCapacityFor(next)) {
                ship(batch, report);
                progress.at(report.channel, next.sequence() - messageRange.first(), bytesRead + messages.bytesRead());
                batch = new MessageBatch(fullName(report.channel), batch.lastNanos());
            }
            batch.add(next);
        }
        if (!batch.isEmpty() && report.failure.isEmpty()) {
            ship(batch, report);
        } else if (messageRange.messages() == 0 && messageRange.last() > known) {
            ship(MessageBatch.continuingAt(fullName(report.channel), messageRange.first()), report);
        }
        if (report.failure.isEmpty() && messageRange.last() < known) {
            report.failure = "an earlier import came to message " + known + ", and this store ends at message "
                    + messageRange.last() + "; if this is the store that you want to have here, " + DELETE_HERE;
        }
    }

    private void ship(MessageBatch batch, ChannelImportResult report) throws IOException, InterruptedException {
        if (importBatcher != null) {
            importBatcher.add(batch.toCommand(), 1 + batch.messages(), reply -> onMessages(reply, report));
        }
    }

    /** The limits were checked before the import, but an operator can change them at any time. */
    private void reportDropped(ChannelImportResult report) {
        if (limits == null || !report.isMoved() || report.keptFirst <= report.expectedFirst) {
            return;
        }
        String loss = "the limits of this cluster have deleted messages " + report.expectedFirst + " to "
                + (report.keptFirst - 1);
        if (limits.mayDropMessages(report.channel)) {
            report.note(loss);
        } else {
            report.failure = loss + "; raise the limits, " + DELETE_HERE;
        }
    }

    private boolean isAcceptedLoss(ReplyProto reply, Refusal.Code limit) {
        return reply.hasRefusal() && reply.getRefusal().getCode() == limit && limits != null && limits.mayDrop();
    }

    private void onMessages(ReplyProto reply, ChannelImportResult report) {
        if (!report.failure.isEmpty()) {
            return; // the first reason counts
        }
        if (isAcceptedLoss(reply, Refusal.Code.TOO_MANY_CHANNELS)) {
            report.isDropped = true;
            report.note("left out, because this cluster has reached max_channels");
            return;
        }
        if (reply.hasRefusal()) {
            report.failure = refusal(reply);
            return;
        }
        ImportReply restored = reply.getRestore();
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

    private void moveDurables(long last, ChannelImportResult report) throws IOException, InterruptedException {
        for (StoredDurable durable : store.durables(report.channel, last, options, report::note)) {
            if (importBatcher == null) {
                report.durables++;
            } else if (report.failure.isEmpty()) {
                importBatcher.add(
                        durable.toCommand(new QualifiedName(account, report.channel)),
                        1,
                        reply -> onDurable(reply, durable, report));
            }
        }
    }

    private void onDurable(ReplyProto reply, StoredDurable durable, ChannelImportResult report) {
        if (isAcceptedLoss(reply, Refusal.Code.TOO_MANY_SUBSCRIPTIONS)) {
            report.note("left out " + durable.name() + ", because the channel has reached max_subs");
        } else if (reply.hasRefusal()) {
            report.failure = report.failure.isEmpty() ? refusal(reply) : report.failure;
        } else {
            report.durables++;
            if (reply.getRestore().getOutcome() == ImportReply.Outcome.IN_USE) {
                report.note(durable.name() + " has been used here already, and was left as it is");
            }
        }
    }

    private String fullName(String name) {
        return new QualifiedName(account, name).toString();
    }
}
