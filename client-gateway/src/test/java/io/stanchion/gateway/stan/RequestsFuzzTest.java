package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.Parser;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.stan.Ack;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.PubAck;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.UnsubscribeRequest;
import io.stanchion.testkit.FuzzTarget;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The streaming service decodes like the generated classes of Protobuf, wherever they accept a request. Whatever the bytes, a request gets
 * exactly one answer, and a stored record has the data of its publish.
 */
class RequestsFuzzTest extends FuzzTarget {
    private static final StanSubjects SUBJECTS = new StanSubjects("test-cluster", StanSubjects.DISCOVER_PREFIX);

    @Override
    protected List<byte[]> seeds() {
        ByteString connId = ByteString.copyFromUtf8("conn");
        return Stream.of(
                        ConnectRequest.newBuilder()
                                .setClientId("me")
                                .setHeartbeatInbox("_INBOX.hb")
                                .setProtocol(1)
                                .setConnId(connId)
                                .setPingInterval(5)
                                .setPingMaxOut(3),
                        PubMsg.newBuilder()
                                .setClientId("me")
                                .setGuid("guid")
                                .setSubject("orders")
                                .setReply("r")
                                .setData(connId)
                                .setConnId(connId),
                        SubscriptionRequest.newBuilder()
                                .setClientId("me")
                                .setSubject("orders")
                                .setQGroup("q")
                                .setInbox("_INBOX.in")
                                .setMaxInFlight(1)
                                .setAckWaitInSecs(30)
                                .setDurableName("d")
                                .setStartPositionValue(3)
                                .setStartSequence(7),
                        UnsubscribeRequest.newBuilder()
                                .setClientId("me")
                                .setSubject("orders")
                                .setInbox("_INBOX.in"),
                        Ack.newBuilder().setSubject("orders").setSequence(7))
                .map(request -> request.build().toByteArray())
                .toList();
    }

    @Override
    protected void check(byte[] input, Path scratch) throws InvalidProtocolBufferException {
        Message message = new Message(Subject.of("a"), null, 0, Unpooled.wrappedBuffer(input));
        compare(input, ConnectRequest.parser(), StanRequestDecoder.connect(message));
        compare(input, SubscriptionRequest.parser(), StanRequestDecoder.subscribe(message));
        compare(input, UnsubscribeRequest.parser(), StanRequestDecoder.unsubscribe(message));
        compare(input, CloseRequest.parser(), StanRequestDecoder.close(message));
        compare(input, Ping.parser(), StanRequestDecoder.ping(message));

        for (String subject : List.of(
                SUBJECTS.connects(),
                SUBJECTS.subscribes(),
                SUBJECTS.unsubscribes(),
                SUBJECTS.subscriptionCloses(),
                SUBJECTS.closes())) {
            ServiceFixture stan = new ServiceFixture();
            stan.ask(subject, input);
            if (!stan.log.commands.isEmpty()) {
                stan.log.refuse(Refusal.Code.NO_LEADER);
            }
            assertThat(stan.answers).as("answers of %s", subject).hasSize(1);
        }
        publish(input);
    }

    private static void publish(byte[] input) throws InvalidProtocolBufferException {
        ServiceFixture stan = new ServiceFixture();
        stan.ask(SUBJECTS.publishes() + ".orders", input);
        PubMsg sent = parse(input, PubMsg.parser());
        for (ChannelPublication publication : stan.log.publications) {
            byte[] record = new byte[publication.recordBytes()];
            publication.writeRecord(record, 0);
            publication.onStored();
            if (sent != null) {
                assertThat(MsgProto.parseFrom(record))
                        .isEqualTo(MsgProto.newBuilder()
                                .setReply(sent.getReply())
                                .setData(sent.getData())
                                .build());
                assertThat(PubAck.parseFrom(stan.answer()).getGuid()).isEqualTo(sent.getGuid());
            }
        }
        assertThat(stan.answers).hasSize(1);
    }

    private static <T extends MessageOrBuilder> void compare(byte[] input, Parser<T> parser, T decoded) {
        T expected = parse(input, parser);
        if (expected != null) {
            var withCutNames = ((com.google.protobuf.Message) expected).toBuilder();
            expected.getAllFields().forEach((field, value) -> {
                if (value instanceof String name && name.length() > StanRequestDecoder.NAME_LENGTH_MAX) {
                    withCutNames.setField(field, name.substring(0, StanRequestDecoder.NAME_LENGTH_MAX));
                }
            });
            assertThat(decoded).isEqualTo(withCutNames.build());
        }
    }

    /** Null unless the generated parser accepts the bytes, and they are the canonical encoding of known fields. */
    private static <T extends MessageOrBuilder> T parse(byte[] input, Parser<T> parser) {
        try {
            T parsed = parser.parseFrom(input);
            boolean isCanonical = Arrays.equals(((MessageLite) parsed).toByteArray(), input);
            return isCanonical && parsed.getUnknownFields().asMap().isEmpty() ? parsed : null;
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }
}
