package io.stanchion.raftsm.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** A batch has only a name, whose first letter is its gateway. The log replies with that name. */
final class BatchMergerTest {
    private static final long ENTRY_NANOS = 1_000_000;
    private static final RaftGroupId GROUP = RaftGroupId.randomId();

    private final Map<Character, ClientId> gateways = new HashMap<>();
    private final Queue<Entry> inFlight = new ArrayDeque<>();
    private final List<String> appended = new ArrayList<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long now;
    private final BatchMerger merger = new BatchMerger(this::append, () -> now, timers::add);

    private record Entry(RaftClientRequest request, Batch content, CompletableFuture<RaftClientReply> reply) {
        void commit() {
            BatchReply.Builder replies = BatchReply.newBuilder();
            content.getMergedList().forEach(batch -> replies.addMerged(batch.getGatewayBytes()));
            byte[] bytes = content.getMergedCount() == 0
                    ? content.getGatewayBytes().toByteArray()
                    : replies.build().toByteArray();
            reply.complete(RaftClientReply.newBuilder()
                    .setRequest(request)
                    .setSuccess()
                    .setMessage(Message.valueOf(ByteString.copyFrom(bytes)))
                    .build());
        }
    }

    @Test
    void shouldAppendTheBatchesOfBusyGatewaysAsOneEntry() {
        makeBusy("a", "b", "c");

        submitAll("b", "c", "a");

        assertThat(appended).containsExactly("b+c+a");
    }

    @Test
    void shouldDelayNeitherALonePublisherNorSporadicBatchesBesideIt() {
        for (int round = 0; round < 50; round++) {
            for (String name : round % 5 == 0 ? List.of("b", "a") : List.of("a")) {
                assertAppendedAtOnce(name);
            }
            commitAfter(ENTRY_NANOS);
        }
    }

    @Test
    void shouldNeitherDelayNorAwaitTheOnlyPublisherOfAGateway() {
        makeBusy("alone", "b");

        assertAppendedAtOnce("alone");
        assertAppendedAtOnce("b");
    }

    @Test
    void shouldStopAwaitingAGatewayThatKeepsDelayingTheOthersForLongerThanAnEntry() {
        makeBusy("a", "b");
        for (int round = 0; round < 2; round++) {
            submitAll("a");
            pass(ENTRY_NANOS + 1);
            submitAll("b");
            commitAfter(ENTRY_NANOS);
        }

        assertThat(appended).startsWith("a+b");
        assertAppendedAtOnce("a");
    }

    @Test
    void shouldPassTheRefusalOfAnEntryToAllItsGateways() {
        makeBusy("a", "b");
        List<CompletableFuture<RaftClientReply>> replies = List.of(submit("a"), submit("b"));
        Entry entry = inFlight.remove();
        RaftClientReply refusal =
                RaftClientReply.newBuilder().setRequest(entry.request).build();

        entry.reply.complete(refusal);

        assertThat(replies).allSatisfy(reply -> assertThat(reply).isCompletedWithValue(refusal));
    }

    @Test
    void shouldLetTheBatchesOfARejectedEntryTryAgainAlone() {
        makeBusy("a", "b");
        List<CompletableFuture<RaftClientReply>> replies = List.of(submit("a"), submit("b"));
        Entry entry = inFlight.remove();

        entry.reply.complete(RaftClientReply.newBuilder()
                .setRequest(entry.request)
                .setException(new StateMachineException("not a batch"))
                .build());

        assertThat(replies)
                .allSatisfy(reply -> assertThat(reply)
                        .isCompletedWithValueMatching(
                                own -> !own.isSuccess() && own.getStateMachineException() == null));
        assertAppendedAtOnce("a");
        assertAppendedAtOnce("b");
    }

    @Test
    void shouldNotDelayGatewaysThatTakeTurns() {
        for (int round = 0; round < 50; round++) {
            assertAppendedAtOnce(round % 2 == 0 ? "a" : "b");
            commitAfter(ENTRY_NANOS);
        }
    }

    @Test
    void shouldWaitOnlyOnceForAGatewayThatHasStopped() {
        makeBusy("a", "b", "c");
        submitAll("a", "b");

        pass(2 * ENTRY_NANOS - 1);
        assertThat(appended).isEmpty();
        pass(1);
        commitAfter(ENTRY_NANOS);
        submitAll("b", "a");

        assertThat(appended).containsExactly("a+b", "b+a");
    }

    @Test
    void shouldLeaveNoBatchWaitingAtShutdown() {
        makeBusy("a", "b", "c");
        submitAll("a");

        merger.stopMerging();

        assertThat(appended).containsExactly("a");
        assertAppendedAtOnce("b");
    }

    @Test
    void shouldLimitTheWaitOnASlowDisk() {
        makeBusy("a", "b");
        submitAll("a", "b");
        commitAfter(BatchMerger.ENTRY_NANOS_MAX - 1);
        submitAll("a");

        pass(BatchMerger.LINGER_NANOS_MAX);

        assertThat(appended).containsExactly("a+b", "a");
    }

    @Test
    void shouldStopMergingAfterASlowEntry() {
        makeBusy("a", "b");
        submitAll("a", "b");
        commitAfter(BatchMerger.ENTRY_NANOS_MAX);

        assertAppendedAtOnce("a");
    }

    @Test
    void shouldAppendALargeBatchAloneAndAtOnce() {
        makeBusy("a", "b", "c");
        String large = "b".repeat(BatchMerger.BATCH_BYTES_MAX);

        submitAll("a", large);

        assertThat(appended).containsExactly("a", large);
    }

    @Test
    void shouldFailAllBatchesOfAFailedEntryAndNotDelayTheirRetries() {
        makeBusy("a", "b");
        List<CompletableFuture<RaftClientReply>> replies = List.of(submit("a"), submit("b"));
        pass(ENTRY_NANOS);

        inFlight.remove().reply.completeExceptionally(new IOException("not the leader"));

        assertThat(replies).allMatch(CompletableFuture::isCompletedExceptionally);
        assertAppendedAtOnce("a");
    }

    @Test
    void shouldAppendEachBatchOnceAndInOrderAndReturnItsOwnReply() {
        SplittableRandom random = new SplittableRandom(1);
        List<String> names = new ArrayList<>();
        Map<String, CompletableFuture<RaftClientReply>> replies = new HashMap<>();
        for (int i = 0; i < 3_000; i++) {
            String name = List.of("a", "b", "c").get(random.nextInt(10) == 0 ? random.nextInt(3) : i % 3) + i;
            names.add(name);
            replies.put(name, submit(name));
            if (i % 3 == 0) {
                commitAfter(random.nextLong(ENTRY_NANOS));
            }
        }
        pass(BatchMerger.ENTRY_NANOS_MAX);
        commitAfter(0);

        assertThat(appended).hasSizeLessThan(names.size());
        assertThat(String.join("+", appended)).isEqualTo(String.join("+", names));
        replies.forEach((name, reply) -> assertThat(reply)
                .isCompletedWithValueMatching(
                        own -> own.getMessage().getContent().toStringUtf8().equals(name)));
    }

    private void assertAppendedAtOnce(String name) {
        appended.clear();
        submitAll(name);
        assertThat(appended).containsExactly(name);
    }

    /** Each gateway sends a batch whenever its previous one is answered, until all have shared an entry. */
    private void makeBusy(String... names) {
        Map<String, CompletableFuture<RaftClientReply>> latest = new HashMap<>();
        for (int round = 0; round < 3 * BatchMerger.BUSY_STREAK; round++) {
            for (String name : names) {
                latest.compute(name, (key, reply) -> reply == null || reply.isDone() ? submit(name) : reply);
            }
            commitAfter(ENTRY_NANOS);
        }
        appended.clear();
    }

    private void submitAll(String... names) {
        for (String name : names) {
            assertThat(submit(name)).isNotDone();
        }
    }

    private CompletableFuture<RaftClientReply> submit(String name) {
        byte[] batch = Batch.newBuilder()
                .setGateway(name)
                .setMergeable(!name.endsWith("lone"))
                .build()
                .toByteArray();
        return merger.submit(RaftClientRequest.newBuilder()
                .setClientId(gateways.computeIfAbsent(name.charAt(0), first -> ClientId.randomId()))
                .setServerId(RaftPeerId.valueOf("leader"))
                .setGroupId(GROUP)
                .setMessage(Message.valueOf(ByteString.copyFrom(batch)))
                .setType(RaftClientRequest.writeRequestType())
                .build());
    }

    private CompletableFuture<RaftClientReply> append(RaftClientRequest request) throws IOException {
        Batch content = Batch.parseFrom(request.getMessage().getContent().toByteArray());
        appended.add(content.getGateway()
                + content.getMergedList().stream().map(Batch::getGateway).collect(Collectors.joining("+")));
        Entry entry = new Entry(request, content, new CompletableFuture<>());
        inFlight.add(entry);
        return entry.reply;
    }

    private void commitAfter(long nanos) {
        pass(nanos);
        while (!inFlight.isEmpty()) {
            inFlight.remove().commit();
        }
    }

    private void pass(long nanos) {
        now += nanos;
        for (int due = timers.size(); due > 0; due--) {
            timers.remove().run();
        }
    }
}
