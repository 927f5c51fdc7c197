package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.ImportDurableProto;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.budget.MemoryStatus;
import io.stanchion.raftsm.model.EndReason;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.SubscriptionOptions;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private static final long MAX_BYTES = 4 << 20;
    private static final long OBJECTS_MAX_BYTES = MAX_BYTES / 16 * 11;
    private static final String LONG = "n".repeat(1_000);
    private static final String OK = "";

    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private int ackInboxes;

    @BeforeEach
    void configure() {
        limit(MAX_BYTES);
    }

    private void limit(long maxBytes) {
        apply(new Configure(
                ReplicatedSettings.from(
                        SettingsProto.newBuilder().setMaxMemoryBytes(maxBytes).build()),
                0));
    }

    /** Returns the error. */
    private String apply(Command command) {
        return StanErrors.of(
                command.apply(new EntryMetadata(1, 1, 0), state).reply().getRefusal());
    }

    private String connect(String clientId, String user, long source) {
        return apply(new OpenSession(
                SessionRecord.newBuilder()
                        .setClientId(clientId)
                        .setUser(user)
                        .setSource(source)
                        .build(),
                0));
    }

    private String subscribe(String clientId, String durable) {
        return subscribe(clientId, durable, "inbox");
    }

    private String subscribe(String clientId, String durable, String inbox) {
        String channel = new QualifiedName(QualifiedName.of(clientId).account(), "orders").toString();
        return apply(new Subscribe(
                clientId,
                channel,
                LONG,
                durable,
                new SubscriptionOptions(inbox, "ack." + ++ackInboxes, 1, 30),
                new StartPosition(0, 0, 0),
                ""));
    }

    /** Returns the error that ends it. */
    private static String repeatUntilRefused(IntFunction<String> request) {
        for (int i = 0; i < 10_000; i++) {
            String error = request.apply(i);
            if (!error.isEmpty()) {
                return error;
            }
        }
        throw new AssertionError("nothing was refused");
    }

    private String fill(String clientId, String user, long source) {
        assertThat(connect(clientId, user, source)).isEqualTo(OK);
        return repeatUntilRefused(i -> subscribe(clientId, clientId + i));
    }

    private void restart() {
        store.write(state.drainChanges());
        state = store.restore();
    }

    @Test
    void shouldKeepLongNamesOutOfRepliesWhichAreNotCharged() {
        connect("a", "ann", 1);
        assertThat(subscribe("a", LONG, LONG)).isEqualTo(OK);

        Command close = new CloseSubscription("a", "orders", "ack.1", EndReason.UNSUBSCRIBE);

        assertThat(close.apply(new EntryMetadata(1, 1, 0), state).reply().getSerializedSize())
                .isBetween(300, 500);
    }

    @Test
    void shouldGiveAUserFourFifthsAndLeaveTheRestToOthers() {
        assertThat(fill("a", "ann", 1))
                .contains("memory limit reached: this user has used up its share", "streaming.max_memory");
        assertThat(state.budget().bytes()).isBetween(OBJECTS_MAX_BYTES * 79 / 100, OBJECTS_MAX_BYTES * 81 / 100);

        connect("elsewhere", "ann", 2);
        assertThat(subscribe("elsewhere", LONG)).contains("this user");
        connect("b", "ben", 1);
        assertThat(subscribe("b", LONG)).isEqualTo(OK);
    }

    @Test
    void shouldCountEachNetworkAsAUserWithoutLogins() {
        fill("a", "", 1);

        connect("b", "", 2);
        assertThat(subscribe("b", LONG)).isEqualTo(OK);
    }

    @Test
    void shouldLeaveMemoryForOtherAccountsHoweverManyUsersOneHas() {
        for (int i = 0; i < 9; i++) {
            fill("SHOP/client" + i + "-", "user" + i, 1);
        }

        assertThat(fill("SHOP/last", "last", 1)).contains("this account");
        connect("NEWS/client", "user0", 1);
        assertThat(subscribe("NEWS/client", LONG)).isEqualTo(OK);
    }

    @Test
    void shouldChargeOfflineDurablesToTheirUserAfterARestart() {
        fill("a", "ann", 1);
        apply(new CloseSession("a"));
        MemoryStatus before = state.budget().status(10);
        restart();

        assertThat(state.budget().status(10)).isEqualTo(before);
        assertThat(before.objects().largestOwners())
                .extracting(holder -> holder.owner().user())
                .containsExactly("ann");
        assertThat(MachineState.memoryBytesOf(store.rows()))
                .isEqualTo(state.budget().bytes());
        connect("a", "ann", 1);
        assertThat(subscribe("a", LONG)).contains("this user");
    }

    @Test
    void shouldLetClientsConnectResumeAndUnsubscribeBeyondALoweredBudget() {
        fill("a", "ann", 1);
        apply(new CloseSession("a"));
        limit(MAX_BYTES / 4);
        restart();

        assertThat(connect("another-id", "ann", 1)).isEqualTo(OK);
        assertThat(subscribe("another-id", "new")).contains("the cluster has");
        assertThat(subscribe("another-id", "a0", "a.longer.inbox.than.before")).isEqualTo(OK);
        long before = state.budget().bytes();
        assertThat(apply(new CloseSubscription("another-id", "orders", "ack." + ackInboxes, EndReason.UNSUBSCRIBE)))
                .isEqualTo(OK);
        assertThat(state.budget().bytes()).isLessThan(before);
    }

    @Test
    void shouldNotLetResumedDurablesGrowBeyondTheShare() {
        fill("a", "ann", 1);
        apply(new CloseSession("a"));
        connect("a", "ann", 1);

        assertThat(repeatUntilRefused(i -> subscribe("a", "a" + i, LONG))).contains("this user");
        long full = state.budget().bytes();
        for (int i = 0; i < 8; i++) {
            apply(new CloseSession("a"));
            connect("a", "ann", 1);
            for (int durable = 100; durable < 200; durable++) {
                assertThat(subscribe("a", "a" + durable)).isEqualTo(OK);
            }
        }
        assertThat(state.budget().bytes())
                .isLessThanOrEqualTo(OBJECTS_MAX_BYTES * 81 / 100)
                .isGreaterThan(full / 2);
    }

    @Test
    void shouldLimitSessionsInBytes() {
        assertThat(repeatUntilRefused(i -> connect("client" + i, "ann", i))).contains("this user");
        assertThat(connect("other", "ben", 1)).isEqualTo(OK);
    }

    @Test
    void shouldChargeAChannelToThePublisherThatCreatesIt() {
        connect("a", "ann", 1);
        connect("b", "ben", 1);

        assertThat(repeatUntilRefused(i -> publish("a", LONG + i))).contains("this user");
        assertThat(publish("a", LONG + 0)).isEqualTo(OK);
        assertThat(publish("b", LONG)).isEqualTo(OK);
    }

    private String publish(String clientId, String channel) {
        ChannelAppend append = new ChannelAppend(
                channel,
                List.of(new ChannelAppend.Publisher(ByteString.EMPTY, clientId, 1, false, Login.ANONYMOUS, 0, 0, 0)),
                ByteString.copyFrom(new byte[1]));
        return append.apply(new EntryMetadata(1, 1, 0), state).reply().getAppend().getRefusedList().stream()
                .map(refused -> StanErrors.of(refused.getRefusal()))
                .findFirst()
                .orElse(OK);
    }

    @Test
    void shouldGiveEverythingBackWhenItIsDeleted() {
        fill("a", "ann", 1);

        apply(new DeleteChannel("orders", 0, true));
        apply(new CloseSession("a"));

        assertThat(state.budget().bytes()).isZero();
    }

    @Test
    void shouldRefuseAnImportThatDoesNotFitInsteadOfCuttingIt() {
        apply(new CreateChannel("orders"));
        ImportDurableProto.Builder scattered = imported("scattered");
        for (long sequence = 1; sequence < 10_000; sequence += 2) {
            scattered.addPending(sequence).addPending(0);
        }

        assertThat(apply(ImportDurable.from(scattered.build()))).contains("memory limit");
        assertThat(state.totals().subscriptions()).isZero();
        assertThat(repeatUntilRefused(
                        i -> apply(ImportDurable.from(imported(LONG + i).build()))))
                .contains("memory limit");
        assertThat(apply(ImportDurable.from(imported(LONG + 0).build())))
                .as("once more")
                .isEqualTo(OK);
    }

    private static ImportDurableProto.Builder imported(String durable) {
        return ImportDurableProto.newBuilder()
                .setChannel("orders")
                .setClientId("a")
                .setDurableName(durable);
    }
}
