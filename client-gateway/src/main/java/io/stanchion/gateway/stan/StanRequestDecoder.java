package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.service.ProtobufFieldReader;
import io.stanchion.proto.stan.Ack;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.UnsubscribeRequest;
import org.jspecify.annotations.Nullable;

/**
 * Decodes requests; returns null for invalid ones. Bytes that are not UTF-8 become U+FFFD, unknown fields are skipped, and the last value
 * of a field counts.
 */
public final class StanRequestDecoder {
    /** Longer than any valid name, also than an ack inbox that contains a channel and a client ID. */
    static final int NAME_LENGTH_MAX = 2 * ChannelNames.LENGTH_MAX;

    private StanRequestDecoder() {}

    public static @Nullable ConnectRequest connect(Message message) {
        ConnectRequest.Builder request = ConnectRequest.newBuilder();
        ProtobufFieldReader in = ProtobufFieldReader.of(message);
        while (in.next()) {
            switch (in.field()) {
                case ConnectRequest.CLIENT_ID_FIELD_NUMBER -> request.setClientId(nameOf(in));
                case ConnectRequest.HEARTBEAT_INBOX_FIELD_NUMBER -> request.setHeartbeatInbox(nameOf(in));
                case ConnectRequest.PROTOCOL_FIELD_NUMBER -> request.setProtocol(in.int32());
                case ConnectRequest.CONN_ID_FIELD_NUMBER -> request.setConnId(in.bytes());
                case ConnectRequest.PING_INTERVAL_FIELD_NUMBER -> request.setPingInterval(in.int32());
                case ConnectRequest.PING_MAX_OUT_FIELD_NUMBER -> request.setPingMaxOut(in.int32());
                default -> {}
            }
        }
        return in.isGarbage() ? null : request.build();
    }

    public static @Nullable Ping ping(Message message) {
        Ping.Builder request = Ping.newBuilder();
        ProtobufFieldReader in = ProtobufFieldReader.of(message);
        while (in.next()) {
            if (in.field() == Ping.CONN_ID_FIELD_NUMBER) {
                request.setConnId(in.bytes());
            }
        }
        return in.isGarbage() ? null : request.build();
    }

    public static @Nullable SubscriptionRequest subscribe(Message message) {
        SubscriptionRequest.Builder request = SubscriptionRequest.newBuilder();
        ProtobufFieldReader in = ProtobufFieldReader.of(message);
        while (in.next()) {
            switch (in.field()) {
                case SubscriptionRequest.CLIENT_ID_FIELD_NUMBER -> request.setClientId(nameOf(in));
                case SubscriptionRequest.SUBJECT_FIELD_NUMBER -> request.setSubject(nameOf(in));
                case SubscriptionRequest.Q_GROUP_FIELD_NUMBER -> request.setQGroup(nameOf(in));
                case SubscriptionRequest.INBOX_FIELD_NUMBER -> request.setInbox(nameOf(in));
                case SubscriptionRequest.MAX_IN_FLIGHT_FIELD_NUMBER -> request.setMaxInFlight(in.int32());
                case SubscriptionRequest.ACK_WAIT_IN_SECS_FIELD_NUMBER -> request.setAckWaitInSecs(in.int32());
                case SubscriptionRequest.DURABLE_NAME_FIELD_NUMBER -> request.setDurableName(nameOf(in));
                case SubscriptionRequest.START_POSITION_FIELD_NUMBER -> request.setStartPositionValue(in.int32());
                case SubscriptionRequest.START_SEQUENCE_FIELD_NUMBER -> request.setStartSequence(in.int64());
                case SubscriptionRequest.START_TIME_DELTA_FIELD_NUMBER -> request.setStartTimeDelta(in.int64());
                default -> {}
            }
        }
        return in.isGarbage() ? null : request.build();
    }

    public static @Nullable UnsubscribeRequest unsubscribe(Message message) {
        UnsubscribeRequest.Builder request = UnsubscribeRequest.newBuilder();
        ProtobufFieldReader in = ProtobufFieldReader.of(message);
        while (in.next()) {
            switch (in.field()) {
                case UnsubscribeRequest.CLIENT_ID_FIELD_NUMBER -> request.setClientId(nameOf(in));
                case UnsubscribeRequest.SUBJECT_FIELD_NUMBER -> request.setSubject(nameOf(in));
                case UnsubscribeRequest.INBOX_FIELD_NUMBER -> request.setInbox(nameOf(in));
                case UnsubscribeRequest.DURABLE_NAME_FIELD_NUMBER -> request.setDurableName(nameOf(in));
                default -> {}
            }
        }
        return in.isGarbage() ? null : request.build();
    }

    public static @Nullable CloseRequest close(Message message) {
        CloseRequest.Builder request = CloseRequest.newBuilder();
        ProtobufFieldReader in = ProtobufFieldReader.of(message);
        while (in.next()) {
            if (in.field() == CloseRequest.CLIENT_ID_FIELD_NUMBER) {
                request.setClientId(nameOf(in));
            }
        }
        return in.isGarbage() ? null : request.build();
    }

    /** The sequence of an {@link Ack}; 0, which no message has, if there is none. */
    static long ackedSequence(Message message) {
        long sequence = 0;
        ProtobufFieldReader in = ProtobufFieldReader.of(message);
        while (in.next()) {
            if (in.field() == Ack.SEQUENCE_FIELD_NUMBER) {
                sequence = in.int64();
            } else if (in.field() == Ack.SUBJECT_FIELD_NUMBER) {
                in.isBytes(); // or is malformed; the inbox identifies the subscription
            }
        }
        return in.isGarbage() ? 0 : sequence;
    }

    /** The beginning of a huge name is invalid or unknown too. So the client gets the error of nats-streaming-server, and the Raft log a small command. */
    private static String nameOf(ProtobufFieldReader in) {
        String name = in.text();
        return name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX));
    }
}
