package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.DeliveryRoute;
import io.stanchion.proto.jetstream.ForwardedReport;
import io.stanchion.proto.jetstream.ForwardedRun;
import io.stanchion.proto.jetstream.ForwardedRuns;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.proto.jetstream.RoutedRun;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangePage.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Takes over the outstanding deliveries of earlier leaders, when a consumer starts. Applications use the ack wait as a lease, so a delivery keeps
 * its deadline, unless the nodes of its route know that it was lost. A delivery that may have been lost with its leader is <em>in doubt</em>
 * ({@link Range#hasIgnoredAck}), and does not count against {@code max_deliver}. Owned by the leader's thread.
 */
record InheritedDeliveries(
        PullMember member, JetStreamMemberState state, Redeliveries redeliveries, MatchCursor cursor, long term) {
    /** A deadline that has passed longer than this before the term began was not missed because of an election. */
    private static final long ELECTION_NANOS = 5_000_000_000L;

    /**
     * @param doubtSinceNanos earlier deliveries count as arrived
     * @param begunNanos when this term has begun
     * @param forwarded what the nodes have passed on, by node ID
     */
    void takeOver(long doubtSinceNanos, long begunNanos, Map<String, ForwardedReport> forwarded) {
        redeliveries.replaceOutstanding(
                range -> range.deadlineNanos() - redeliveries.waitNanos(range.redeliveries()) >= doubtSinceNanos
                        ? range.withIgnoredAck()
                        : range);
        boolean isOrdered = state.config().getOrderKeyCount() > 0;
        List<Long> unsent = isOrdered ? List.of() : progress().getUnsentList();
        unsent.forEach(sequence -> outstanding(sequence, sequence).forEach(range -> replace(range.withIgnoredAck())));
        List<ForwardedRun> own = forwarded.values().stream()
                .flatMap(report -> runsIn(report).stream())
                .toList();
        if (!member.isShared()) {
            addUnreported(own, begunNanos);
        }
        own.forEach(this::confirm);
        for (DeliveryRoute route : progress().getRoutesList()) {
            member.markChanged(); // the next report frees the routes, for which only their leader was charged
            if (forwarded.keySet().containsAll(route.getNodesList())) {
                List<ForwardedReport> reports =
                        route.getNodesList().stream().map(forwarded::get).toList();
                route.getRunsList().forEach(run -> repeatLost(run, reports, begunNanos));
            }
        }
        boolean hasLeases = hasLeases();
        if (!hasLeases || !unsent.isEmpty()) {
            redeliveries.repeat(range ->
                    range.hasIgnoredAck() && (!hasLeases || unsent.stream().anyMatch(range.span()::contains)));
        }
        awaitResentAcks(begunNanos);
    }

    private JetStreamProgress progress() {
        return state.record().getProgress();
    }

    /** An MQTT session or a source is the only reader of its consumer, and recognizes a repeat. Waiting would only stall that reader. */
    private boolean hasLeases() {
        return state.config().getAckPolicy() != ConsumerConfig.AckPolicy.ACK_FLOW_CONTROL
                && !state.stream().equals(InternalStreams.MQTT_SESSIONS);
    }

    /** Adds the deliveries after the last report, and the redeliveries that partial reports have left out. */
    private void addUnreported(List<ForwardedRun> forwarded, long begunNanos) {
        List<ForwardedRun> unreported = forwarded.stream()
                .filter(run -> run.getLastConsumerSeq() > ConsumerSequences.fullyReportedBy(progress())
                        && run.getLastConsumerSeq() <= progress().getReservedConsumerSeq())
                .sorted(Comparator.comparingLong(ForwardedRun::getLastConsumerSeq))
                .toList();
        if (member.inferDelivered(
                unreported.stream().mapToLong(ForwardedRun::getLast).max().orElse(0))) {
            cursor.verifyPending();
            cursor.requireCount();
            member.markChanged();
        }
        for (ForwardedRun run : unreported) {
            boolean isAfterReport = run.getLastConsumerSeq() > progress().getConsumerSeq();
            for (Range known : member.pending().within(run.getFirst(), run.getLast())) {
                boolean isMissing = isAfterReport || run.getDeliveries() - 1 > known.redeliveries();
                if (isMissing && !known.isExhausted() && member.rangeLimits().maySplit()) {
                    replace(asDelivered(known, run.getDeliveries() - 1, begunNanos - run.getAgeNanos()));
                }
            }
        }
    }

    /** The deliveries between the known one and this one have failed. So has the known one, unless it is in doubt or was counted already. */
    private Range asDelivered(Range known, int redelivered, long sentNanos) {
        boolean hasKnownFailed = Redeliveries.isOutstanding(known) && !known.hasIgnoredAck();
        int failed = Math.max(0, redelivered - known.redeliveries() - (hasKnownFailed ? 0 : 1));
        return redeliveries
                .outstanding(known.span(), redelivered, known.failures() + failed, sentNanos)
                .sent(Math.max(1, term - 1));
    }

    private void confirm(ForwardedRun run) {
        for (Range range : member.pending().within(Kind.IN_DOUBT, run.getFirst(), run.getLast())) {
            if (range.redeliveries() + 1 == run.getDeliveries()
                    && member.rangeLimits().maySplit()) {
                replace(range.sent(range.term()));
            }
        }
    }

    private List<ForwardedRun> runsIn(ForwardedReport report) {
        return report.getMembersOrDefault(member.id(), ForwardedRuns.getDefaultInstance())
                .getRunsList();
    }

    /** Repeats the deliveries that no node of their route has passed on. The nodes have fenced the old leader, so those cannot arrive later. */
    private void repeatLost(RoutedRun sent, List<ForwardedReport> reports, long begunNanos) {
        PendingMessages lost = new PendingMessages();
        outstanding(sent.getFirst(), sent.getLast()).stream()
                .filter(range -> range.redeliveries() + 1 == sent.getDeliveries())
                .forEach(lost::add);
        for (ForwardedReport report : reports) {
            // A node forgets the oldest deliveries first, so it knows all that follow a remembered one.
            long forgottenUntil = sent.getFirstNanos() > begunNanos - report.getCompleteNanos() ? 0 : sent.getLast();
            for (ForwardedRun run : runsIn(report)) {
                if (run.getLastConsumerSeq() < sent.getFirstConsumerSeq()) {
                    forgottenUntil = 0;
                } else if (run.getDeliveries() == sent.getDeliveries() && run.getLast() >= sent.getFirst()) {
                    forgottenUntil = Math.min(forgottenUntil, run.getFirst());
                    lost.remove(run.getFirst(), run.getLast());
                }
            }
            lost.remove(0, forgottenUntil);
        }
        for (Range range : lost.ranges()) {
            if (member.rangeLimits().maySplit()) {
                redeliveries.repeatPart(range);
            }
        }
    }

    /** Acks and progress acks wait at the gateways during an election. They must arrive before their deadline ends the delivery. */
    private void awaitResentAcks(long begunNanos) {
        if (redeliveries.nextDeadline() >= begunNanos + Redeliveries.RESENT_ACKS_NANOS) {
            return;
        }
        redeliveries.replaceOutstanding(range -> {
            long earliest =
                    begunNanos + Math.min(Redeliveries.RESENT_ACKS_NANOS, redeliveries.waitNanos(range.redeliveries()));
            boolean isTooEarly =
                    range.deadlineNanos() < earliest && range.deadlineNanos() > begunNanos - ELECTION_NANOS;
            return isTooEarly ? range.withDeadline(earliest) : range;
        });
    }

    private List<Range> outstanding(long first, long last) {
        return member.pending().within(Kind.OUTSTANDING, first, last);
    }

    private void replace(Range range) {
        member.pending().remove(range.first(), range.last());
        member.pending().add(range);
        member.markChanged();
    }
}
