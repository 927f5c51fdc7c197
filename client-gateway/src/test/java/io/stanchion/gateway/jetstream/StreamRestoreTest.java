package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.JetStreamFixture.INBOX;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.jetstream.archive.ArchiveWriter;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.stream.StreamReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An archive is no way around the rules for a publisher. */
class StreamRestoreTest {
    private final JetStreamFixture js = new JetStreamFixture();
    private final PublishingClient user = JetStreamFixture.user("user", "$JS.> _INBOX.> t.*", "_INBOX.> t.*");

    private void sendArchive(String headers, int dataBytes) {
        js.send(
                user,
                "$JS.API.STREAM.RESTORE.T",
                INBOX,
                "",
                "{'config':{'subjects':['t.*'],'allow_msg_schedules':true}}");
        js.applied(StreamReply.newBuilder());
        Subject subject = Subject.of(js.answer().replaceAll(".*'deliver_subject':'([^']*)'.*", "$1"));
        ArchiveWriter writer = new ArchiveWriter(JsonNodeFactory.instance.objectNode(), List.of(), 1);
        writer.writeMessage(
                StoredMessage.newBuilder()
                        .setSequence(7)
                        .setTimeNanos(1)
                        .setSubject(ByteString.copyFromUtf8("t.plan"))
                        .setHeaders(ByteString.copyFromUtf8("NATS/1.0\r\n" + headers + "\r\n\r\n"))
                        .setData(ByteString.copyFrom(new byte[dataBytes]))
                        .build(),
                dataBytes);
        writer.writeEnd();
        js.router.publish(new Message(
                subject, Subject.of(INBOX), 0, Unpooled.wrappedBuffer(writer.take(Integer.MAX_VALUE)), null, user));
    }

    private void assertDiscarded(String problem) {
        assertThat(js.log.commands.get(1).getStream().getLoad().hasDiscard()).isTrue();
        js.applied(StreamReply.newBuilder());
        assertThat(js.answer()).contains("message 7: ", problem);
    }

    @ParameterizedTest
    @CsvSource({
        "true, t.out, t.in, UTC, ''",
        "true, other, t.in, UTC, permission to publish",
        "true, other, t.in, Only/AtTheLeader, permission to publish",
        "true, t.out, other, UTC, permission to subscribe",
        "false, other, another, UTC, ''"
    })
    void shouldApplyStrictPermissionsToASchedule(
            boolean isStrict, String target, String source, String zone, String problem) {
        js.hasStrictPermissions = isStrict;

        sendArchive(
                "Nats-Schedule: @hourly\r\nNats-Schedule-Target: " + target + "\r\nNats-Schedule-Source: " + source
                        + "\r\nNats-Schedule-Time-Zone: " + zone,
                0);

        if (problem.isEmpty()) {
            assertThat(js.answer()).isEmpty();
        } else {
            assertDiscarded(problem);
        }
    }

    @Test
    void shouldRefuseAMessageAboveMaxPayload() {
        sendArchive("K: v", JetStreamFixture.PAYLOAD_BYTES_MAX + 1);

        assertDiscarded("raise max_payload");
    }
}
