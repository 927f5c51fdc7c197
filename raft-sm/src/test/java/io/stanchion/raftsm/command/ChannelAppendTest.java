package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.AppendReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.PublishFence;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order of a publisher that reconnects. The other rules are in the scenarios. */
final class ChannelAppendTest {
    private static final long OLD = 100;
    private static final long NEW = 200;
    private static final ByteString CONN_ID = ByteString.copyFromUtf8("connection");
    private static final ByteString RECORD = ByteString.copyFrom(new byte[] {3, 4 << 3 | 2, 1, 'x'});

    private final MachineState state = new MemoryStore().restore();
    private long now = 1_000;
    private int instance;

    @BeforeEach
    void openSessions() {
        open("me", CONN_ID);
        open("plain", ByteString.EMPTY);
    }

    @Test
    void shouldRefuseAMessageFromAnOldConnectionOnceTheNewOneHasPublished() {
        assertThat(publish(CONN_ID, "", OLD)).isEqualTo(Refusal.Code.NONE);
        assertThat(publish(CONN_ID, "", NEW)).isEqualTo(Refusal.Code.NONE);

        assertThat(publish(CONN_ID, "", OLD)).isEqualTo(Refusal.Code.OVERTAKEN);
        assertThat(publish(CONN_ID, "", NEW)).isEqualTo(Refusal.Code.NONE);
        assertThat(publish(ByteString.EMPTY, "plain", OLD))
                .as("another session")
                .isEqualTo(Refusal.Code.NONE);
    }

    @Test
    void shouldRefuseAnOldConnectionOfWhichNothingWasStoredYet() {
        publish(ByteString.EMPTY, "plain", NEW);

        assertThat(publish(ByteString.EMPTY, "plain", OLD)).isEqualTo(Refusal.Code.OVERTAKEN);
    }

    @Test
    void shouldStoreAMessageWhoseConnectionIsNotKnown() {
        publish(CONN_ID, "", NEW);

        assertThat(publish(CONN_ID, "", 0)).isEqualTo(Refusal.Code.NONE);
    }

    @Test
    void shouldNotFenceAClientBecauseAnotherProgramPublishesUnderItsClientId() {
        instance = 7;
        publish(ByteString.EMPTY, "me", NEW);
        instance = 9;

        assertThat(publish(ByteString.EMPTY, "me", OLD)).isEqualTo(Refusal.Code.NONE);
    }

    @Test
    void shouldNotRefuseForEverWhenTheClockWasSetBack() {
        publish(CONN_ID, "", NEW);
        now += PublishFence.TTL_NANOS - 1;
        assertThat(publish(CONN_ID, "", OLD)).isEqualTo(Refusal.Code.OVERTAKEN);

        now++;

        assertThat(publish(CONN_ID, "", OLD)).isEqualTo(Refusal.Code.NONE);
    }

    @Test
    void shouldKeepFencingAfterTheClockOfTheLogWasSetBack() {
        long corrected = now;
        long ahead = state.advanceClock(1, now + 100 * PublishFence.TTL_NANOS);
        now = ahead;
        publish(CONN_ID, "", ahead);
        now = state.advanceClock(2, corrected + 1);

        assertThat(publish(CONN_ID, "", ahead)).isEqualTo(Refusal.Code.NONE);
        assertThat(publish(CONN_ID, "", NEW)).isEqualTo(Refusal.Code.NONE);
        assertThat(publish(CONN_ID, "", OLD)).isEqualTo(Refusal.Code.OVERTAKEN);
    }

    private void open(String clientId, ByteString connId) {
        SessionRecord session = SessionRecord.newBuilder()
                .setClientId(clientId)
                .setConnId(connId)
                .build();
        new OpenSession(session, 0).apply(new EntryMetadata(1, 1, now), state);
    }

    private Refusal.Code publish(ByteString connId, String clientId, long connectedNanos) {
        ChannelAppend append = new ChannelAppend(
                "orders",
                List.of(new ChannelAppend.Publisher(
                        connId, clientId, 1, false, Login.ANONYMOUS, connectedNanos, instance, 0)),
                RECORD);
        AppendReply reply =
                append.apply(new EntryMetadata(1, 2, now), state).reply().getAppend();
        return reply.getRefusedCount() == 0
                ? Refusal.Code.NONE
                : reply.getRefused(0).getRefusal().getCode();
    }
}
