package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.gateway.core.account.AccountSubscriptions;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.jetstream.JetStreamContext;
import io.stanchion.gateway.jetstream.JetStreamResources;
import io.stanchion.gateway.jetstream.JetStreamService;
import io.stanchion.gateway.jetstream.PublishBatchLimits;
import io.stanchion.gateway.jetstream.SystemAdvisories;
import io.stanchion.gateway.service.JetStreamChannelView;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BeginTermProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.PutConsumerProto;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** As {@link MemoryCostTest}, for streams with the subscriptions of their gateway, and for JetStream consumers. Their scans need a real store. */
@InSuite(Suite.RESOURCES)
final class JetStreamMemoryCostTest {
    private static final long CHARGE_BYTES = 6 << 20;

    /** This many consumers fill the cache of matches, which has a pool of its own. */
    private static final int FULL_LISTS = 710;

    private static final String ACCOUNT = "$G";

    private final LeaderFixture leader = new LeaderFixture();
    private final JetStreamResources resources =
            new JetStreamResources(MemoryPlan.ofWholeHeap(), PublishBatchLimits.DEFAULTS);
    private final JetStreamService gateway = new JetStreamService(new JetStreamContext(
            ACCOUNT,
            new AccountSubscriptions("", leader.router, new ClientMemoryQuota(0, () -> 0)),
            null,
            (request, isAwaited, onReply) -> {},
            (bufferKey, acknowledged) -> null,
            (delayMillis, task) -> () -> {},
            JetStreamSettings::getDefaultInstance,
            () -> false,
            () -> Integer.MAX_VALUE,
            ClusterInfo::getDefaultInstance,
            JetStreamChannelView.NONE,
            new SystemAdvisories(leader.router, "", "", ""),
            resources));
    private Store store;
    private MachineState state;
    private long index;
    private int names = 10_000_000;

    @BeforeEach
    void beginTerm(@TempDir Path directory) throws IOException {
        store = Store.open(directory, StoreSettings.defaults(), Encryption.off(), leader.faults::add);
        state = store.machine();
        leader.term
                .deliveries()
                .serveJetStream(new JetStreamDeliveryContext(
                        account -> leader.router, store.streams(), (account, advisory) -> {}, resources.traffic()));
        apply(CommandProto.newBuilder().setBeginTerm(BeginTermProto.getDefaultInstance()));
    }

    @AfterEach
    void close() {
        leader.term.deliveries().close();
        resources.close();
        store.close();
        assertThat(leader.faults).isEmpty();
    }

    /** The charge includes headers of runs, which an empty stream does not have. */
    @ParameterizedTest
    @CsvSource({"22, 1, 1", "255, 1, 1", "22, 100, 1", "22, 1, 8", "22, 100, 8", "22, 10, 200"})
    void shouldChargeStreams(int nameLength, int subjects, int tokens) throws IOException {
        compare(
                () -> createStream(
                        name(nameLength),
                        IntStream.range(0, subjects)
                                .mapToObj(i -> name(8) + ".a".repeat(tokens - 1))
                                .toList()),
                4);
    }

    /** The leader knows the next matches of each. Those that are far apart take a range each. */
    @ParameterizedTest
    @CsvSource({
        "22, 1, 1, 1",
        "255, 100, 1, 1",
        "22, 100, 4, 1",
        "22, 100, 100, 1",
        "22, 100, 100, 8",
        "22, 100, 10, 200"
    })
    void shouldChargeConsumers(int nameLength, int spacing, int filters, int tokens) throws IOException {
        createStream("S", List.of("s.>"));
        for (int i = 0; i < 100; i++) {
            List<ByteString> records = IntStream.range(0, spacing)
                    .mapToObj(offset -> ByteString.copyFromUtf8(offset == 0 ? "s.a" : "s.b"))
                    .map(subject ->
                            RunRecordCursor.of(StreamRecordCursor.of(subject, ByteString.EMPTY, ByteString.EMPTY)))
                    .toList();
            apply(
                    "S",
                    StreamCommand.newBuilder()
                            .setPublish(PublishProto.newBuilder().setRecords(ByteString.copyFrom(records))));
        }
        for (int i = 0; i < FULL_LISTS; i++) {
            createConsumer(ConsumerConfig.newBuilder().setName(name(8)).setFilterSubject("s.a"));
        }
        compare(
                () -> {
                    ConsumerConfig.Builder config = ConsumerConfig.newBuilder()
                            .setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT)
                            .setPriorityPolicy(ConsumerConfig.PriorityPolicy.PRIORITY_PINNED_CLIENT)
                            .addPriorityGroups("g")
                            .addFilterSubjects("s.a");
                    for (int i = 1; i < filters; i++) {
                        config.addFilterSubjects(name(8) + ".a".repeat(tokens - 1));
                    }
                    String name = name(nameLength);
                    createConsumer(config.setName(name).setDurableName(name));
                },
                5);
    }

    private void compare(Runnable addOne, int factorMax) throws IOException {
        addOne.run();
        store.flush(state);
        long chargedBefore = state.budget().bytes();
        long empty = MemoryCostTest.usedHeapWith(this);
        while (state.budget().bytes() - chargedBefore < CHARGE_BYTES) {
            addOne.run();
        }
        store.flush(state);
        List<ChangeSet.Row> rows = state.rows();
        long used = MemoryCostTest.usedHeapWith(List.of(this, rows)) - empty;

        assertThat(state.budget().bytes() - chargedBefore).isBetween(used, factorMax * used);
    }

    private String name(int length) {
        return names++ + "n".repeat(length - 8);
    }

    private void createStream(String name, List<String> subjects) {
        apply(
                name,
                StreamCommand.newBuilder()
                        .setCreate(StreamConfig.newBuilder()
                                .setName(name)
                                .addAllSubjects(subjects)
                                .setMaxMsgs(-1)
                                .setMaxBytes(-1)
                                .setMaxMsgSize(-1)
                                .setAllowMsgTtl(true)
                                .setAllowMsgSchedules(true)
                                .setNumReplicas(1)));
        state.streams().drainEvents();
        gateway.onStream(state.streams().get(ACCOUNT, name).config());
    }

    /** Returns when the first scan has ended. */
    private void createConsumer(ConsumerConfig.Builder config) {
        apply(CommandProto.newBuilder()
                .setPutConsumer(PutConsumerProto.newBuilder()
                        .setAccount(ACCOUNT)
                        .setStream("S")
                        .setName(config.getName())
                        .setConfig(config)));
        Query info = Query.newBuilder()
                .setStream("S")
                .setConsumerInfo(ConsumerQuery.newBuilder().setName(config.getName()))
                .build();
        List<QueryReply> replies = new ArrayList<>();
        leader.term
                .deliveries()
                .onQuery(ACCOUNT, () -> true, consumers -> consumers.query(ACCOUNT, info, () -> true, replies::add));
        leader.runUntil(() -> !replies.isEmpty());
        assertThat(replies.get(0).getConsumers(0).getNumPending()).isEqualTo(100);
    }

    private void apply(String stream, StreamCommand.Builder command) {
        apply(CommandProto.newBuilder().setStream(command.setAccount(ACCOUNT).setName(stream)));
    }

    /** Through its bytes, so that it shares no strings with other commands. */
    private void apply(CommandProto.Builder command) {
        ByteString entry = Batch.newBuilder()
                .setGateway("a")
                .setIncarnation(1)
                .setNumber(++index)
                .setTimeNanos(leader.now())
                .addCommands(command)
                .build()
                .toByteString();
        store.changing().lock();
        try {
            leader.term.submit(BatchApplier.apply(LeaderFixture.TERM, index, Batch.parseFrom(entry), state)
                    .effects());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        } finally {
            store.changing().unlock();
        }
        store.applied(state, new LogPosition(LeaderFixture.TERM, index), entry.size());
        leader.run();
    }
}
