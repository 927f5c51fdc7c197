package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairQueue;
import io.stanchion.gateway.core.OnDemandPoll;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.limit.IsolatedFaults;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.raftsm.model.CopyStep;
import io.stanchion.raftsm.model.ScheduleStep;
import io.stanchion.raftsm.store.NotFetchedException;
import io.stanchion.raftsm.store.StreamDescriptor;
import io.stanchion.thread.ThreadOwner;
import io.stanchion.thread.Threads;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies messages to mirrors, to streams with sources and from schedules while this node leads. It keeps no position: each step is planned from the applied
 * state, and a stream has one step at a time in the log. Accounts take turns. Thread-safe; the steps run on the thread {@code jetstream-copy}.
 */
final class StreamCopier implements AutoCloseable {

    /** The steps in the log. They limit the memory, and an account whose steps are throttled cannot take all. */
    private static final ConcurrencyLimits OPEN_STEPS = new ConcurrencyLimits(16, 8, 8);

    /** The chunks of large messages in one round trip. The active streams divide them, and each gets at least one. */
    private static final int OPEN_CHUNKS = 8;

    private static final long RETRY_MILLIS_MIN = 50;
    private static final long RETRY_MILLIS_MAX = 5_000;

    private static final long POLL_MILLIS = 500;
    private static final long POLL_MILLIS_MIN = 10;

    private final JetStreamParts parts;
    private final IsolatedFaults faults;
    private final RemoteOriginReaders remote;
    private final OnDemandPoll remotePolls;
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, Threads.numberedDaemons("jetstream-copy"), new ThreadPoolExecutor.DiscardPolicy());
    private final ThreadOwner owner = new ThreadOwner();

    /** The IDs of the streams with a step under way, and whether one has become due since it was planned. */
    private final Map<Long, Boolean> active = new ConcurrentHashMap<>();

    /** Owned by the thread. */
    private final FairQueue<Step> due = new FairQueue<>(OPEN_STEPS);

    /** The IDs of the streams that have a timer for a reader's retry. Owned by the thread. */
    private final Set<Long> retrying = new HashSet<>();

    private volatile boolean isLeading;

    StreamCopier(JetStreamParts parts, String domain, MemoryPlan memory) {
        this.parts = parts;
        faults = memory.limitCounters().faults();
        remote = new RemoteOriginReaders(parts.accounts(), domain, memory, this::onDue);
        remotePolls = FailureLoggingTask.onDemand(
                parts.calls().context().timers(), "polling the origins of streams", remote::requestPolls, POLL_MILLIS);
    }

    /** Adds what only the leader knows about remote origins. */
    StreamInfo describe(String account, StreamInfo applied) {
        return remote.describe(account, applied);
    }

    /** A stream that has lost its last origin is not due, but its readers must end. */
    void onStreamChanged(String account, long id) {
        if (remote.has(id)) {
            onDue(account, List.of(id));
        }
    }

    void onLeaderReady() {
        isLeading = true;
        for (StreamDescriptor stream : parts.machine().streams().all()) {
            if (!StreamSources.of(stream.config()).isEmpty()) {
                onDue(stream.account(), List.of(stream.id()));
            }
        }
    }

    void onNotLeader() {
        isLeading = false;
        thread.execute(remote::closeAll);
    }

    void onDue(String account, List<Long> streamIds) {
        for (long id : streamIds) {
            if (isLeading && active.put(id, true) == null) {
                new Step(account, id, 0).schedule();
            }
        }
    }

    /** The first retries of a reader are due before the next regular poll. */
    private void scheduleEarlyPoll(String account, long id) {
        long millis = TimeUnit.NANOSECONDS.toMillis(remote.nanosUntilRetry(id)) + 1;
        if (millis < POLL_MILLIS && retrying.add(id)) {
            Runnable poll = () -> {
                retrying.remove(id);
                onDue(account, List.of(id));
            };
            var unused = thread.schedule(poll, Math.max(POLL_MILLIS_MIN, millis), TimeUnit.MILLISECONDS);
        }
    }

    /** Called for each step that is queued or has ended. */
    private void startNext() {
        assert owner.isCurrent();
        FairQueue<Step>.Turn turn = due.poll();
        if (turn != null) {
            turn.item().start(turn);
            thread.execute(this::startNext);
        }
    }

    /** One attempt to copy messages to a stream. It has one command or a few chunks in the log, and the thread never waits for a reply. */
    private final class Step {
        private final String account;
        private final long id;
        private final long delayMillis;
        private Runnable endTurn = () -> {};
        private Runnable nextPart = this::plan;

        Step(String account, long id, long delayMillis) {
            this.account = account;
            this.id = id;
            this.delayMillis = delayMillis;
        }

        void schedule() {
            var unused = thread.schedule(this::enqueue, delayMillis, TimeUnit.MILLISECONDS);
        }

        private void enqueue() {
            assert owner.isCurrent();
            due.add(account, account, this);
            thread.execute(StreamCopier.this::startNext);
        }

        void start(FairQueue<Step>.Turn turn) {
            long begunNanos = System.nanoTime();
            endTurn = () -> turn.end(System.nanoTime() - begunNanos);
            attempt(isLeading ? nextPart : this::plan);
        }

        private void attempt(Runnable part) {
            assert owner.isCurrent();
            try {
                part.run();
            } catch (NotFetchedException miss) {
                continueAfter(miss, this::plan);
            } catch (RuntimeException e) {
                if (!CorruptDataException.reasonIn(e).isEmpty()) {
                    parts.onLeaderFault().accept("a stream cannot be copied", e);
                } else if (isLeading) {
                    faults.record(
                            Unit.COPY,
                            "a step of a mirror, a source or a schedule has failed and is repeated account=" + account
                                    + " stream_id=" + id,
                            e);
                }
                continueIn(RETRY_MILLIS_MAX);
            }
        }

        private void plan() {
            active.put(id, false);
            ScheduleStep schedules = isLeading ? parts.machine().streams().nextSchedules(id) : null;
            if (schedules != null) { // a stream with schedules has no origins
                advance(schedules);
                return;
            }
            CopyStep step = isLeading ? parts.machine().streams().nextCopy(id) : null;
            RemoteOriginReaders.Ready received =
                    isLeading ? remote.poll(id, parts.machine().streams().remoteOrigins(id)) : null;
            if (remote.has(id)) {
                remotePolls.request();
            }
            if (received != null && (step == null || received.origin().step().rank() < step.rank())) {
                step = received.origin().step();
            } else {
                received = null;
            }
            if (step == null && active.remove(id, false)) {
                scheduleEarlyPoll(account, id);
                endTurn.run();
            } else if (step == null) {
                continueIn(0);
            } else if (parts.log().publishRefusal() != Refusal.Code.NONE) {
                retry();
            } else {
                CopyCommandBuilder batch =
                        new CopyCommandBuilder(step, parts.machine().messages());
                if (received == null) {
                    batch.read();
                } else {
                    batch.read(received.reader(), received.origin().messagesMax());
                }
                submit(batch.command(), batch.large());
            }
        }

        private void advance(ScheduleStep step) {
            if (parts.log().publishRefusal() != Refusal.Code.NONE) {
                retry();
                return;
            }
            ScheduleCommandBuilder batch = new ScheduleCommandBuilder(
                    step, parts.machine().streams(), parts.machine().messages());
            submit(batch.build(), batch.large());
        }

        private void submit(CommandProto.Builder command, @Nullable LargeData large) {
            if (large == null) {
                propose(command.build(), () -> continueIn(0));
            } else {
                upload(large, LargeMessageUpload.of(large.bytes()), 0, command);
            }
        }

        /** Proposes the chunks from this offset on, and then the command. */
        private void upload(LargeData large, LargeMessageUpload upload, int offset, CommandProto.Builder command) {
            if (offset >= upload.bytes()) {
                propose(command.setUpload(upload.toProto()).build(), () -> continueIn(0));
                return;
            }
            int chunks = Math.max(1, OPEN_CHUNKS / active.size());
            int end = (int) Math.min(upload.bytes(), offset + (long) chunks * LargeMessageUpload.CHUNK_BYTES);
            for (int next = offset; next < end; next += LargeMessageUpload.CHUNK_BYTES) {
                ByteString chunk;
                try {
                    chunk = large.chunkAt().apply(next);
                } catch (NotFetchedException miss) {
                    int missing = next;
                    continueAfter(miss, () -> upload(large, upload, missing, command));
                    return;
                }
                if (chunk == null) {
                    retry(); // the message was deleted meanwhile
                    return;
                }
                CommandProto proposal = upload.chunk(next, chunk);
                if (end - next > LargeMessageUpload.CHUNK_BYTES) {
                    append(proposal, reply -> {}); // if a chunk is missing, the log refuses the message
                } else {
                    propose(proposal, () -> upload(large, upload, end, command));
                }
            }
        }

        private void append(CommandProto command, Consumer<ReplyProto> onReply) {
            parts.log().append(new QualifiedName(account, ReplicatedLog.NO_CHANNEL).toString(), command, onReply);
        }

        private void propose(CommandProto command, Runnable onApplied) {
            append(command, reply -> {
                boolean hasFailed = reply.hasRefusal() || reply.getStream().hasError();
                thread.execute(() -> attempt(hasFailed ? this::retry : onApplied));
            });
        }

        private void retry() {
            continueIn(Math.min(RETRY_MILLIS_MAX, Math.max(RETRY_MILLIS_MIN, 2 * delayMillis)));
        }

        /** Waits for object storage without a turn, so that other streams go on. */
        private void continueAfter(NotFetchedException miss, Runnable part) {
            endTurn.run();
            nextPart = part;
            miss.fetch(account, account, () -> thread.execute(this::enqueue));
            thread.execute(StreamCopier.this::startNext);
        }

        private void continueIn(long millis) {
            endTurn.run();
            new Step(account, id, millis).schedule();
            thread.execute(StreamCopier.this::startNext);
        }
    }

    @Override
    public void close() {
        isLeading = false;
        thread.shutdownNow();
    }
}
