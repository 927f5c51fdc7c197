package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.proto.stream.UnstoredRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamAppendBuilderTest {
    private final LogBatch batch = new LogBatch();
    private final List<String> answers = new ArrayList<>();

    private final class Published implements StreamPublication {
        private final String stream;
        private final String data;
        private final ByteString record;
        private PublishConditions.Builder conditions;
        private long linkEpoch;
        private PublishProto atomicBatch;

        Published(String stream, String data) {
            this.stream = stream;
            this.data = data;
            this.record = StreamRecordCursor.of(
                    ByteString.copyFromUtf8("s"), ByteString.EMPTY, ByteString.copyFromUtf8(data));
        }

        @Override
        public StreamCommand command() {
            return StreamCommand.newBuilder().setAccount("A").setName(stream).build();
        }

        @Override
        public PublishConditions.Builder conditions() {
            return conditions;
        }

        @Override
        public String channel() {
            return "A/" + stream;
        }

        @Override
        public String publisher() {
            return "me";
        }

        @Override
        public long linkEpoch() {
            return linkEpoch;
        }

        @Override
        public int recordBytes() {
            return record.size();
        }

        @Override
        public int overheadBytes() {
            return 0;
        }

        @Override
        public void writeRecord(byte[] target, int offset) {
            record.copyTo(target, offset);
        }

        @Override
        public void onStored(long sequence) {
            answers.add(data + " " + sequence);
        }

        @Override
        public PublishProto atomicBatch() {
            return atomicBatch;
        }

        @Override
        public void onCounted(long sequence, String value) {
            answers.add(data + " " + sequence + " = " + value);
        }

        @Override
        public void onDuplicate(long sequence) {
            answers.add(data + " duplicate of " + sequence);
        }

        @Override
        public void onError(ApiError error) {
            answers.add(data + " " + JetStreamError.of(error));
        }

        @Override
        public void onRefused(Refusal reason) {
            answers.add(data + " " + reason.getCode());
        }
    }

    private void add(Published... messages) {
        for (Published message : messages) {
            batch.add(new ProposalItem.Publish(message, 0));
        }
    }

    private List<CommandProto> sealed() throws IOException {
        batch.seal("a", 1, 1, 0, false);
        return Batch.parseFrom(batch.sealed()).getCommandsList();
    }

    @Test
    void shouldKeepAnAtomicBatchInOrderAndPassOnTheValuesOfCounters() throws IOException {
        Published commit = new Published("S", "c");
        commit.atomicBatch = PublishProto.newBuilder().setAtomic(true).build();
        add(new Published("S", "a"), new Published("S", "b"), commit, new Published("S", "d"));
        assertThat(sealed())
                .extracting(command -> command.getStream().getPublish().getAtomic())
                .containsExactly(false, true, false);

        BatchReply.Builder reply = BatchReply.newBuilder();
        reply.addRepliesBuilder()
                .getStreamBuilder()
                .setFirstSequence(5)
                .addCounterValues("50")
                .addExceptionsBuilder()
                .setCount(1)
                .setDuplicateOf(2);
        reply.addRepliesBuilder().getStreamBuilder().setFirstSequence(6).addCounterValues("80");
        reply.addRepliesBuilder().getStreamBuilder().setFirstSequence(9).addCounterValues("90");
        batch.answered(reply.build());
        batch.complete();

        assertThat(answers).containsExactly("a duplicate of 2", "b 5 = 50", "c 6 = 80", "d 9 = 90");
    }

    @Test
    void shouldWriteTheMessagesOfAStreamAsOneCommand() throws IOException {
        Published first = new Published("S", "a".repeat(200));
        Published second = new Published("S", "b");
        second.conditions = PublishConditions.newBuilder().setWrongStream(true);
        add(first, new Published("T", "c"), second);

        assertThat(sealed())
                .hasSize(2)
                .first()
                .isEqualTo(CommandProto.newBuilder()
                        .setStream(first.command().toBuilder()
                                .setPublish(PublishProto.newBuilder()
                                        .setRecords(RunRecordCursor.of(first.record)
                                                .concat(RunRecordCursor.of(second.record)))
                                        .addConditions(PublishConditions.newBuilder()
                                                .setIndex(1)
                                                .setWrongStream(true))))
                        .build());
    }

    @Test
    void shouldEndARunAtACommandAndAtAnotherLinkEpoch() throws IOException {
        Published ofLink = new Published("S", "c");
        ofLink.linkEpoch = 7;
        add(new Published("S", "a"));
        batch.add(new ProposalItem.Command("", CommandProto.getDefaultInstance(), false, 0, reply -> {}));
        add(new Published("S", "b"), ofLink, new Published("S", "d"));

        assertThat(sealed()).extracting(CommandProto::getLinkEpoch).containsExactly(0L, 0L, 0L, 7L, 0L);
    }

    @Test
    void shouldGiveConsecutiveSequencesToTheMessagesAroundTheExceptions() throws IOException {
        Stream.of("a", "b", "c", "d", "e", "f").forEach(data -> add(new Published("S", data)));
        sealed();

        batch.answered(BatchReply.newBuilder()
                .addReplies(ReplyProto.newBuilder()
                        .setStream(StreamReply.newBuilder()
                                .setFirstSequence(10)
                                .addExceptions(UnstoredRecords.newBuilder()
                                        .setIndex(1)
                                        .setCount(1)
                                        .setDuplicateOf(3))
                                .addExceptions(UnstoredRecords.newBuilder()
                                        .setIndex(3)
                                        .setCount(2)
                                        .setError(JetStreamError.WRONG_STREAM.toProto()))))
                .build());
        batch.complete();

        assertThat(answers)
                .containsExactly("a 10", "b duplicate of 3", "c 11", "d WRONG_STREAM", "e WRONG_STREAM", "f 12");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldThrottleABurstOfSearchesBeforeTheFirstIsMeasured(boolean isAtomic) {
        Published message = new Published("S", "a");
        PublishConditions.Builder search = PublishConditions.newBuilder().setExpectedSubject("s.*");
        if (isAtomic) {
            message.atomicBatch =
                    PublishProto.newBuilder().addConditions(search).build();
        } else {
            message.conditions = search;
        }
        ApplyTimeLimiter window = new ApplyTimeLimiter();
        ApplyTimeLimiter.Charges inFlight = new ApplyTimeLimiter.Charges();

        for (int i = 0; i < 300; i++) {
            inFlight.add(window, new ProposalItem.Publish(message, 0), 1);
        }

        assertThat(window.isFull()).isTrue();
    }

    @Test
    void shouldKeepAMessageBehindAThrottledPurgeOfItsStream() {
        ProposalQueue queue = new ProposalQueue(new LimitCounters());
        CommandProto.Builder command = CommandProto.newBuilder();
        command.getStreamBuilder().setAccount("A").setName("S").setPurge(PurgeProto.getDefaultInstance());
        ProposalItem purge = new ProposalItem.Command("", command.build(), false, 1, reply -> {});
        ApplyTimeLimiter.Charges inFlight = new ApplyTimeLimiter.Charges();
        for (queue.add(purge); queue.peek() != null; queue.add(purge)) {
            inFlight.add(queue.remove(1), purge, 1);
        }
        ProposalItem earlier = new ProposalItem.Publish(new Published("S", "a"), 0);
        ProposalItem elsewhere = new ProposalItem.Publish(new Published("T", "b"), 2);
        ProposalItem later = new ProposalItem.Publish(new Published("S", "c"), 2);
        List.of(earlier, elsewhere, later).forEach(queue::add);

        assertThat(ProposalQueueTest.takeAll(queue)).containsExactly(earlier, elsewhere);
        inFlight.release(List.of());
        assertThat(ProposalQueueTest.takeAll(queue)).containsExactly(purge, later);
    }
}
