package io.stanchion.raftsm.tier;

import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.command.Offload;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.raftsm.store.ObjectPacker;
import io.stanchion.raftsm.store.TierReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Uploads a few objects at once, reads each back, and proposes their blocks in order. Owned by the thread of the {@link Offloader}. */
final class ObjectUploads {
    /** Bounds the work of apply for one entry. */
    private static final int PROPOSED_RUNS_MAX = 2 * Offload.RUNS_MAX;

    /** A block counts for at least this many runs. */
    private static final int BLOCK_RUNS_MIN = 32;

    private final TierContext context;
    private final TierReader store;
    private final long term;
    private final Executor uploaders;
    private final Deque<Future<List<Offload>>> running = new ArrayDeque<>();
    private final Deque<Proposal> proposed = new ArrayDeque<>();
    private int proposedRuns;
    private long lastNumber;
    private boolean hasMoved;

    private record Proposal(Future<ReplyProto> reply, int runs) {}

    ObjectUploads(TierContext context, TierReader store, long term, Executor uploaders) {
        this.context = context;
        this.store = store;
        this.term = term;
        this.uploaders = uploaders;
    }

    /** Takes the present object of the packer. Blocks while too many uploads are running. */
    void start(ObjectPacker packer) throws IOException, InterruptedException {
        if (running.size() == Offloader.UPLOADS_MAX) {
            proposeOldest();
        }
        if (context.leaderTerm().getAsLong() != term) {
            throw new IOException("term " + term + " has ended");
        }
        lastNumber = Math.max(lastNumber + 1, context.clockNanos().getAsLong());
        ObjectId id = new ObjectId(TierContext.ownerOf(store), term, lastNumber);
        List<Offload> blocks = new ArrayList<>();
        byte[] content = packer.finish(id, (block, runs) -> blocks.add(new Offload(block, runs)));
        FutureTask<List<Offload>> upload = new FutureTask<>(() -> {
            upload(id.key(), content);
            return blocks;
        });
        uploaders.execute(upload);
        running.add(upload);
    }

    private void upload(String key, byte[] content) throws IOException {
        RemoteStorage storage = context.storage();
        try {
            storage.put(key, content);
            if (!storage.startsWith(key, content)) {
                throw new IOException("the object " + key + " was read back with other bytes; check the object store");
            }
            storage.get(key, content.length - 1, 1); // fails if a proxy ignores ranges, which readers need
        } catch (IOException e) {
            try {
                storage.delete(key); // otherwise each retry would leave an orphan for the grace period
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        context.metrics().uploadedObjects.incrementAndGet();
        context.metrics().uploadedBytes.addAndGet(content.length);
    }

    private void proposeOldest() throws IOException, InterruptedException {
        for (Offload block : TierContext.await(running.remove())) {
            int runs = Math.max(BLOCK_RUNS_MIN, block.runs());
            while (proposedRuns + runs > PROPOSED_RUNS_MAX) {
                awaitOldestReply();
            }
            proposed.add(new Proposal(context.log().apply(block.toProto()), runs));
            proposedRuns += runs;
        }
    }

    /** A refusal needs no action: the messages stay local, and the object becomes an orphan. */
    private void awaitOldestReply() throws IOException, InterruptedException {
        Proposal oldest = proposed.remove();
        proposedRuns -= oldest.runs;
        hasMoved |= !TierContext.await(oldest.reply).hasRefusal();
    }

    /** Waits for all uploads and replies. Returns whether the log has accepted a block since the last {@link #cancel}. */
    boolean finish() throws IOException, InterruptedException {
        while (!running.isEmpty()) {
            proposeOldest();
        }
        while (!proposed.isEmpty()) {
            awaitOldestReply();
        }
        return hasMoved;
    }

    /** Gives up the uploads that are not proposed yet. Waits for them, so that a retry does not add to their memory. */
    void cancel() throws InterruptedException {
        hasMoved = false;
        while (!running.isEmpty()) {
            try {
                running.remove().get();
            } catch (ExecutionException e) {
                // the pass reports its first failure only
            }
        }
    }
}
