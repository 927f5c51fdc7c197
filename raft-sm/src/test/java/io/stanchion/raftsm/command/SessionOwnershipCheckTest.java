package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.CloseSessionProto;
import io.stanchion.proto.command.CloseSubscriptionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.command.PingSessionProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.Refusal.Code;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SubscribeProto;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.model.MachineState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Client IDs, connection IDs and inboxes are public. Only the user shows whose session a command may change. */
final class SessionOwnershipCheckTest {
    private static final ByteString CONN_ID = ByteString.copyFromUtf8("connection");
    private static final String UNRESTRICTED = "";

    private final MachineState state = new MemoryStore().restore();

    private ReplyProto apply(String restrictedUser, CommandProto.Builder command) {
        CommandProto proto = command.setRestrictedUser(restrictedUser).build();
        return SessionOwnershipCheck.apply(proto, CommandCodec.decode(proto), new EntryMetadata(1, 1, 0), state)
                .reply();
    }

    private Code refusal(String restrictedUser, CommandProto.Builder command) {
        return apply(restrictedUser, command).getRefusal().getCode();
    }

    private static CommandProto.Builder open(String clientId, String user, long replaces) {
        return CommandProto.newBuilder()
                .setOpenSession(OpenSessionProto.newBuilder()
                        .setClientId(clientId)
                        .setConnId(CONN_ID)
                        .setUser(user)
                        .setReplaces(replaces));
    }

    private static CommandProto.Builder subscribe() {
        return CommandProto.newBuilder()
                .setSubscribe(SubscribeProto.newBuilder()
                        .setClientId("shop")
                        .setChannel("orders")
                        .setInbox("in")
                        .setAckInbox("ack")
                        .setMaxInFlight(1)
                        .setAckWaitSecs(30));
    }

    private static CommandProto.Builder unsubscribe(String clientId) {
        return CommandProto.newBuilder()
                .setCloseSubscription(CloseSubscriptionProto.newBuilder()
                        .setClientId(clientId)
                        .setChannel("orders")
                        .setInbox("ack"));
    }

    private static CommandProto.Builder close() {
        return CommandProto.newBuilder()
                .setCloseSession(CloseSessionProto.newBuilder().setClientId("shop"));
    }

    private static CommandProto.Builder ping() {
        return CommandProto.newBuilder()
                .setPingSession(PingSessionProto.newBuilder().setConnId(CONN_ID));
    }

    private boolean isStored(PublisherProto.Builder publisher) {
        AppendProto.Builder append = AppendProto.newBuilder()
                .setChannel("orders")
                .addPublishers(publisher.setCount(1))
                .setRecords(ByteString.copyFrom(new byte[1]));
        return !apply(UNRESTRICTED, CommandProto.newBuilder().setAppend(append)).hasAppend();
    }

    @Test
    void shouldKnowTheInboxPrefixesOfAUserUntilItsLastSessionEnds() {
        QualifiedName ann = new QualifiedName(QualifiedName.HOME, "ann");
        for (String clientId : List.of("shop", "other")) {
            CommandProto.Builder open = open(clientId, "ann", 0);
            open.getOpenSessionBuilder().addInboxPrefixes("_INBOX.").addInboxPrefixes(clientId + ".");
            apply("ann", open);
        }
        apply("ann", close());

        assertThat(state.sessionTable().hasInboxes(ann, "_INBOX.")).isTrue();
        assertThat(state.sessionTable().hasInboxes(ann, "other.")).isTrue();
        assertThat(state.sessionTable().hasInboxes(ann, "shop.")).isFalse();
        assertThat(state.sessionTable().hasInboxes(new QualifiedName("BILLING", "ann"), "_INBOX."))
                .isFalse();
    }

    @Test
    void shouldRefuseEveryCommandOfARestrictedUserForTheSessionOfAnother() {
        apply("ann", open("shop", "ann", 0));
        long session = state.session("shop").number();

        assertThat(refusal("bob", subscribe())).isEqualTo(Code.NOT_PERMITTED);
        assertThat(refusal("ann", subscribe())).isEqualTo(Code.NONE);
        assertThat(refusal("bob", unsubscribe("shop"))).isEqualTo(Code.NOT_PERMITTED);
        assertThat(refusal("bob", unsubscribe("other"))).isEqualTo(Code.UNKNOWN_CLIENT);
        assertThat(refusal("bob", close())).isEqualTo(Code.NOT_PERMITTED);
        assertThat(refusal("bob", ping())).isEqualTo(Code.SESSION_REPLACED);
        assertThat(refusal("bob", open("shop", "bob", session))).isEqualTo(Code.CLIENT_ID_REGISTERED);
        assertThat(isStored(PublisherProto.newBuilder().setRestrictedUser("bob").setConnId(CONN_ID)))
                .isFalse();
        assertThat(isStored(PublisherProto.newBuilder().setRestrictedUser("bob").setClientId("shop")))
                .isFalse();
        assertThat(state.session("shop").subscriptions()).hasSize(1);
    }

    @Test
    void shouldLetTheOwnerReplaceItsSessionAndAnUnrestrictedUserCloseIt() {
        apply("ann", open("shop", "ann", 0));

        assertThat(refusal("ann", open("shop", "ann", state.session("shop").number())))
                .isEqualTo(Code.NONE);
        assertThat(refusal(UNRESTRICTED, close())).isEqualTo(Code.NONE);
    }

    @Test
    void shouldFindTheSessionOfAUserWhoseConnectionIdWasTakenFirst() {
        apply("bob", open("spy", "bob", 0));
        apply("zoe", open("shop", "zoe", 0));

        assertThat(refusal("zoe", ping())).isEqualTo(Code.NONE);
        assertThat(isStored(PublisherProto.newBuilder().setRestrictedUser("zoe").setConnId(CONN_ID)))
                .isTrue();
    }

    @Test
    void shouldRecordThatTheOwnerWasRestrictedAfterItConnected() {
        apply(UNRESTRICTED, open("shop", "ann", 0));

        apply("ann", subscribe());

        assertThat(state.session("shop").login()).isEqualTo(new Login("ann", true));
    }

    private static CommandProto.Builder durable(String queueGroup) {
        CommandProto.Builder command = subscribe();
        command.getSubscribeBuilder().setDurableName("worker").setQueueGroup(queueGroup);
        return command;
    }

    /** Subscribes in a session of its own, which is closed afterwards. */
    private Code visit(String user, CommandProto.Builder subscribe) {
        apply(user, open("shop", user, 0));
        Code code = refusal(user, subscribe);
        apply(user, close());
        return code;
    }

    @Test
    void shouldKeepAnOfflineDurableForItsUserUntilTheClientIdIsAssignedToAnother() {
        CommandProto.Builder takeOver = durable("");
        takeOver.getSubscribeBuilder().setMayTakeOver(true);

        assertThat(visit("ann", durable(""))).isEqualTo(Code.NONE);
        assertThat(visit("bob", durable(""))).isEqualTo(Code.DURABLE_OF_ANOTHER_USER);
        assertThat(visit("ann", durable(""))).isEqualTo(Code.NONE);
        assertThat(visit("bob", takeOver)).isEqualTo(Code.NONE);
        assertThat(visit("ann", durable(""))).isEqualTo(Code.DURABLE_OF_ANOTHER_USER);
    }

    @Test
    void shouldLetAnyUserResumeAQueueGroupOrADurableWithoutAUser() {
        visit(UNRESTRICTED, durable(""));
        visit("ann", durable("workers"));

        assertThat(visit("bob", durable(""))).isEqualTo(Code.NONE);
        assertThat(visit("bob", durable("workers"))).isEqualTo(Code.NONE);
    }
}
