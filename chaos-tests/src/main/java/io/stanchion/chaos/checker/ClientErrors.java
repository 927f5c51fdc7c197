package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.workload.ClientPlan;
import io.stanchion.proto.StanErrors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A fault that leaves a majority causes no errors at NATS Streaming clients: no operation fails, times out or hangs, and no session is
 * lost. Requests in flight on a broken connection are exempt, because the library cannot know their outcome and the
 * protocol has no retry. Such a publish may also be refused because later publishes have overtaken it. Behind a link, the same
 * applies to requests that were sent during an outage. A connect may lose its client ID to one that the client has just given up.
 *
 * <p>A stall of the client explains a timeout if it has left the server less than the allowed pause. It also explains missed pings.
 */
public final class ClientErrors implements Checker {
    /** The streaming library gives up a session after three pings without an answer, one every 5 s. */
    private static final long SESSION_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** A node refuses a request that has waited this long. */
    private static final long SERVER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(25);

    /** The ping interval and the connect timeout of the clients. */
    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The library reports a disconnect before it has stopped writing to the old socket. */
    private static final long CLOSING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Shorter, because the library buffers later publishes for the next connection, and those must arrive. */
    private static final long LOST_WHILE_CLOSING_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    @Override
    public String name() {
        return "client-errors";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        if (!input.guarantee().keepsMajority()) {
            return List.of();
        }
        Map<Operation, Event> open = new LinkedHashMap<>();
        List<Finding> findings = new ArrayList<>();
        Disconnects disconnects = Disconnects.in(input.history(), Action.DISCONNECT);
        LinkOutages outages = LinkOutages.in(input);
        for (Event event :
                input.history().select(one -> !one.action().isJetStream()).toList()) {
            Operation operation = new Operation(event.process(), event.operation());
            if (event.phase() == Phase.INVOKE) {
                open.put(operation, event);
            } else {
                Event invoked = event.operation() > 0 ? open.remove(operation) : null;
                if (isError(event)
                        && !timedOutInStall(invoked, event, input)
                        && !racedWithAbandonedConnect(event, input)
                        && !wasLost(invoked, event, input, disconnects, outages)) {
                    String how = event.action() + " ended in " + event.phase() + ": " + event.note();
                    findings.add(finding(how, invoked, event));
                }
            }
        }
        if (cameToRest(input)) {
            open.values()
                    .forEach(invoked -> findings.add(finding(invoked.action() + " never ended", invoked, invoked)));
        }
        return findings;
    }

    /** Identifies an operation in a history. */
    private record Operation(String process, long number) {}

    /** In a round that ended early, clients may have been killed during an operation. */
    private static boolean cameToRest(CheckerInput input) {
        return !input.stores().isEmpty();
    }

    private Finding finding(String how, @Nullable Event invoked, Event event) {
        List<Event> evidence = invoked == null || invoked.equals(event) ? List.of(event) : List.of(invoked, event);
        return new Finding(name(), event.process() + ": " + how, evidence);
    }

    private static boolean isError(Event event) {
        return event.action() == Action.SESSION_LOST
                || event.phase() == Phase.FAIL
                || (event.phase() == Phase.INFO && event.operation() > 0);
    }

    /**
     * Of concurrent connects with one client ID, exactly one succeeds, as on nats-streaming-server. That may be the client's previous connect, if
     * the client has given it up and a node is still working on it.
     */
    private static boolean racedWithAbandonedConnect(Event ended, CheckerInput input) {
        if (ended.action() != Action.CONNECT || !isClientIdTaken(ended)) {
            return false;
        }
        return input.history()
                .select(one -> one.action() == Action.CONNECT && one.party().equals(ended.party()))
                .filter(one -> one.nanos() < ended.nanos() && one.phase() != Phase.INVOKE && !isClientIdTaken(one))
                .max(Comparator.comparingLong(Event::nanos))
                .filter(previous -> previous.phase() == Phase.INFO
                        && ended.nanos() - previous.nanos() < input.pauseMax().toNanos())
                .isPresent();
    }

    private static boolean isClientIdTaken(Event connect) {
        return connect.note().contains(StanErrors.DUPLICATE_CLIENT);
    }

    private static boolean timedOutInStall(@Nullable Event invoked, Event ended, CheckerInput input) {
        long pauseMaxNanos = input.pauseMax().toNanos();
        if (ended.action() == Action.SESSION_LOST) {
            long from = ended.nanos() - SESSION_TIMEOUT_NANOS;
            return input.stalls().lostNanos(ended.process(), from, ended.nanos()) >= SESSION_TIMEOUT_NANOS / 3;
        }
        return invoked != null
                && ended.nanos() - invoked.nanos()
                        >= (ended.phase() == Phase.FAIL ? SERVER_TIMEOUT_NANOS : pauseMaxNanos)
                && input.stalls().runningNanos(ended.process(), invoked.nanos(), ended.nanos()) < pauseMaxNanos;
    }

    /** Whether the client may have dropped its connection during an operation, because it had not read the answers to its pings. */
    private static boolean mayHaveMissedPings(Event invoked, Event ended, CheckerInput input) {
        return input.stalls().lostNanos(ended.process(), invoked.nanos() - PING_NANOS, ended.nanos()) >= PING_NANOS;
    }

    private static boolean wasLost(
            @Nullable Event invoked, Event ended, CheckerInput input, Disconnects disconnects, LinkOutages outages) {
        if (invoked == null || (ended.phase() == Phase.FAIL && !ended.note().contains(StanErrors.OVERTAKEN))) {
            return false;
        }
        if (input.guarantee() == Guarantee.SILENT
                && !mayHaveMissedPings(invoked, ended, input)
                && !ended.process().equals(ClientPlan.MISBEHAVING)) { // which disconnects on purpose
            return false;
        }
        long closingNanos = ended.phase() == Phase.FAIL ? CLOSING_NANOS : LOST_WHILE_CLOSING_NANOS;
        boolean wasSentWhileClosing = invoked.action() == Action.PUBLISH
                && disconnects.any(invoked.process(), invoked.nanos() - closingNanos, invoked.nanos());
        return wasSentWhileClosing || outages.cover(invoked) || disconnects.duringOperation(invoked, ended);
    }
}
