package io.stanchion.gateway.jetstream;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.DecodedNameCache;
import io.stanchion.proto.GoDuration;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerRequest;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Reads the acks and the flow control answers for the consumers of one stream. Runs on the thread that brings them. Thread-safe. */
final class JetStreamAckHandler {
    static final String ACKS = "$JS.ACK.";
    static final String FLOW_CONTROL = "$JS.FC.";

    private static final String PLAIN = "+ACK";
    private static final int PLAIN_AS_INT = '+' << 24 | 'A' << 16 | 'C' << 8 | 'K';
    private static final String NEXT = "+NXT";
    private static final String NAK = "-NAK";
    private static final String TERM = "+TERM";
    private static final int REASON_LENGTH_MAX = 512;

    /** After the consumer: deliveries, stream sequence, consumer sequence, timestamp and pending messages. */
    private static final int NUMBERS = 5;

    /** The timestamp is not used, so it has no limit. A forged dead letter can give a message any timestamp. */
    private static final int TIMESTAMP_INDEX = 3;

    private static final int CACHED_NAMES = 8;

    private final JetStreamContext context;
    private final ApiResponseSender responses;
    private final PullRequestHandler pulls;
    private final String stream;
    private final int consumerStart;
    private final AckBacklog backlog = new AckBacklog();
    private final DecodedNameCache<String> names =
            new DecodedNameCache<>(CACHED_NAMES, bytes -> new String(bytes, StandardCharsets.UTF_8));

    JetStreamAckHandler(
            JetStreamContext context, ApiResponseSender responses, PullRequestHandler pulls, String stream) {
        this.context = context;
        this.responses = responses;
        this.pulls = pulls;
        this.stream = stream;
        this.consumerStart = Subject.of(ACKS + stream + ".").length();
    }

    /** An ack with a malformed subject gets no answer. */
    boolean onAck(Message ack) {
        Subject subject = ack.subject();
        int consumerEnd = subject.tokenEnd(consumerStart);
        long[] numbers = new long[NUMBERS];
        if (!readNumbers(subject.array(), consumerEnd, numbers) || numbers[1] <= 0) {
            return true;
        }
        String consumer = names.find(subject.array(), consumerStart, consumerEnd - consumerStart);
        AckBatch batch = AckBatch.of(context, responses, stream, consumer, Objects.requireNonNull(ack.sender()));
        batch.countIn(backlog);
        Backpressure.onAdded(backlog, subject.length());
        String body = isPlain(ack) ? PLAIN : new String(RequestFields.smallBodyOf(ack), StandardCharsets.UTF_8);
        boolean isNext = body.startsWith(NEXT);
        boolean isDone = isNext || body.equals(PLAIN) || body.equals("+OK");
        if (isDone) {
            batch.addPlain(numbers[1]);
        } else {
            batch.add(read(body)
                    .setDeliveries(numbers[0])
                    .setStreamSeq(numbers[1])
                    .setConsumerSeq(numbers[2])
                    .build());
        }
        ReplyAddress replyTo = ReplyAddress.of(ack);
        if (replyTo != null && !isNext) {
            batch.answerAfterCommit(replyTo, subject, numbers[1]);
        }
        if (isDone && batch.releaseNext(numbers[1]) && replyTo == null) {
            batch.sendLater();
        } else {
            AckBatch.sendAllSoon();
        }
        if (replyTo != null && isNext) {
            pulls.pull(
                    ack,
                    replyTo,
                    stream,
                    consumer,
                    body.substring(NEXT.length()).getBytes(StandardCharsets.UTF_8));
        }
        return true;
    }

    /** Reads the tokens after the dot at {@code start}. Returns false unless they fill the array. */
    private static boolean readNumbers(byte[] subject, int start, long[] numbers) {
        int index = -1;
        for (int i = start; i < subject.length; i++) {
            int digit = subject[i] - '0';
            if (subject[i] == '.' && index + 1 < numbers.length) {
                index++;
            } else if (digit < 0 || digit > 9 || numbers[index] > (Long.MAX_VALUE - 9) / 10) {
                return false;
            } else if (index != TIMESTAMP_INDEX) {
                numbers[index] = 10 * numbers[index] + digit;
            }
        }
        return index == numbers.length - 1;
    }

    private static boolean isPlain(Message ack) {
        ByteBuf content = ack.content();
        int bytes = content.readableBytes() - ack.headerBytes();
        return bytes == 0
                || (bytes == Integer.BYTES
                        && content.getInt(content.readerIndex() + ack.headerBytes()) == PLAIN_AS_INT);
    }

    private static ConsumerAck.Builder read(String body) {
        ConsumerAck.Builder ack = ConsumerAck.newBuilder();
        if (body.startsWith(NAK)) {
            return ack.setKind(ConsumerAck.Kind.NAK)
                    .setDelayNanos(JetStreamFieldRules.duration(
                            delayOf(body.substring(NAK.length()).strip())));
        }
        if (body.startsWith(TERM)) {
            String reason = body.substring(TERM.length()).strip();
            int kept = Math.min(reason.codePointCount(0, reason.length()), REASON_LENGTH_MAX);
            return ack.setKind(ConsumerAck.Kind.TERM)
                    .setReason(reason.substring(0, reason.offsetByCodePoints(0, kept)));
        }
        return ack.setKind(body.equals("+WPI") ? ConsumerAck.Kind.PROGRESS : ConsumerAck.Kind.UNKNOWN);
    }

    /** As in nats-server, a delay that cannot be read is none. */
    private static long delayOf(String text) {
        try {
            return text.startsWith("{")
                    ? JsonFieldTypeValidator.read(text.getBytes(StandardCharsets.UTF_8))
                            .number("delay")
                    : GoDuration.parseNanos(text).orElse(0);
        } catch (ApiException e) {
            return 0;
        }
    }

    /** The subject ends with the consumer and the token of the request. */
    boolean onFlowControl(Message answer) {
        String[] tokens = answer.subject().toString().split("\\.", -1);
        ConsumerRequest.Builder request = ConsumerRequest.newBuilder()
                .setStream(stream)
                .setConsumer(tokens[tokens.length - 2])
                .setFlowControl(tokens[tokens.length - 1])
                .setFlowControlAcked(
                        Math.max(0, RequestFields.parseNumber(answer.headers().text("Nats-Last-Stream"))));
        context.leader()
                .call(
                        context.newRequest(Caller.loginOf(answer))
                                .setConsumer(request)
                                .build(),
                        reply -> {});
        return true;
    }
}
