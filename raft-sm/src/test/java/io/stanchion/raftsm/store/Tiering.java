package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ConfigureProto;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.PurgeChannelProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.limits.TierPolicy;
import io.stanchion.raftsm.remote.DirectoryRemoteStorage;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.raftsm.tier.ObjectCollector;
import io.stanchion.raftsm.tier.Offloader;
import io.stanchion.raftsm.tier.TierContext;
import io.stanchion.raftsm.tier.TierMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Replicas on real stores, whose leader offloads to a directory on the calling thread. The test moves the clock. */
final class Tiering implements AutoCloseable {
    static final long SECOND = 1_000_000_000L;
    static final long GRACE_NANOS = 100 * SECOND;
    static final int OBJECT_BYTES = 16 << 10;

    private static final StoreSettings SMALL = new StoreSettings(0, 64 << 10, 64 << 10, 1 << 20, 1 << 20, 50);

    final List<StoredReplica> replicas = new ArrayList<>();
    final Path objects;
    long nowNanos = 1_000 * SECOND;

    /** Runs before each call of the object store and each proposal, and may throw. */
    Runnable beforeStep = () -> {};

    volatile boolean returnsWrongBytes;

    private final RemoteStorage storage;
    final TierContext context;
    private final List<Batch> log = new ArrayList<>();
    private final List<Long> terms = new ArrayList<>();
    private long term;
    private Offloader offloader;

    Tiering(Path directory, int nodes, Encryption encryption, TierPolicy.Local limits) throws IOException {
        objects = Files.createDirectories(directory.resolve("objects"));
        storage = new DirectoryRemoteStorage(objects);
        for (int i = 0; i < nodes; i++) {
            replicas.add(new StoredReplica(directory.resolve("node" + i), SMALL, encryption));
        }
        TierPolicy policy = new TierPolicy(limits, Map.of(), Map.of(), OBJECT_BYTES, GRACE_NANOS);
        context = new TierContext(
                policy, new FaultyStorage(), this::propose, () -> term, () -> nowNanos, new TierMetrics());
        elect();
    }

    static CommandProto.Builder append(String channel, List<ByteString> records) {
        return CommandProto.newBuilder()
                .setAppend(AppendProto.newBuilder()
                        .setChannel(channel)
                        .addPublishers(
                                PublisherProto.newBuilder().setAdmin(true).setCount(records.size()))
                        .setRecords(Runs.records(records)));
    }

    static CommandProto purge(String channel, long last) {
        return CommandProto.newBuilder()
                .setPurgeChannel(
                        PurgeChannelProto.newBuilder().setChannel(channel).setLast(last))
                .build();
    }

    StoredReplica leader() {
        return replicas.get((int) (term % replicas.size()));
    }

    void elect() {
        term++;
        offloader = new Offloader(context, leader().store().tiers(), term, Runnable::run);
        apply(StreamCommands.TICK); // the first entry of the term
    }

    void crashLeader() throws IOException {
        leader().crashAndRestart(log, entry -> terms.get((int) entry.getNumber() - 1));
        elect();
    }

    private Future<ReplyProto> propose(CommandProto command) {
        beforeStep.run();
        return CompletableFuture.completedFuture(apply(command));
    }

    ReplyProto apply(CommandProto command) {
        Batch entry = StreamCommands.entry(log.size() + 1L, nowNanos, command);
        assertThat(BatchApplier.check(entry)).isEmpty();
        log.add(entry);
        terms.add(term);
        BatchApplier.Result result = leader().apply(term, entry);
        for (StoredReplica replica : replicas) {
            if (replica != leader()) {
                assertThat(replica.apply(term, entry).reply()).isEqualTo(result.reply());
                assertThat(replica.state().comparison().digest())
                        .isEqualTo(leader().state().digest());
            }
        }
        return StreamCommands.replyOf(result);
    }

    void apply(String stream, StreamCommand.Builder command) {
        apply(CommandProto.newBuilder()
                .setStream(command.setAccount(StreamCommands.ACCOUNT).setName(stream))
                .build());
    }

    void expose(String channel) {
        JetStreamSettings.Builder jetStream = JetStreamSettings.newBuilder()
                .setEnabled(true)
                .setHomeAccount(StreamCommands.ACCOUNT)
                .addExpose(channel);
        apply(CommandProto.newBuilder()
                .setConfigure(ConfigureProto.newBuilder()
                        .setSettings(SettingsProto.newBuilder().setJetstream(jetStream)))
                .build());
    }

    void offload() throws IOException, InterruptedException {
        boolean hasBacklog = true;
        while (hasBacklog) {
            hasBacklog = runPass();
        }
    }

    boolean runPass() throws IOException, InterruptedException {
        return offloader.runPass();
    }

    TierMetrics.Inventory collect() throws IOException, InterruptedException {
        return ObjectCollector.collect(context, leader().store().tiers());
    }

    void collectAfterGrace() throws IOException, InterruptedException {
        collect();
        nowNanos += GRACE_NANOS + SECOND;
        collect();
    }

    Tiers.Summary summary() {
        return leader().store().tiers().query(Tiers::summary);
    }

    List<String> keys() throws IOException {
        List<String> keys = new ArrayList<>();
        storage.list("", object -> keys.add(object.key()));
        return keys;
    }

    /** The records of both tiers by sequence, read as a client's are. */
    Map<Long, ByteString> read(StoredReplica replica, Channel channel) {
        replica.store().runs().fetchFrom(storage);
        Map<Long, ByteString> found = new TreeMap<>();
        WaitingReader.offline(replica.store().runs())
                .read(
                        channel.id(),
                        channel.first(),
                        channel.last(),
                        (sequence, timestampNanos, record) -> found.put(sequence, record));
        return found;
    }

    @Override
    public void close() throws IOException {
        for (StoredReplica replica : replicas) {
            replica.close();
        }
    }

    final class FaultyStorage implements RemoteStorage {
        @Override
        public void put(String key, byte[] content) throws IOException {
            beforeStep.run();
            storage.put(key, content);
        }

        @Override
        public byte[] get(String key, long offset, int length) throws IOException {
            beforeStep.run();
            return returnsWrongBytes ? new byte[length] : storage.get(key, offset, length);
        }

        @Override
        public boolean startsWith(String key, byte[] content) throws IOException {
            return Arrays.equals(get(key, 0, content.length), content);
        }

        @Override
        public void list(String prefix, RemoteStorage.Visitor visitor) throws IOException {
            beforeStep.run();
            storage.list(prefix, visitor);
        }

        @Override
        public void delete(String key) throws IOException {
            beforeStep.run();
            storage.delete(key);
        }

        @Override
        public void close() {}
    }
}
