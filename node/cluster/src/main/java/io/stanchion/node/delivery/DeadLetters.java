package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.stan.DeliverySize;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.node.raft.RefusalRecorder;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.DeadLetterProto;
import io.stanchion.proto.command.DeadLetterReply;
import io.stanchion.proto.command.DeadLettersProto;
import io.stanchion.proto.command.DeadLettersReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.delivery.DirtyConsumers;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the dead letters of messages that were delivered too often. The log stores a letter and settles its message in one step, so the
 * consumer continues exactly when the letter is safe. Owned by the thread {@code leader-term}.
 */
final class DeadLetters {
    private static final Logger logger = LoggerFactory.getLogger(DeadLetters.class);
    private static final RateLimitedLogger warnings = new RateLimitedLogger(logger::warn);

    /** Keeps a log entry short. A single letter may be longer. */
    private static final int BYTES_MAX = 256 * 1024;

    private static final int LETTERS_MAX = 256;

    /** Old messages come from the disk, and deliveries wait meanwhile. */
    private static final long READ_NANOS_MAX = 2_000_000L;

    /** Each retry writes a payload to the log. This limits the refused ones of an account to 250 KB per second. */
    private static final long NANOS_PER_REFUSED_BYTE = 4_000;

    private static final long REFUSED_BURST_NANOS = 1_000_000_000L;

    /** When each account has paid for its refused retries, in monotonic time. */
    private final Map<String, Long> paidNanos = new HashMap<>();

    private final long term;
    private final Supplier<DeadLetterRules> rules;
    private final Dispatchers dispatchers;
    private final Proposer proposer;
    private final Mailbox mailbox;
    private final ReplicatedLog log;
    private final AccountBuses clients;
    private final MessageReader reader;
    private final LongFunction<String> clientOf;
    private final StanCounters counters;
    private final RefusalRecorder refusals;
    private final LeaderClocks clocks;

    DeadLetters(
            long term,
            Supplier<DeadLetterRules> rules,
            Dispatchers dispatchers,
            Proposer proposer,
            Mailbox mailbox,
            LeaderContext context) {
        this.term = term;
        this.rules = rules;
        this.dispatchers = dispatchers;
        this.proposer = proposer;
        this.mailbox = mailbox;
        this.log = context.log();
        this.clients = context.clients();
        this.reader = context.reader();
        this.clientOf = context.clientOf();
        this.counters = context.counters();
        this.refusals = new RefusalRecorder(context.memory().limitCounters());
        this.clocks = context.clocks();
    }

    /**
     * Proposes letters for some of the messages that wait for one. Returns whether there were any. While clients can't publish, because a
     * disk is nearly full, no letters are stored either, and those messages wait.
     *
     * @param onAnswer called after the dispatchers have received the outcome
     */
    boolean propose(Runnable onAnswer) {
        List<ExhaustedMessage> messages = new ArrayList<>();
        DeadLettersProto.Builder letters = DeadLettersProto.newBuilder().setTerm(term);
        int bytes = 0;
        long beginNanos = clocks.monotonicNanos();
        for (ExhaustedMessage message : dispatchers.dirtyConsumers().exhausted(LETTERS_MAX)) {
            if (bytes >= BYTES_MAX || (bytes > 0 && clocks.monotonicNanos() - beginNanos > READ_NANOS_MAX)) {
                break;
            }
            ExhaustedMessage.OfStream stream = message.stream();
            DeadLetterProto letter =
                    ifFetched(message, () -> stream == null ? letter(message) : letter(message, stream));
            if (letter != null) {
                messages.add(message);
                letters.addLetters(letter);
                bytes += letter.getSerializedSize();
            }
        }
        if (messages.isEmpty()) {
            return false;
        }
        DeadLettersProto command = letters.build();
        proposer.propose(
                CommandProto.newBuilder().setDeadLetters(command).build(),
                reply -> logResult(messages, command.getLettersList(), reply),
                reply -> {
                    chargeRetries(messages, command, reply.getDeadLetters());
                    conclude(messages, reply);
                    onAnswer.run();
                });
        return true;
    }

    /** Returns null if no dead letter can be written. Then the message waits, or the dispatchers already have the outcome. */
    private @Nullable DeadLetterProto letter(ExhaustedMessage message) {
        String channel = rules.get().targetOf(message.channel(), message.durableName(), message.queueGroup());
        DeadLetterProto.Builder letter =
                DeadLetterProto.newBuilder().setConsumer(message.consumer()).setSequence(message.sequence());
        if (channel.isEmpty()) {
            return letter.build();
        } else if (log.publishRefusal() != Refusal.Code.NONE) {
            return null;
        }
        int nameBytes = QualifiedName.of(channel).name().getBytes(StandardCharsets.UTF_8).length;
        long bytesMax = clients.to(channel).bus().payloadMaxBytes() - DeliverySize.max(0, 0, nameBytes);
        String client = clientOf.apply(message.subscription());
        read(message, new MessageReader.ReferenceSink() {
            @Override
            public void onMessage(long sequence, long timestampNanos, ByteString original) {
                letter.setChannel(channel)
                        .setRecord(DeadLetterRecord.of(message, client, timestampNanos, original, bytesMax));
            }

            @Override
            public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference original) {
                letter.setChannel(channel)
                        .setRecord(DeadLetterRecord.of(message, client, timestampNanos, original, bytesMax));
            }
        });
        if (letter.getChannel().isEmpty()) {
            dispatchers.onDeadLetterSettled(message); // it was deleted meanwhile
            return null;
        }
        if (letter.getRecord().isEmpty()) {
            warnRefused(message, channel, StanErrors.TOO_LARGE);
            dispatchers.onDeadLetterRefused(message, StanErrors.TOO_LARGE);
            return null;
        }
        return letter.build();
    }

    /** The same for a consumer of JetStream. */
    private @Nullable DeadLetterProto letter(ExhaustedMessage message, ExhaustedMessage.OfStream stream) {
        long now = clocks.monotonicNanos();
        if (!stream.problem().isEmpty() && paidNanos.getOrDefault(stream.account(), now) - now > REFUSED_BURST_NANOS) {
            dispatchers.onDeadLetterRefused(message, stream.problem());
            return null;
        }
        Refusal.Code refusal = log.publishRefusal();
        if (refusal != Refusal.Code.NONE) {
            counters.onDeadLetterRefused();
            dispatchers.onDeadLetterRefused(
                    message, StanErrors.of(Refusal.newBuilder().setCode(refusal).build()));
            return null;
        }
        List<ByteString> found = new ArrayList<>(1);
        read(message, new MessageReader.ReferenceSink() {
            @Override
            public void onMessage(long sequence, long timestampNanos, ByteString original) {
                found.add(new StreamDeadLetter(original, null).toLetter(message, stream, timestampNanos));
            }

            @Override
            public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference original) {
                found.add(new StreamDeadLetter(original.reply(), original).toLetter(message, stream, timestampNanos));
            }
        });
        if (found.isEmpty()) {
            dispatchers.onDeadLetterSettled(message); // it was deleted meanwhile
            return null;
        } else if (found.get(0).isEmpty()) {
            warn(
                    message,
                    stream,
                    "gets no dead letter, because it has been one " + StreamDeadLetter.HOPS_MAX + " times");
            dispatchers.onDeadLetterRefused(message, "");
            return null;
        }
        return DeadLetterProto.newBuilder()
                .setConsumer(message.consumer())
                .setSequence(message.sequence())
                .setRecord(found.get(0))
                .build();
    }

    private void read(ExhaustedMessage message, MessageReader.ReferenceSink sink) {
        LetterReference earlier = dispatchers.letterOf(message);
        if (earlier == null) {
            reader.read(message.channelId(), message.sequence(), message.sequence(), sink);
        } else {
            DeadLetterReader.read(reader, earlier, sink);
        }
    }

    /** On any thread. Also called if another node leads by then, so that each letter is logged. */
    private void logResult(List<ExhaustedMessage> messages, List<DeadLetterProto> letters, ReplyProto reply) {
        if (reply.hasRefusal()) {
            warnings.write(
                    "STREAM: {} messages have reached the delivery limit, but cannot be settled: {}. They stay unacknowledged",
                    messages.size(),
                    StanErrors.of(reply.getRefusal()));
        }
        DeadLettersReply answers = reply.getDeadLetters();
        for (int i = 0; i < answers.getLettersCount(); i++) {
            DeadLetterReply answer = answers.getLetters(i);
            ExhaustedMessage message = messages.get(i);
            String channel = letters.get(i).getChannel();
            ExhaustedMessage.OfStream stream = message.stream();
            if (stream != null) {
                logResult(message, stream, answer);
            } else if (answer.hasRefusal()) {
                refusals.onRefusal(QualifiedName.accountOf(channel), answer.getRefusal());
                warnRefused(message, channel, StanErrors.of(answer.getRefusal()));
            } else if (!answer.getLate()) {
                counters.onExhausted(!channel.isEmpty());
                warnExhausted(message, channel, answer.getSequence());
            }
        }
    }

    private void logResult(ExhaustedMessage message, ExhaustedMessage.OfStream stream, DeadLetterReply answer) {
        if (answer.hasError()) {
            counters.onDeadLetterRefused();
            refusals.onError(stream.account(), answer.getError(), 1);
            warn(
                    message,
                    stream,
                    "waits, because its dead letter cannot be stored on " + stream.target() + ": "
                            + JetStreamError.describe(answer.getError()));
        } else if (answer.getLoop()) {
            warn(
                    message,
                    stream,
                    "gets no dead letter, because " + stream.target() + " is a subject of the same stream");
        } else if (!answer.getLate()) {
            counters.onStreamDeadLetter();
        }
    }

    private static void warn(ExhaustedMessage message, ExhaustedMessage.OfStream stream, String what) {
        warnings.write(
                "Message {} of stream {}/{} has failed at consumer {}. It {}",
                message.sequence(),
                stream.account(),
                stream.name(),
                message.durableName(),
                what);
    }

    private void warnRefused(ExhaustedMessage message, String channel, String reason) {
        counters.onDeadLetterRefused();
        warnings.write(
                "STREAM: Message {} of channel \"{}\" was delivered {} times to {} without an ack, and can't be stored in"
                        + " channel \"{}\": {}. It is delivered again",
                message.sequence(),
                message.channel(),
                message.deliveries(),
                nameOf(message),
                channel,
                reason);
    }

    private void warnExhausted(ExhaustedMessage message, String channel, long sequence) {
        if (channel.isEmpty()) {
            warnings.write(
                    "STREAM: Message {} of channel \"{}\" was delivered {} times to {} without an ack, and is not delivered again",
                    message.sequence(),
                    message.channel(),
                    message.deliveries(),
                    nameOf(message));
        } else {
            warnings.write(
                    "STREAM: Message {} of channel \"{}\" was delivered {} times to {} without an ack. It is message {} of"
                            + " channel \"{}\" now",
                    message.sequence(),
                    message.channel(),
                    message.deliveries(),
                    nameOf(message),
                    sequence,
                    channel);
        }
    }

    /** Returns null if the message must first come from object storage. Only the letters of its consumer wait for that. */
    private @Nullable DeadLetterProto ifFetched(ExhaustedMessage message, Supplier<@Nullable DeadLetterProto> letter) {
        DirtyConsumers consumers = dispatchers.dirtyConsumers();
        try {
            return consumers.areDeadLettersPaused(message.consumer())
                            || dispatchers.isolation().isSuspended(message.consumer())
                    ? null
                    : letter.get();
        } catch (NotFetchedException miss) {
            Runnable resume = consumers.pauseDeadLetters(message.consumer());
            ExhaustedMessage.OfStream stream = message.stream();
            String account = stream == null ? QualifiedName.accountOf(message.channel()) : stream.account();
            miss.fetch(account, account, () -> mailbox.post(resume));
            return null;
        } catch (RuntimeException e) {
            dispatchers.isolation().suspend(message.consumer(), e);
            return null;
        }
    }

    private String nameOf(ExhaustedMessage message) {
        if (!message.queueGroup().isEmpty()) {
            return "queue group \"" + message.queueGroup() + '"';
        }
        String client = "client \"" + clientOf.apply(message.subscription()) + '"';
        return message.durableName().isEmpty() ? client : "durable \"" + message.durableName() + "\" of " + client;
    }

    private void chargeRetries(List<ExhaustedMessage> messages, DeadLettersProto command, DeadLettersReply reply) {
        long now = clocks.monotonicNanos();
        paidNanos.values().removeIf(paid -> paid - now < 0);
        for (int i = 0; i < reply.getLettersCount(); i++) {
            ExhaustedMessage.OfStream stream = messages.get(i).stream();
            if (stream != null
                    && !stream.problem().isEmpty()
                    && reply.getLetters(i).hasError()) {
                long cost = NANOS_PER_REFUSED_BYTE * command.getLetters(i).getSerializedSize();
                paidNanos.put(stream.account(), paidNanos.getOrDefault(stream.account(), now) + cost);
            }
        }
    }

    private void conclude(List<ExhaustedMessage> messages, ReplyProto reply) {
        for (int i = 0; i < messages.size(); i++) {
            DeadLetterReply answer = i < reply.getDeadLetters().getLettersCount()
                    ? reply.getDeadLetters().getLetters(i)
                    : null;
            ExhaustedMessage message = messages.get(i);
            dispatchers.isolation().run(message.consumer(), () -> conclude(message, answer));
        }
    }

    private void conclude(ExhaustedMessage message, @Nullable DeadLetterReply answer) {
        if (answer == null || answer.hasRefusal()) {
            dispatchers.onDeadLetterRefused(message, "the log has refused it");
        } else if (answer.hasError()) {
            dispatchers.onDeadLetterRefused(message, JetStreamError.describe(answer.getError()));
        } else if (answer.getLoop()) {
            dispatchers.onDeadLetterRefused(message, "");
        } else {
            dispatchers.onDeadLetterSettled(message);
        }
    }
}
