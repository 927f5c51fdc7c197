package io.stanchion.raftsm.command;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.ChannelLimitsProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.DeadLetterReply;
import io.stanchion.proto.command.ImportReply;
import io.stanchion.proto.command.LimitReply;
import io.stanchion.proto.command.MoveReply;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.raftsm.DispatcherEffects;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.RecordedLog;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.DeliverySink;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Subscription;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.Digest;
import io.stanchion.raftsm.model.row.ObjectId;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs a script against a machine and its leader, and writes what comes out behind each line. The leader reports to the log after each
 * line. Besides the words of {@link Script}, which are commands, there are:
 *
 * <pre>
 * ack 1 1..3,5                               on the last ack inbox of subscription 1, or on the one that is named
 * unreported ack 1 4                         any line, and the leader ends before it has told the log
 * report                                     one report to the log, without the dead letters that follow it
 * epoch 2 close alice                        any command, from a link that was served under epoch 2
 * expire 1                                   the timer of subscription 1 fires
 * redeliver 1 present-until=2s               the inbox of subscription 1 has a listener again
 * deliveries-max 2                           messages become dead letters after two deliveries, in the channel dead.orders
 * unsent 1 / sent 1                          what is delivered to subscription 1 waits for a connection / does not wait any more
 * wait 30s                                   moves the clock
 * term 2                                     a new leader, which has not taken over yet
 * show orders
 * tiers                                      the bytes in each tier, and the recorded objects
 * js pull orders alice:d 2                   see {@link JetStreamScript}
 * </pre>
 */
final class Scenario {
    static final long BEGIN = 1_600_000_000_000_000_000L;

    final RecordedLog recorded = new RecordedLog();

    private final boolean restoring;
    private final Script script = new Script();
    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private long now = BEGIN;
    private long term = 1;
    private long index;
    private boolean isReporting = true;

    /** For the next command only. */
    private long linkEpoch;

    private ScriptedSink outlet = new ScriptedSink();
    private int deliveriesMax;
    private Dispatchers leader = newLeader();
    private JetStreamScript jetStream = newJetStream();

    /** @param restoring the machine is thrown away and restored from the store after each line */
    Scenario(boolean restoring) {
        this.restoring = restoring;
        run("takeover");
        run("configure");
    }

    private Dispatchers newLeader() {
        return new Dispatchers(
                term, () -> now, outlet, (channel, durable, group) -> channel.startsWith("dead.") ? 0 : deliveriesMax);
    }

    private JetStreamScript newJetStream() {
        return new JetStreamScript(
                () -> state,
                leader,
                term,
                () -> now,
                command -> {
                    List<Effect> effects = new ArrayList<>();
                    ReplyProto reply = apply(command, effects);
                    effects.forEach(this::follow);
                    effects.forEach(effect -> outlet.text.append(text(effect)));
                    return reply;
                },
                outlet.text);
    }

    String play(String text) {
        List<String> lines = new ArrayList<>();
        for (String line : text.lines().toList()) {
            lines.add(line.isBlank() || line.startsWith("#") ? line : play(line, line.split("\\s*->", -1)[0]));
        }
        return String.join("\n", lines) + "\n";
    }

    private String play(String line, String action) {
        try {
            String outcome = run(action);
            if (restoring) {
                restore();
            }
            return outcome.isEmpty() ? action : String.format("%-66s -> %s", action, outcome);
        } catch (RuntimeException e) {
            throw new AssertionError("at: " + line, e);
        }
    }

    private void restore() {
        Digest digest = state.digest();
        store.write(state.drainChanges());
        state = store.restore();
        if (!state.digest().equals(digest)) {
            throw new AssertionError("a restored machine differs");
        }
    }

    private String run(String action) {
        String[] words = action.split("\\s+", -1);
        switch (words[0]) {
            case "wait" -> now += Script.nanos(words[1]);
            case "term" -> {
                term = Long.parseLong(words[1]);
                outlet = new ScriptedSink();
                leader = newLeader();
                jetStream = newJetStream();
            }
            case "js" -> {
                return jetStream.run(List.of(words).subList(1, words.length)) + sent();
            }
            case "deliveries-max" -> {
                deliveriesMax = Integer.parseInt(words[1]);
                leader.onLimitChanged();
            }
            case "report" -> report();
            case "unsent" -> outlet.unsent.add(Long.parseLong(words[1]));
            case "sent" -> outlet.unsent.remove(Long.parseLong(words[1]));
            case "tiers" -> {
                return tiers();
            }
            case "show" -> {
                return show(words[1]);
            }
            case "ack" -> {
                leader.acknowledge(script.ackInbox(words[1]), Script.ranges(words[2]));
                return "ok" + sent();
            }
            case "unreported" -> {
                isReporting = false;
                String outcome = run(action.substring(words[0].length() + 1));
                isReporting = true;
                return outcome;
            }
            case "epoch" -> {
                linkEpoch = Long.parseLong(words[1]);
                return run(action.split("\\s+", 3)[2]);
            }
            case "early-start" -> {
                leader.onSubscribeAnswered(script.ackInbox(words[1]));
                return "ok" + sent();
            }
            case "expire" -> {
                outlet.timers.remove(Long.parseLong(words[1]));
                leader.expire(Long.parseLong(words[1]));
                return "ok" + sent();
            }
            case "redeliver" -> {
                long present = words.length > 2 ? Script.nanos(words[2].replace("present-until=", "")) : 0;
                leader.onSubscriberReconnected(Long.parseLong(words[1]), BEGIN + present);
                return "ok" + sent();
            }
            default -> {
                return apply(action);
            }
        }
        return "";
    }

    private String apply(String action) {
        boolean paused = action.endsWith(" paused");
        List<Effect> effects = new ArrayList<>();
        ReplyProto reply = apply(script.read(action.replace(" paused", "")), effects);
        if (reply.hasSubscribe()) {
            long id = reply.getSubscribe().getSubscription();
            script.subscribed(id);
            if (!paused) {
                // A JetStream member needs the subscription beside which it is added.
                if (effects.stream().noneMatch(Effect.JetStreamMemberChanged.class::isInstance)) {
                    effects.removeIf(effect -> effect instanceof Effect.MemberChanged);
                }
                apply(new StartDelivery(id, ""), effects);
            }
        }
        effects.forEach(this::follow);
        return text(reply) + effects.stream().map(Scenario::text).collect(Collectors.joining()) + sent();
    }

    /** What a leader does with the effects that concern deliveries. */
    private void follow(Effect effect) {
        DispatcherEffects.follow(effect, leader);
        jetStream.follow(effect);
    }

    /** What the leader has sent. It also starts whom it should, and reports. */
    private String sent() {
        List<Long> overdue = List.copyOf(outlet.overdue);
        outlet.overdue.clear();
        for (long subscription : overdue) {
            List<Effect> effects = new ArrayList<>();
            apply(new StartDelivery(subscription, ""), effects);
            effects.forEach(this::follow);
        }
        jetStream.runUntilIdle();
        while (isReporting && !leader.dirtyConsumers().isEmpty()) {
            report();
            deadLetter();
            jetStream.runUntilIdle();
        }
        return outlet.take();
    }

    private void report() {
        ReportProgressProto report = leader.dirtyConsumers().next();
        apply(new ReportProgress(report.getTerm(), report.getConsumersList(), 0), new ArrayList<>());
        leader.onReported(report);
    }

    private void deadLetter() {
        for (ExhaustedMessage message : leader.dirtyConsumers().exhausted(10)) {
            String channel = "dead." + message.channel();
            List<Effect> effects = new ArrayList<>();
            DeadLetter command =
                    new DeadLetter(term, List.of(Script.letter(message.consumer(), message.sequence(), channel)));
            DeadLetterReply reply = apply(command, effects).getDeadLetters().getLetters(0);
            outlet.text
                    .append(" | exhausted sub=")
                    .append(message.subscription())
                    .append(' ');
            outlet.text.append(message.sequence()).append(" after ").append(message.deliveries());
            outlet.text.append(": ").append(text(reply));
            if (reply.hasRefusal()) {
                leader.onDeadLetterRefused(message, "refused");
            } else {
                leader.onDeadLetterSettled(message);
            }
            effects.forEach(this::follow);
        }
    }

    private ReplyProto apply(Command command, List<Effect> effects) {
        return apply(Commands.encode(command), effects);
    }

    private ReplyProto apply(CommandProto command, List<Effect> effects) {
        index++;
        Batch batch = Batch.newBuilder()
                .setGateway("a")
                .setIncarnation(1)
                .setNumber(index)
                .setTimeNanos(now)
                .addCommands(command.toBuilder().setLinkEpoch(linkEpoch))
                .build();
        linkEpoch = 0;
        String problem = BatchApplier.check(batch);
        if (!problem.isEmpty()) {
            throw new AssertionError(problem);
        }
        recorded.add(term, now, batch.getCommands(0));
        BatchApplier.Result result = BatchApplier.apply(term, index, batch, state);
        effects.addAll(result.effects());
        try {
            return BatchReply.parseFrom(result.reply()).getReplies(0);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** Writes deliveries down, and those timers that fire earlier than any before. */
    private static final class ScriptedSink implements DeliverySink {
        final Map<Long, Long> timers = new TreeMap<>();
        final List<Long> overdue = new ArrayList<>();
        final Set<Long> unsent = new HashSet<>();
        final StringBuilder text = new StringBuilder();
        private long delivered;

        String take() {
            String taken = text.toString();
            text.setLength(0);
            return taken;
        }

        @Override
        public void deliver(Delivery d) {
            String again = d.redeliveryCount() == 0 ? "" : " again=" + d.redeliveryCount();
            text.append(" | deliver sub=").append(d.subscription()).append(' ');
            text.append(d.span()).append(again);
            if (d.prefetch() != null && d.prefetch().until() > d.last()) {
                text.append(" prefetch=")
                        .append(range(d.last() + 1, d.prefetch().until()));
            }
            delivered = d.subscription();
        }

        @Override
        public void deliverMatches(long consumer, Delivery d) {
            text.append(" | look up sub=").append(d.subscription()).append(' ').append(d.span());
        }

        @Override
        public long endPrefetch(long subscription) {
            return 0; // a script has no prefetch buffers
        }

        @Override
        public void cancel(long subscription) {
            text.append(" | withdraw sub=").append(subscription);
        }

        @Override
        public boolean isUnsent(long subscription, long sequence) {
            return unsent.contains(subscription);
        }

        @Override
        public void armTimer(long subscription, long deadlineNanos) {
            boolean isEarlier = deadlineNanos < timers.getOrDefault(subscription, Long.MAX_VALUE);
            if (isEarlier) {
                timers.put(subscription, deadlineNanos);
            }
            if (delivered == subscription) {
                text.append(" by ").append(seconds(deadlineNanos));
                delivered = 0;
            } else if (isEarlier) {
                text.append(" | arm sub=").append(subscription).append(' ').append(seconds(deadlineNanos));
            }
        }

        @Override
        public void start(long subscription) {
            overdue.add(subscription);
        }
    }

    private static String text(ReplyProto reply) {
        if (reply.hasRefusal()) {
            return "refused: " + StanErrors.of(reply.getRefusal());
        }
        return switch (reply.getDetailCase()) {
            case APPEND ->
                reply.getAppend().getRefusedList().stream()
                        .map(refusal -> "#" + refusal.getIndex() + " refused: " + StanErrors.of(refusal.getRefusal()))
                        .collect(Collectors.joining(", "));
            case OPEN_SESSION ->
                "taken by session=" + reply.getOpenSession().getRegisteredSession() + " "
                        + reply.getOpenSession().getRegisteredHeartbeatInbox()
                        + (reply.getOpenSession().getRegisteredBehindLink() ? " behind a link" : "");
            case SUBSCRIBE -> "ok sub=" + reply.getSubscribe().getSubscription();
            case REMOVAL ->
                "removed " + reply.getRemoval().getMessages() + " messages"
                        + (reply.getRemoval().getClientIdsCount() == 0
                                ? ""
                                : ", left "
                                        + String.join(" ", reply.getRemoval().getClientIdsList()));
            case RESTORE -> text(reply.getRestore());
            case MOVE -> text(reply.getMove());
            case CREATE -> reply.getCreate().getExisted() ? "was there" : "created";
            case LIMIT -> text(reply.getLimit());
            case DEAD_LETTERS -> text(reply.getDeadLetters().getLetters(0));
            case RESEND ->
                "resent " + reply.getResend().getResent() + ", missing "
                        + reply.getResend().getMissingCount() + ", next letter "
                        + reply.getResend().getNext();
            case OPENED_SESSION, CLOSE_SUBSCRIPTION, CLOSE_SESSION, STREAM, CONSUMER, DETAIL_NOT_SET -> "ok";
        };
    }

    private static String text(MoveReply reply) {
        return "next " + reply.getNextSequence() + " instead of " + reply.getFormerSequence() + ", stored "
                + reply.getMessages()
                + (reply.getClientIdsCount() == 0 ? "" : " for " + String.join(" ", reply.getClientIdsList()));
    }

    /** What was changed. */
    private static String text(LimitReply reply) {
        ChannelLimitsProto former = reply.getFormer();
        ChannelLimitsProto present = reply.getPresent();
        List<String> changes = new ArrayList<>();
        addChange(changes, "messages", former.getMaxMessages(), present.getMaxMessages());
        addChange(changes, "bytes", former.getMaxBytes(), present.getMaxBytes());
        addChange(changes, "subs", former.getMaxSubscriptions(), present.getMaxSubscriptions());
        addChange(changes, "age", former.getMaxAgeNanos(), present.getMaxAgeNanos());
        addChange(changes, "inactivity", former.getMaxInactivityNanos(), present.getMaxInactivityNanos());
        if (reply.getChannels() > 0) {
            changes.add("channels " + reply.getChannels());
        }
        if (reply.getMessages() > 0) {
            changes.add("deleted " + reply.getMessages());
        }
        return changes.isEmpty() ? "nothing" : String.join(", ", changes);
    }

    private static void addChange(List<String> changes, String limit, long former, long present) {
        if (former != present) {
            changes.add(limit + " " + former + " to " + present);
        }
    }

    private static String text(DeadLetterReply reply) {
        if (reply.hasRefusal()) {
            return "refused: " + StanErrors.of(reply.getRefusal());
        }
        return reply.getLate() ? "late" : reply.getSequence() == 0 ? "settled" : "dead letter " + reply.getSequence();
    }

    private static String text(ImportReply reply) {
        return reply.getOutcome().name().toLowerCase(Locale.ROOT).replace('_', ' ') + ", restored until "
                + reply.getRestoredUntil() + ", stored " + range(reply.getFirstSequence(), reply.getLastSequence());
    }

    /** The effects that concern deliveries show in what the leader does. */
    private static String text(Effect effect) {
        if (effect instanceof Effect.SessionOpened opened) {
            return " | opened " + opened.clientId() + " session=" + opened.session();
        } else if (effect instanceof Effect.SessionClosed closed) {
            return " | closed " + closed.clientId() + " session=" + closed.session();
        } else if (effect instanceof Effect.HeartbeatNow now) {
            return " | heartbeat " + now.clientId() + " session=" + now.session();
        } else if (effect instanceof Effect.ChannelDeleted deleted) {
            return " | deleted " + deleted.channel();
        } else if (effect instanceof Effect.ArmIdleTimer arm) {
            return " | watch " + arm.channel() + " " + arm.channelId() + " " + seconds(arm.deadlineNanos());
        } else if (effect instanceof Effect.LimitsReached full) {
            return " | full " + full.messages() + "/" + full.maxMessages() + " " + full.bytes() + "/" + full.maxBytes();
        } else if (effect instanceof Effect.MessagesExpire) {
            return " | messages expire";
        }
        return "";
    }

    private static String seconds(long nanos) {
        return BigDecimal.valueOf(nanos - BEGIN, 9).stripTrailingZeros().toPlainString() + "s";
    }

    private static String range(long first, long last) {
        return first == last ? "" + first : first + ".." + last;
    }

    private String tiers() {
        Tiers tiers = new Tiers(state);
        return tiers.summary().localBytes() + " local, " + tiers.summary().offloadedBytes() + " offloaded"
                + tiers.objectsAfter(ObjectId.NONE, 10).stream()
                        .map(object -> " | object " + object.id().number()
                                + (object.releasedNanos() == 0
                                        ? ""
                                        : " released at " + seconds(object.releasedNanos())))
                        .collect(Collectors.joining());
    }

    private String show(String name) {
        Channel channel = state.channel(name);
        if (channel == null) {
            return "none";
        }
        String messages = channel.first() > channel.last() ? "empty, next " + channel.first() : "";
        String text = (messages.isEmpty() ? range(channel.first(), channel.last()) : messages) + ", " + channel.bytes()
                + " bytes";
        for (Subscription sub : channel.subscriptions()) {
            String standing = sub.isOnline() ? (sub.isStarted() ? "" : " paused") : " offline";
            text += " | sub=" + sub.id() + standing + " sent=" + sub.consumer().lastSent() + " pending="
                    + sub.pending().ranges().stream().map(Scenario::range).collect(Collectors.joining(","));
        }
        for (Consumer consumer : channel.consumers()) {
            if (consumer.isQueueGroup()) {
                text += " | group " + consumer.name().queueGroup() + " of "
                        + consumer.members().stream().map(m -> "" + m.id()).collect(Collectors.joining(","));
            }
        }
        return text;
    }

    private static String range(PendingMessages.Range range) {
        return range.span().toString();
    }
}
