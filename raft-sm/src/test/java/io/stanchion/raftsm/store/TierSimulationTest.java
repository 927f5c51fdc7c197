package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stream.ConvertChannelProto;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.cipher.Plaintext;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.limits.TierPolicy;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients change a stream and a channel between any two steps of the offloader and the collector. The leader crashes or is deposed at any step, and
 * the channel is converted on the way. Each replica must return every stored message, and no object may be left at the end.
 */
@InSuite(Suite.SIMULATION)
class TierSimulationTest {
    private static final int STEPS = 150;
    private static final String CHANNEL = "orders";
    private static final String KILLED = "killed";

    private final Map<Long, Map<Long, ByteString>> published = new TreeMap<>();
    private Random random;
    private Tiering cluster;

    @Test
    void shouldLoseNoMessageAndLeakNoObject(@TempDir Path directory) {
        Seeds.of(2, 2595600681893307562L).forEach(seed -> {
            Encryption encryption = seed % 2 == 0
                    ? Encryption.off()
                    : Encryption.with(DataKey.derive("a passphrase", "orders", Aead.AES, 1));
            TierPolicy.Local limits = new TierPolicy.Local(20 * Tiering.SECOND, 8 << 10);
            try (Tiering opened = new Tiering(directory.resolve("seed-" + seed), 2, encryption, limits)) {
                cluster = opened;
                random = new Random(seed);
                published.clear();
                play();
                assertThat(Plaintext.find(cluster.objects, "secret").isEmpty()).isEqualTo(encryption.isOn());
                deleteAll();
            } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
                throw Seeds.failure(getClass(), seed, e);
            }
        });
    }

    private void play() throws IOException, InterruptedException {
        cluster.expose(CHANNEL);
        cluster.apply(StreamCommands.create(StreamCommands.config().setMaxMsgsPerSubject(5)));
        publishToChannel();
        cluster.beforeStep = this::interfere;
        for (int step = 0; step < STEPS; step++) {
            cluster.nowNanos += random.nextInt(8) * Tiering.SECOND;
            change();
            if (step == STEPS * 2 / 3) {
                cluster.apply(
                        CHANNEL,
                        StreamCommand.newBuilder().setConvertChannel(ConvertChannelProto.getDefaultInstance()));
                assertThat(stream(CHANNEL).channel().isOfJetStream()).isTrue();
            }
            work();
            check(cluster.replicas.get(random.nextInt(2)));
        }
        cluster.beforeStep = () -> {};
        publishToStream();
        cluster.nowNanos += 50 * Tiering.SECOND;
        cluster.leader().flush();
        cluster.offload();
        assertThat(cluster.summary().localBytes()).isZero();
        cluster.collectAfterGrace();
        for (int i = 0; i < cluster.replicas.size(); i++) {
            cluster.leader().flush();
            cluster.leader().store().scrub(bytes -> {});
            cluster.crashLeader(); // empties the caches
        }
        cluster.replicas.forEach(this::check);
    }

    private void work() throws IOException, InterruptedException {
        try {
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3 -> cluster.offload();
                case 4, 5 -> assertThat(cluster.collect().missing()).isZero();
                case 6 -> cluster.leader().flush();
                default -> {}
            }
        } catch (IOException | IllegalStateException e) {
            assertThat(e).hasMessageMatching(".*(" + KILLED + "|has ended)");
            cluster.crashLeader();
        }
    }

    private void interfere() {
        int dice = random.nextInt(40);
        if (dice == 0) {
            throw new IllegalStateException(KILLED);
        } else if (dice == 1) {
            cluster.elect();
        } else if (dice < 10) {
            change();
        }
    }

    private void change() {
        String name = random.nextBoolean() ? CHANNEL : StreamCommands.NAME;
        Channel channel = stream(name).channel();
        long sequence = random.nextLong(channel.first(), channel.last() + 2);
        int dice = random.nextInt(20);
        if (dice == 0) {
            cluster.apply(
                    name,
                    StreamCommand.newBuilder().setPurge(PurgeProto.newBuilder().setSequence(sequence)));
        } else if (dice < 5) {
            cluster.apply(name, StreamCommand.newBuilder().setDeleteMessage(sequence));
        } else if (channel.isOfJetStream()) {
            publishToStream();
        } else {
            publishToChannel();
        }
    }

    private String data() {
        return ("secret" + random.nextInt(1000)).repeat(1 + random.nextInt(60));
    }

    private void publishToChannel() {
        List<ByteString> records = new ArrayList<>();
        for (int i = random.nextInt(6); i >= 0; i--) {
            records.add(MsgProto.newBuilder()
                    .setData(StreamCommands.utf8(data()))
                    .build()
                    .toByteString());
        }
        cluster.apply(Tiering.append(CHANNEL, records).build());
        onPublished(CHANNEL, records);
    }

    private void publishToStream() {
        List<StreamCommands.Message> messages = new ArrayList<>();
        for (int i = random.nextInt(8); i >= 0; i--) {
            messages.add(StreamCommands.Message.of("s." + random.nextInt(1 + random.nextInt(20)), data()));
        }
        cluster.apply(StreamCommands.publish(messages));
        onPublished(
                StreamCommands.NAME,
                messages.stream()
                        .map(each -> StreamRecordCursor.of(
                                StreamCommands.utf8(each.subject()),
                                ByteString.EMPTY,
                                StreamCommands.utf8(each.data())))
                        .toList());
    }

    private void onPublished(String name, List<ByteString> records) {
        Map<Long, ByteString> all =
                published.computeIfAbsent(stream(name).channel().id(), id -> new TreeMap<>());
        records.forEach(record -> all.put(all.size() + 1L, record));
    }

    private void check(StoredReplica replica) {
        for (Stream stream : replica.state().streams().all()) {
            Channel channel = stream.channel();
            Map<Long, ByteString> expected = new TreeMap<>(published.getOrDefault(channel.id(), Map.of()));
            expected.keySet().removeIf(sequence -> !stream.content().contains(sequence));
            Map<Long, ByteString> read = cluster.read(replica, channel);
            read.keySet().retainAll(expected.keySet());
            assertThat(read).isEqualTo(expected);
            long localBytes = channel.messages().localBytes();
            assertThat(localBytes).isBetween(0L, channel.bytes());
            assertThat(localBytes == 0).isEqualTo(new Tiers(replica.state()).firstLocal(channel.id()) == 0);
        }
    }

    private void deleteAll() throws IOException, InterruptedException {
        for (String name : List.of(CHANNEL, StreamCommands.NAME)) {
            cluster.apply(name, StreamCommand.newBuilder().setDelete(DeleteStreamProto.getDefaultInstance()));
        }
        cluster.collectAfterGrace();
        assertThat(cluster.keys()).isEmpty();
        assertThat(cluster.collect().objects()).isZero();
        assertThat(cluster.summary().offloadedBytes()).isZero();
    }

    private Stream stream(String name) {
        return cluster.leader().state().streams().get(StreamCommands.ACCOUNT, name);
    }
}
