package io.stanchion.node.admin;

import static io.stanchion.node.admin.HumanFormat.count;
import static io.stanchion.node.admin.HumanFormat.duration;

import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.DeadLetterInfo;
import io.stanchion.proto.admin.MemberInfo;
import io.stanchion.proto.admin.Progress;
import java.util.ArrayList;
import java.util.List;

/** Says in sentences why a consumer gets no messages, and what an operator can do. */
final class ConsumerDiagnosis {
    /** A message that was delivered this often is probably one that the client cannot process. */
    private static final int REDELIVERIES_MANY = 3;

    /** A client that fails on single messages holds at most this many redelivered ones. */
    private static final int FAILING_MESSAGES_MAX = 3;

    /** After this time without an ack, the explanation mentions it. */
    private static final long STUCK_MILLIS = 1_000;

    /** After this time the consumer deserves an operator's attention. Some jobs take seconds. */
    private static final long STUCK_LONG_MILLIS = 10_000;

    static final String PENDING_MEMORY_FULL =
            "It gets no new messages, because the memory for unacknowledged messages is full (limit"
                    + " pending_memory). It continues when messages are acknowledged. A higher max_memory helps, unless the consumer"
                    + " has the most ranges that one consumer may have; /streaming/memoryz shows who holds the memory.";

    private final ChannelInfo channel;
    private final ConsumerInfo consumer;
    private final List<String> sentences = new ArrayList<>();

    private ConsumerDiagnosis(ChannelInfo channel, ConsumerInfo consumer) {
        this.channel = channel;
        this.consumer = consumer;
    }

    /** The explanation for a channel without consumers. */
    static String ofUnread(ChannelInfo channel, String clusterId) {
        QualifiedName name = QualifiedName.of(channel.getName());
        String wanted = name.account().isEmpty()
                ? "names exactly this channel"
                : "logs in to account " + name.account() + ", and names exactly the channel " + name.name();
        return "No client subscribes to " + channel.getName() + ", which stores "
                + count(channel.getMessages(), "message")
                + ". Check that the client " + wanted + " and the cluster ID " + clusterId
                + "; \"stanchion clients\" shows who is connected.";
    }

    static String ofFetchWait(long millis) {
        return "It needs old messages from tiered storage, and the object store has not returned them for "
                + duration(millis) + ". The log of the leader says why. No message is skipped:"
                + " delivery continues when the object store works again.";
    }

    static String of(ChannelInfo channel, ConsumerInfo consumer) {
        ConsumerDiagnosis consumerDiagnosis = new ConsumerDiagnosis(channel, consumer);
        consumerDiagnosis.explain();
        return String.join(" ", consumerDiagnosis.sentences);
    }

    private void explain() {
        explainState();
        if (consumer.getExhausted() > 0) {
            explainExhausted(consumer.getLastExhausted());
        }
    }

    private void explainExhausted(DeadLetterInfo last) {
        boolean isOne = consumer.getExhausted() == 1;
        String which = isOne ? "it was" : "the last was";
        say("%s %s withdrawn after the maximum number of deliveries; %s number %d, %s ago."
                .formatted(
                        count(consumer.getExhausted(), "message"),
                        isOne ? "was" : "were",
                        which,
                        last.getSequence(),
                        duration(last.getMillis())));
        if (last.getDeadLetterChannel().isEmpty()) {
            say("It did not become a dead letter, because the configuration says so.");
        } else {
            say("It is in %s: \"stanchion peek %s --from %d --count 1\"."
                    .formatted(
                            last.getDeadLetterChannel(),
                            HumanFormat.argument(last.getDeadLetterChannel()),
                            last.getDeadLetterSequence()));
            if (!consumer.getDurableName().isEmpty()
                    || !consumer.getQueueGroup().isEmpty()) {
                say("\"stanchion resend\" sends dead letters back.");
            }
        }
    }

    private void explainState() {
        if (consumer.getPaused()) {
            say(
                    "%s is paused, and %s behind. Resume it in the console, or with the request pause-durable of the HTTP API."
                            .formatted(title(), count(consumer.getLag(), "message")));
            return;
        }
        MemberInfo first = consumer.getMembers(0);
        if (!first.getOnline()) {
            explainOffline(first);
            return;
        }
        if (consumer.getLag() == 0) {
            explainCaughtUp();
        } else {
            say("%s is %s behind%s."
                    .formatted(
                            title(),
                            count(consumer.getLag(), "message"),
                            consumer.getLagMillis() == 0 ? "" : "; the oldest of them is " + lagAge() + " old"));
        }
        if (consumer.getFetchWaitMillis() > 0) {
            say(ofFetchWait(consumer.getFetchWaitMillis()));
            return;
        }
        consumer.getMembersList().forEach(this::explain);
        if (consumer.getPendingMemoryFull()) {
            say(PENDING_MEMORY_FULL);
        } else if (consumer.getLag() > 0) {
            explainRest();
        }
    }

    /** Whether a consumer is making progress. */
    static Progress progressOf(ConsumerInfo.Builder consumer) {
        if (consumer.getMembersList().stream().noneMatch(MemberInfo::getOnline)) {
            return Progress.OFFLINE;
        } else if (consumer.getLag() == 0) {
            return Progress.CAUGHT_UP;
        } else if (consumer.getPaused()) {
            return Progress.BEHIND;
        } else if (consumer.getFetchWaitMillis() > 0 || consumer.getPendingMemoryFull()) {
            return Progress.STUCK;
        }
        boolean isHeard = consumer.getMembersList().stream()
                .anyMatch(member -> !member.getStarted() || !member.getNode().isEmpty());
        boolean fails = consumer.getMembersList().stream()
                .anyMatch(member -> member.getWorstRedeliveries() >= REDELIVERIES_MANY && !isOverloaded(member));
        return isHeard && !fails && consumer.getUnacknowledgedMillis() < STUCK_LONG_MILLIS
                ? Progress.BEHIND
                : Progress.STUCK;
    }

    /**
     * Whether a member has acknowledged messages before, and its next ack is not overdue. This does not prove progress: after an idle period, the
     * time counts from the first delivery.
     */
    private static boolean isInTime(MemberInfo member) {
        return member.getAcknowledged() > 0 && member.getUnacknowledgedMillis() < STUCK_LONG_MILLIS;
    }

    /** Whether a member seems too slow for its window: many messages wait in the client until their ack wait has passed. */
    private static boolean isOverloaded(MemberInfo member) {
        return isInTime(member) && member.getRedelivered() > FAILING_MESSAGES_MAX;
    }

    private String lagAge() {
        return duration(consumer.getLagMillis());
    }

    private void say(String sentence) {
        sentences.add(sentence);
    }

    private String title() {
        String client = consumer.getMembers(0).getClientId();
        if (!consumer.getQueueGroup().isEmpty()) {
            return "Queue group " + HumanFormat.nameOf(consumer);
        }
        return consumer.getDurableName().isEmpty()
                ? "Client " + client
                : "Durable " + consumer.getDurableName() + " of client " + client;
    }

    private void explainOffline(MemberInfo last) {
        String name = HumanFormat.nameOf(consumer);
        say("%s is offline: no client uses it, so it gets nothing.".formatted(title()));
        if (consumer.getLag() > 0) {
            say("%s %s for it%s."
                    .formatted(
                            count(consumer.getLag(), "message"),
                            consumer.getLag() == 1 ? "waits" : "wait",
                            consumer.getLagMillis() == 0 ? "" : ", the oldest for " + lagAge()));
        }
        if (consumer.getQueueGroup().isEmpty()) {
            say("It continues when client %s subscribes to %s with durable name %s again."
                    .formatted(last.getClientId(), channel.getName(), name));
        } else {
            say("It continues when a client subscribes to %s with durable name %s and queue group %s."
                    .formatted(channel.getName(), consumer.getDurableName(), consumer.getQueueGroup()));
        }
    }

    private void explainCaughtUp() {
        if (channel.getLastSequence() == 0) {
            say("Nothing was ever published to %s.".formatted(channel.getName()));
        } else if (consumer.getMembersList().stream()
                .allMatch(member -> member.getKnownFromStart() && member.getAcknowledged() == 0)) {
            say("%s waits for new messages. None was published since it subscribed: the last one is number %d, %s old."
                    .formatted(title(), channel.getLastSequence(), lastMessageAge()));
            say("A client gets older messages only if it asks for them when it subscribes for the first time.");
        } else {
            say("%s has acknowledged everything. The last message is number %d, %s old."
                    .formatted(title(), channel.getLastSequence(), lastMessageAge()));
        }
    }

    private String lastMessageAge() {
        return duration(channel.getLastMessageMillis());
    }

    // Members

    private void explain(MemberInfo member) {
        String client = member.getClientId();
        if (!member.getStarted()) {
            say("%s has just subscribed. Its deliveries begin when it has the answer, after 10 s at the latest."
                    .formatted(client));
        } else if (member.getNode().isEmpty()) {
            explainDeaf(member);
        } else if (member.getMissesHeartbeats()) {
            say("%s is connected to node %s and does not answer heartbeats: the process hangs, or is overloaded."
                    .formatted(client, member.getNode()));
        }
        if (member.getReadsSlowly()) {
            say("%s does not read its connection fast enough, so messages queue up at node %s."
                    .formatted(client, member.getNode()));
        }
        if (member.getUnacknowledged() > 0
                && isInTime(member)
                && !member.getNode().isEmpty()) {
            explainPace(member);
        } else if (member.getUnacknowledged() > 0) {
            explainPending(member);
        }
    }

    private void explainDeaf(MemberInfo member) {
        String client = member.getClientId();
        if (member.getClientNode().isEmpty()) {
            say("%s is not connected to any node. Its session ends when it has missed enough heartbeats."
                    .formatted(client));
        } else {
            say("%s is connected to node %s, but no longer listens to this subscription."
                    .formatted(client, member.getClientNode()));
            say("It has to subscribe again: restart it, or run \"stanchion disconnect %s\" to make it notice."
                    .formatted(HumanFormat.argument(client)));
        }
    }

    private void explainPace(MemberInfo member) {
        say(("%s holds %d of %d messages, and its next ack has been outstanding for %s; it counts as stuck after %s."
                        + " It has acknowledged %s since %s.")
                .formatted(
                        member.getClientId(),
                        member.getUnacknowledged(),
                        member.getMaxInFlight(),
                        duration(member.getUnacknowledgedMillis()),
                        duration(STUCK_LONG_MILLIS),
                        count(member.getAcknowledged(), "message"),
                        member.getKnownFromStart() ? "it subscribed" : "the present leader took over"));
        if (member.getUnacknowledged() >= member.getMaxInFlight()) {
            say("Each ack releases the next message, so the client sets the pace. If the lag grows, make the client"
                    + " faster, or share the work in a queue group.");
        }
        if (isOverloaded(member)) {
            say(("%s redelivered, up to %d times. If they wait in the client for longer than its ack wait,"
                            + " lower its max in flight or raise the ack wait. Otherwise the client fails on them.")
                    .formatted(
                            count(member.getRedelivered(), "message was", "messages were"),
                            member.getWorstRedeliveries()));
            say("Message %d was redelivered most often.".formatted(member.getWorstSequence()));
            suggestPeek(member);
        } else if (member.getWorstRedeliveries() >= REDELIVERIES_MANY) {
            explainFailure(member);
        }
    }

    private void explainFailure(MemberInfo member) {
        say("Message %d was redelivered %d times, so the client probably fails on it."
                .formatted(member.getWorstSequence(), member.getWorstRedeliveries()));
        suggestPeek(member);
    }

    private void suggestPeek(MemberInfo member) {
        say("Look at it with \"stanchion peek %s --from %d --count 1\"."
                .formatted(HumanFormat.argument(channel.getName()), member.getWorstSequence()));
    }

    private void explainPending(MemberInfo member) {
        boolean isFull = member.getUnacknowledged() >= member.getMaxInFlight();
        boolean isStuck = member.getUnacknowledgedMillis() >= STUCK_MILLIS;
        String consequence = isStuck ? ", so it gets nothing new" : ", and gets the next one when it acknowledges one";
        say("%s holds %d of %d messages%s%s."
                .formatted(
                        member.getClientId(),
                        member.getUnacknowledged(),
                        member.getMaxInFlight(),
                        isStuck ? " and has acknowledged none for " + duration(member.getUnacknowledgedMillis()) : "",
                        isFull ? consequence : ""));
        if (isStuck && member.getAcknowledged() == 0) {
            say(
                    member.getKnownFromStart()
                            ? "It has acknowledged nothing since it subscribed."
                            : "It has acknowledged nothing since the present leader took over.");
        }
        if (member.hasNextRedeliveryMillis() && isStuck) {
            say("The next redelivery is in %s.".formatted(duration(member.getNextRedeliveryMillis())));
        }
        boolean neverAcks = member.getAcknowledged() == 0 && member.getUnacknowledged() > 1;
        if (member.getWorstRedeliveries() >= REDELIVERIES_MANY && !neverAcks) {
            explainFailure(member);
        } else if (isStuck && isFull) {
            if (member.getWorstRedeliveries() > 0) {
                say("%s redelivered already, up to %s."
                        .formatted(
                                count(member.getRedelivered(), "message was", "messages were"),
                                count(member.getWorstRedeliveries(), "time")));
            }
            say("Check that the client acknowledges each message, and that the work for one message takes less than"
                    + " its ack wait.");
        }
    }

    /** Explains which members will receive the undelivered messages. */
    private void explainRest() {
        long undelivered = consumer.getLag() - Math.min(consumer.getLag(), consumer.getUnacknowledged());
        List<String> withCredit = consumer.getMembersList().stream()
                .filter(member -> member.getStarted()
                        && !member.getNode().isEmpty()
                        && !member.getReadsSlowly()
                        && member.getUnacknowledged() < member.getMaxInFlight())
                .map(MemberInfo::getClientId)
                .toList();
        if (withCredit.isEmpty()) {
            return;
        }
        boolean isOne = withCredit.size() == 1;
        String who = HumanFormat.list(withCredit) + (isOne ? " has capacity" : " have capacity");
        if (undelivered > 0) {
            say(who + " and" + (isOne ? " is" : " are")
                    + " getting messages now. Ask again to see whether the number falls.");
        } else if (consumer.getMembersCount() > 1) {
            say("Nothing else waits to be delivered. " + who + (isOne ? "" : ", and one of them")
                    + (isOne ? " and gets" : " gets") + " the next message.");
        }
    }
}
