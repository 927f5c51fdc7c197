package io.stanchion.node.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.Command;
import io.stanchion.raftsm.command.SetChannelLimits;
import io.stanchion.raftsm.command.SetPatternLimits;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InSuite(Suite.MODES)
class DirectoryLoaderIT {
    private static final String KEY = "secret";
    private static final int LAST = 4_999;
    private static final ChannelRow ORDERS = new ChannelRow(7, "orders", LAST, 0, 0, 0);
    private static final ChannelRow EXPIRED = new ChannelRow(9, "expired", 41, 0, 0, 0);
    private static final ClientInfo ALICE = client("alice");

    @TempDir
    private Path root;

    private static ClientInfo client(String id) {
        return ClientInfo.newBuilder()
                .setId(id)
                .setHeartbeatInbox("_INBOX." + id)
                .setConnId(ByteString.copyFromUtf8(id))
                .setUser("user of " + id)
                .setRestricted(true)
                .build();
    }

    private static SubState.Builder online(long id, String clientId) {
        return SubState.newBuilder()
                .setId(id)
                .setClientId(clientId)
                .setInbox("_INBOX." + id)
                .setAckInbox("_INBOX.stan-ack-prod." + id)
                .setMaxInFlight(5)
                .setAckWaitSecs(30)
                .setUser("user of " + clientId)
                .setLastSent(200);
    }

    private static SubscriptionRow row(SubState.Builder state, long firstPending, long lastPending) {
        return new SubscriptionRow(ORDERS.id(), state.build(), SequenceRanges.of(firstPending, lastPending));
    }

    private static ByteString record(long sequence) {
        return MsgProto.newBuilder()
                .setData(ByteString.copyFromUtf8("message " + sequence))
                .build()
                .toByteString();
    }

    private static TestDatabase fill(List<ClientInfo> clients, List<SubscriptionRow> subscriptions) throws Exception {
        TestDatabase database = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        try (Connection connection = database.sqlSource().connect();
                SqlRowWriter writer =
                        new SqlRowWriter(database.sqlSource(), connection, new PayloadEncryption(KEY, false))) {
            writer.putServerInfo("prod", StanSubjects.DISCOVER_PREFIX);
            writer.putChannels(List.of(ORDERS, EXPIRED));
            for (long sequence = 100; sequence <= LAST; sequence++) {
                writer.addMessage(ORDERS, sequence, 1_000 + sequence / 3, record(sequence));
            }
            writer.putClients(clients);
            writer.putSubscriptions(subscriptions);
            writer.flush();
            connection.commit();
        }
        return database;
    }

    private DirectoryLoader newLoader(String clusterId) throws Exception {
        try (CacheDirectory directory = CacheDirectory.open(root)) {
            directory.keepOnlyDatabase();
        }
        ConfigLoader.Run run = (ConfigLoader.Run)
                new ConfigLoader(ProgramName.STANCHION).load(new String[] {"-cid", clusterId, "-dir", root.toString()});
        return new DirectoryLoader(run.config(), root);
    }

    private void load(TestDatabase database, String clusterId, String key, Command... afterwards) throws Exception {
        try (DatabaseSnapshot snapshot = new DatabaseSnapshot(database.sqlSource(), key);
                DirectoryLoader loader = newLoader(clusterId)) {
            loader.load(snapshot, List.of(afterwards));
            loader.finish();
        }
    }

    @Test
    void shouldKeepAllMessagesAndTimestampsIfOneIsFromTheFuture() throws Exception {
        long now = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
        long minute = TimeUnit.MINUTES.toNanos(1);
        List<Long> written =
                List.of(now - 3 * minute, now + TimeUnit.DAYS.toNanos(365), now - 2 * minute, now - minute);
        TestDatabase database = fill(List.of(), List.of());
        database.execute("DELETE FROM Messages");
        try (Connection connection = database.sqlSource().connect();
                SqlRowWriter writer =
                        new SqlRowWriter(database.sqlSource(), connection, new PayloadEncryption(KEY, false))) {
            for (int i = 0; i < written.size(); i++) {
                writer.addMessage(ORDERS, LAST + i, written.get(i), record(i));
            }
            writer.flush();
            connection.commit();
        }
        OwnLimitsProto limits =
                OwnLimitsProto.newBuilder().setMaxAgeNanos(30 * minute).build();

        for (String cache : List.of("empty", "reused")) {
            load(database, "prod", KEY, new SetChannelLimits("orders", 0, limits, false));

            OfflineDatabaseReader.read(root.resolve("db"), Encryption.off(), null, (state, messages) -> {
                Channel orders = state.channel("orders");
                List<Long> loaded = new ArrayList<>();
                messages.read(
                        orders.id(), orders.first(), orders.last(), (sequence, nanos, record) -> loaded.add(nanos));
                assertThat(loaded).as("the cache was %s", cache).isEqualTo(written);
                assertThat(orders.messages().firstSince(now - minute)).isEqualTo(orders.last());
                assertThat(orders.messages().clockSteps().agingSinceNanos(LAST + 1, written.get(1)))
                        .isBetween(now, now + 10 * minute);
                return state;
            });
        }
    }

    @Test
    void shouldReuseNothingButTheMessagesOfAnEarlierLoad() throws Exception {
        TestDatabase database = fill(
                List.of(ALICE),
                List.of(row(online(1, "alice").setDurableName("d").setIsDurable(true), 150, 150)));
        OwnLimitsProto limits = OwnLimitsProto.newBuilder().setMaxMessages(LAST).build();
        load(
                database,
                "prod",
                KEY,
                new SetChannelLimits("orders", 0, limits, false),
                new SetPatternLimits(">", limits, false));

        database.execute("DELETE FROM Clients", "DELETE FROM Subscriptions", "UPDATE Messages SET data = 'unreadable'");
        load(database, "prod", KEY);

        OfflineDatabaseReader.read(root.resolve("db"), Encryption.off(), null, (state, messages) -> {
            assertThat(state.sessionCount()).isZero();
            assertThat(state.channel("orders").consumers()).isEmpty();
            assertThat(state.channel("orders").limits().limitMessages()).isFalse();
            assertThat(state.totals().messages()).isEqualTo(LAST - 99);
            return state;
        });
    }

    @Test
    void shouldKeepMessagesSessionsAndConsumersWithTheirOwners() throws Exception {
        List<SubscriptionRow> ours = List.of(
                row(online(1, "alice"), 198, 199),
                row(online(2, "alice").setDurableName("d").setIsDurable(true), 150, 150),
                row(online(3, "alice").setQueueGroup("a:b"), 101, 102),
                row(online(4, "alice").setQueueGroup("a:b"), 103, 104));
        SubState.Builder ofOldServer =
                online(5, "bob").setAckInbox("_INBOX.x").setDurableName("d").setIsDurable(true);
        List<SubscriptionRow> all = new ArrayList<>(ours);
        all.add(row(ofOldServer, 90, 110));

        load(fill(List.of(ALICE, client("bob")), all), "prod", KEY);

        OfflineDatabaseReader.read(root.resolve("db"), Encryption.off(), null, (state, messages) -> {
            assertThat(state.sessionCount()).isOne();
            assertThat(SqlRowMapper.client(state.session("alice"))).isEqualTo(ALICE);
            assertThat(SqlRowMapper.channel(state.channel("expired"), EXPIRED.id()))
                    .isEqualTo(EXPIRED);
            Channel orders = state.channel("orders");
            List<SubscriptionRow> loaded = orders.consumers().stream()
                    .flatMap(consumer -> SqlRowMapper.subscriptions(consumer, ORDERS.id(), true).stream())
                    .toList();
            assertThat(loaded.stream().filter(row -> !row.state().getIsClosed()).map(DirectoryLoaderIT::withoutId))
                    .containsExactlyInAnyOrderElementsOf(
                            ours.stream().map(DirectoryLoaderIT::withoutId).toList());
            assertThat(loaded)
                    .filteredOn(row -> row.state().getIsClosed())
                    .singleElement()
                    .satisfies(row -> {
                        assertThat(row.pending()).hasToString("100..110");
                        assertThat(row.state().getUser()).isEqualTo("user of bob");
                    });
            List<Long> intact = new ArrayList<>();
            messages.read(orders.id(), 1, LAST, (sequence, nanos, record) -> {
                if (nanos == 1_000 + sequence / 3 && record.equals(record(sequence))) {
                    intact.add(sequence);
                }
            });
            assertThat(intact)
                    .isEqualTo(LongStream.rangeClosed(100, LAST).boxed().toList());
            return state;
        });
    }

    private static SubscriptionRow withoutId(SubscriptionRow row) {
        return new SubscriptionRow(
                row.channelId(), row.state().toBuilder().clearId().build(), row.pending());
    }

    @Test
    void shouldLeaveNoUsableDirectoryIfTheDatabaseIsWrong() throws Exception {
        TestDatabase database = fill(List.of(), List.of());

        assertThatThrownBy(() -> load(database, "other", KEY)).hasMessageContaining("belongs to cluster prod");
        assertThatThrownBy(() -> load(database, "prod", "wrong"))
                .hasMessageContaining("cannot be decrypted with this key");
        database.execute("DELETE FROM Messages WHERE seq = 3000");
        assertThatThrownBy(() -> load(database, "prod", KEY)).hasMessageContaining("lacks message 3000");
        assertThat(root.resolve("identity")).doesNotExist();
    }
}
