package io.stanchion.raftsm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.stanchion.proto.record.ChannelRecord;
import io.stanchion.proto.record.QueueGroupRecord;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.proto.record.SubscriptionRow;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.CorruptRowException;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.row.RowKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Rows as early 0.1.0 builds have left them on disks. */
final class StateLoaderTest {
    private static final long ORDERS = 7;

    private final List<ChangeSet.Row> rows = new ArrayList<>(List.of(
            new ChangeSet.Row(
                    ChangeSet.Table.CHANNELS,
                    RowKeys.of(ORDERS),
                    ChannelRecord.newBuilder()
                            .setName("orders")
                            .setFirstSequence(1)
                            .setLastSequence(9)
                            .build()
                            .toByteString()),
            new ChangeSet.Row(
                    ChangeSet.Table.SESSIONS,
                    ByteString.copyFromUtf8("alice"),
                    SessionRecord.newBuilder()
                            .setClientId("alice")
                            .setNumber(1)
                            .build()
                            .toByteString())));

    private static SubscriptionRecord.Builder subscription(String ackInbox) {
        return SubscriptionRecord.newBuilder()
                .setClientId("alice")
                .setInbox("in")
                .setAckInbox(ackInbox)
                .setMaxInFlight(5)
                .setAckWaitSecs(30)
                .setOnline(true)
                .setStarted(true);
    }

    private void add(long id, SubscriptionRow.Builder row) {
        rows.add(new ChangeSet.Row(
                ChangeSet.Table.SUBSCRIPTIONS,
                RowKeys.of(ORDERS, id),
                row.build().toByteString()));
    }

    private Channel restoreOrders() {
        MachineState state = MachineState.restore(new MemoryStore(), IndexStore.EMPTY, rows);
        assertThat(MemoryStore.byKey(state.rows()))
                .as("a machine writes the rows that it was restored from")
                .containsAllEntriesOf(MemoryStore.byKey(rows));
        return Objects.requireNonNull(state.channel("orders"));
    }

    @Test
    void shouldMakeAPlainDurableAConsumerWithOneMember() {
        add(
                3,
                SubscriptionRow.newBuilder()
                        .setSubscription(subscription("ack.3")
                                .setDurableName("d")
                                .setLastSent(4)
                                .setReservedSequence(50)));

        Consumer consumer = restoreOrders().consumer(ConsumerName.of("alice", "d", ""));

        assertThat(consumer).isNotNull();
        assertThat(consumer.id()).isEqualTo(3);
        assertThat(consumer.lastSent()).isEqualTo(4);
        assertThat(consumer.members()).extracting(Subscription::ackInbox).containsExactly("ack.3");
    }

    @Test
    void shouldKeepTheOrderOfTheMembersOfAQueueGroup() {
        add(
                4,
                SubscriptionRow.newBuilder()
                        .setSubscription(subscription("ack.4").setGroup(3)));
        add(
                5,
                SubscriptionRow.newBuilder()
                        .setSubscription(subscription("ack.5").setGroup(3)));
        add(
                3,
                SubscriptionRow.newBuilder()
                        .setGroup(QueueGroupRecord.newBuilder()
                                .setName("g")
                                .setLastSent(6)
                                .setReservedSequence(60)
                                .addMembers(5)
                                .addMembers(4)));

        Consumer consumer = restoreOrders().consumer(ConsumerName.of("anybody", "", "g"));

        assertThat(consumer).isNotNull();
        assertThat(consumer.lastSent()).isEqualTo(6);
        assertThat(consumer.members()).extracting(Subscription::id).containsExactly(5L, 4L);
    }

    @Test
    void shouldCallARowCorruptThatCannotBeRead() {
        rows.add(new ChangeSet.Row(ChangeSet.Table.CHANNELS, RowKeys.of(8), ByteString.copyFromUtf8("\u0001")));

        assertThatThrownBy(this::restoreOrders).isInstanceOf(CorruptRowException.class);
    }

    /**
     * A bug leaves the same rows on all nodes. If that counted as corruption, all nodes would quarantine their data.
     */
    @Test
    void shouldNotCallRowsCorruptThatDoNotFitTogether() {
        add(
                4,
                SubscriptionRow.newBuilder()
                        .setSubscription(subscription("ack.4").setGroup(3)));

        assertThatThrownBy(this::restoreOrders)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("do not fit together");
    }
}
