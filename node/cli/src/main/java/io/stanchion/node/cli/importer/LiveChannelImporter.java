package io.stanchion.node.cli.importer;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.node.oldstore.MessageBatch;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ImportMessagesProto;
import io.stanchion.proto.command.ImportReply;
import io.stanchion.proto.command.ReplyProto;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps one channel of the cluster equal to that of a running server. Its progress comes from the replies of the log, so the batcher must
 * be flushed between two steps. A problem lasts until the next {@link #probe}, so the copy continues as soon as an operator has solved it.
 */
final class LiveChannelImporter {
    private static final String DELETE_HERE = "delete it here with \"stanchion delete-channel\"";

    /** The time slice of one channel, so that a long backlog does not let the messages of other channels expire. */
    private static final long TIME_SLICE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The log stores no timestamp that is ahead of its own clock. So a message waits until it is this old, which also allows for a leader whose
     * clock is a little behind ours.
     */
    private static final long AGE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    /** A message from further in the future is not waited for. */
    private static final long SKEW_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final QualifiedName name;
    private final LiveSourceServer server;
    private final ImportBatcher importBatcher;
    private final LiveDurableImporter durables;

    private SourceChannel source;

    /** The highest so far: the nodes of a cluster do not delete messages at the same moment. */
    private long sourceFirst;

    private boolean isDeletedAtSource;
    private ImportReply target = ImportReply.getDefaultInstance();

    /** The server that has shown to have the last message of the target. */
    private String matchingServerId = "";

    private String problem = "";
    private long expired;
    private long placeholders;
    private long fromFuture;

    LiveChannelImporter(SourceChannel source, String account, LiveSourceServer server, ImportBatcher importBatcher) {
        this.source = source;
        this.name = new QualifiedName(account, source.name());
        this.server = server;
        this.importBatcher = importBatcher;
        this.durables = new LiveDurableImporter(name, importBatcher, this::fail);
    }

    String channel() {
        return name.name();
    }

    /** Returns whether clients have used the channel since it was listed last. */
    boolean onListed(SourceChannel listed) {
        boolean isUsed = !listed.isUnusedSince(source);
        sourceFirst = listed.last() < source.last() ? listed.first() : Math.max(sourceFirst, listed.first());
        source = listed;
        isDeletedAtSource = false;
        durables.onListed(listed.durables());
        return isUsed;
    }

    /** The copy stays: after a restart of a server with a memory store, it is the only one. */
    void onDeletedAtSource() {
        isDeletedAtSource = true;
        matchingServerId = "";
    }

    boolean isDeletedAtSource() {
        return isDeletedAtSource;
    }

    boolean needsProbe() {
        return target.getFirstSequence() == 0 || !problem.isEmpty();
    }

    /** Creates the channel, and queries its progress. */
    void probe() throws IOException, InterruptedException {
        problem = "";
        durables.invalidate();
        ship(new MessageBatch(name.toString(), 0));
    }

    /** Copies new messages for one time slice. Returns whether it has left some for the next slice. */
    boolean copyMessages() throws IOException, InterruptedException {
        long until = target.getRestoredUntil();
        if (source.last() < until) {
            fail("this channel goes to message " + until + ", and that of the old server only to " + source.last()
                    + "; if the old server has created it again, " + DELETE_HERE);
        }
        String serverId = server.serverId();
        if (!problem.isEmpty() || (source.last() == until && serverId.equals(matchingServerId))) {
            return false;
        }
        try {
            boolean hasMore = copy(server.messages(source, target.getRestoredNanos() == 0 ? until + 1 : until));
            matchingServerId = problem.isEmpty() ? serverId : "";
            return hasMore;
        } catch (SourceException e) {
            fail(String.valueOf(e.getMessage()));
            return false;
        }
    }

    /** @param messages begin with the last message of the target, if the old server still has it */
    private boolean copy(SourceMessageReader messages) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + TIME_SLICE_NANOS;
        long next = target.getRestoredUntil() + 1;
        MessageBatch batch = new MessageBatch(name.toString(), target.getRestoredNanos());
        for (StoredMessage message = messages.next(); message != null; message = messages.next()) {
            if (message.sequence() < next) {
                checkSameChannel(message, messages);
            } else if (!isReady(message)) {
                break;
            } else {
                if (message.sequence() > next && next > 1) {
                    ship(batch);
                    skipTo(message.sequence());
                    batch = new MessageBatch(name.toString(), 0);
                } else if (!batch.hasCapacityFor(message)) {
                    ship(batch);
                    if (System.nanoTime() - endNanos > 0) {
                        return true;
                    }
                    batch = new MessageBatch(name.toString(), batch.lastNanos());
                }
                batch.add(message);
                placeholders += messages.isPlaceholder() ? 1 : 0;
                next = message.sequence() + 1;
            }
            if (!problem.isEmpty()) {
                return false;
            }
        }
        ship(batch);
        return false;
    }

    private void checkSameChannel(StoredMessage copied, SourceMessageReader messages) {
        if (!messages.isPlaceholder() && copied.timestampNanos() != target.getRestoredNanos()) {
            fail("message " + copied.sequence() + " of this channel is not that of the old server; if the old server"
                    + " has created the channel again, " + DELETE_HERE);
        }
    }

    private boolean isReady(StoredMessage message) {
        if (message.data().length > OldChannelMessages.MESSAGE_BYTES_MAX) {
            fail("message " + message.sequence() + " has " + message.data().length
                    + " bytes, and Stanchion stores messages up to 64 MB; the channel ends before it");
            return false;
        }
        long aheadNanos = message.timestampNanos() - TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        fromFuture += aheadNanos > SKEW_NANOS_MAX ? 1 : 0;
        return aheadNanos <= -AGE_NANOS_MIN || aheadNanos > SKEW_NANOS_MAX;
    }

    private void skipTo(long sequence) throws IOException, InterruptedException {
        importBatcher.flush();
        while (deleteBefore(sequence)) {
            importBatcher.flush();
        }
    }

    /** Deletes some of the messages that the old server has deleted. Returns false if there are none. */
    boolean trim() throws IOException, InterruptedException {
        return deleteBefore(source.first());
    }

    private boolean deleteBefore(long sequence) throws IOException, InterruptedException {
        if (!problem.isEmpty() || target.getFirstSequence() >= sequence) {
            return false;
        }
        long until = target.getRestoredUntil();
        CommandProto command = CommandProto.newBuilder()
                .setImportMessages(ImportMessagesProto.newBuilder()
                        .setChannel(name.toString())
                        .setDeletedBefore(sequence))
                .build();
        importBatcher.add(command, 1, reply -> {
            onReply(reply);
            expired += until == 0 ? 0 : Math.max(0, target.getRestoredUntil() - until);
        });
        return true;
    }

    void copyDurables() throws IOException, InterruptedException {
        if (problem.isEmpty()) {
            durables.copy(source.first(), target.getLastSequence());
        }
    }

    private void ship(MessageBatch batch) throws IOException, InterruptedException {
        importBatcher.add(batch.toCommand(), 1 + batch.messages(), this::onReply);
    }

    private void onReply(ReplyProto reply) {
        if (reply.hasRefusal()) {
            fail("refused: " + StanErrors.of(reply.getRefusal()) + "; raise this limit of the cluster");
            return;
        }
        target = reply.getRestore();
        switch (target.getOutcome()) {
            case DONE -> {}
            case OTHER_MESSAGES ->
                fail("clients have published here after message " + target.getRestoredUntil()
                        + "; to have the messages of the old server instead, " + DELETE_HERE);
            default -> fail("this channel was changed here during the import");
        }
    }

    /** The first reason counts. */
    private void fail(String sentence) {
        problem = problem.isEmpty() ? sentence : problem;
    }

    /** Messages of the old server that are not copied yet. */
    long lag() {
        return isDeletedAtSource ? 0 : uncopied();
    }

    /** Of the messages that the old server had when it last listed the channel. */
    private long uncopied() {
        return Math.max(0, source.last() - Math.max(target.getRestoredUntil(), source.first() - 1));
    }

    /** Whether waiting would not bring the copy any further. */
    boolean isSettled() {
        return lag() == 0 || !problem.isEmpty();
    }

    /**
     * Why the channel is not equal to that of the old server; empty if it is, apart from the lag. Ask after {@link #onListed}: otherwise a
     * message that expires on both sides could seem to be lost.
     */
    String failure() {
        if (isDeletedAtSource) {
            return uncopied() == 0
                    ? ""
                    : "the old server has lost or deleted this channel before messages "
                            + (source.last() - uncopied() + 1) + " to " + source.last()
                            + " were copied; repeat the command to continue without them";
        } else if (problem.isEmpty() && target.getFirstSequence() > sourceFirst) {
            return "the limits of this cluster have deleted messages " + sourceFirst + " to "
                    + (target.getFirstSequence() - 1) + ", which the old server has; raise them with \"stanchion"
                    + " limit-channel\" for a pattern or in the configuration, then " + DELETE_HERE;
        }
        return problem;
    }

    LiveImport.Result result() {
        List<String> notes = new ArrayList<>();
        if (isDeletedAtSource) {
            notes.add("the old server no longer has this channel; if it is not needed, " + DELETE_HERE);
        }
        if (expired > 0) {
            notes.add("the limits of the old server deleted "
                    + count(expired, "message before it was", "messages before they were") + " copied");
        }
        if (placeholders > 0) {
            notes.add(count(placeholders, "message is", "messages are") + " missing at the old server; "
                    + (placeholders == 1 ? "it is" : "they are") + " empty here");
        }
        if (fromFuture > 0) {
            notes.add("timestamps were more than a minute in the future; those messages have the time of the import");
        }
        notes.addAll(durables.notes(source.first()));
        return new LiveImport.Result(
                source.name(),
                Math.max(1, target.getFirstSequence()),
                target.getLastSequence(),
                durables.count(),
                failure(),
                notes);
    }
}
