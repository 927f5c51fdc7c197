package io.stanchion.node.cluster.discovery;

import io.stanchion.node.config.type.HostPort;
import io.stanchion.proto.peer.NodeReport;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges reports with the nodes at a changing set of addresses. Each attempt has its own thread, so that a silent host delays no other.
 * Thread-safe.
 */
final class DiscoveryDialler {
    private static final Logger log = LoggerFactory.getLogger(DiscoveryDialler.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A name may get further addresses, so even a known one is called again. */
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Any NATS client can announce ever new names, each with many silent addresses. */
    static final int ANNOUNCED_CALLS_MAX = 64;

    private final Exchange exchange;
    private final Predicate<NodeReport> isLinked;
    private final Map<HostPort, Target> targets = new HashMap<>();
    private int calls;

    /** Sends this node's report to one address, and returns the answer. Blocks. */
    interface Exchange {
        NodeReport with(String host, int port) throws IOException;
    }

    private static final class Target {
        boolean isCalling;
        boolean wasTried;
        boolean hasAnswered;
        long triedNanos;
        List<NodeReport> answers = List.of();
    }

    /** @param isLinked whether a report is of this node or of a connected member; such addresses are called rarely */
    DiscoveryDialler(Exchange exchange, Predicate<NodeReport> isLinked) {
        this.exchange = exchange;
        this.isLinked = isLinked;
    }

    /**
     * Starts the attempts that are due, and forgets all other addresses. Returns at once.
     *
     * @param known from the configuration and from other nodes
     * @param announced from anybody; these wait while many attempts are under way
     */
    synchronized void dial(Set<HostPort> known, Set<HostPort> announced) {
        targets.entrySet()
                .removeIf(each -> !each.getValue().isCalling
                        && !known.contains(each.getKey())
                        && !announced.contains(each.getKey()));
        known.forEach(this::dialIfDue);
        for (HostPort address : announced) {
            if (calls < ANNOUNCED_CALLS_MAX) {
                dialIfDue(address);
            }
        }
    }

    private void dialIfDue(HostPort address) {
        Target target = targets.computeIfAbsent(address, any -> new Target());
        if (isDue(target)) {
            target.isCalling = true;
            calls++;
            Threads.startDaemon("discovery", () -> attempt(address, target));
        }
    }

    /** The number of attempts that are under way. */
    synchronized int calls() {
        return calls;
    }

    private boolean isDue(Target target) {
        boolean isKnown = !target.answers.isEmpty() && target.answers.stream().allMatch(isLinked);
        long pauseNanos = isKnown ? REFRESH_NANOS : RETRY_NANOS;
        return !target.isCalling && (!target.wasTried || System.nanoTime() - target.triedNanos >= pauseNanos);
    }

    /** Calls each address of the name: a service name has one for each node. */
    private void attempt(HostPort address, Target target) {
        List<NodeReport> answers = new ArrayList<>();
        Map<Class<?>, Boolean> isFamilyComplete = new HashMap<>();
        try {
            for (InetAddress host : InetAddress.getAllByName(address.host())) {
                try {
                    answers.add(exchange.with(host.getHostAddress(), address.port()));
                    isFamilyComplete.putIfAbsent(host.getClass(), true);
                } catch (IOException e) {
                    isFamilyComplete.put(host.getClass(), false);
                    log.debug("discovery: {}", e.getMessage());
                }
            }
        } catch (UnknownHostException e) {
            log.debug("discovery: unknown host {}", address.host());
        } finally {
            end(target, answers, isFamilyComplete.containsValue(true));
        }
    }

    private synchronized void end(Target target, List<NodeReport> answers, boolean hasAnswered) {
        calls--;
        target.isCalling = false;
        target.wasTried = true;
        target.hasAnswered = hasAnswered;
        target.triedNanos = System.nanoTime();
        target.answers = answers;
    }

    /** Whether an attempt has ended for each of these addresses, with or without an answer. */
    synchronized boolean hasTried(Set<HostPort> addresses) {
        return addresses.stream().map(targets::get).allMatch(target -> target != null && target.wasTried);
    }

    /** Whether all IPv4 addresses or all IPv6 addresses of a name answered the last attempt. A node may listen on one family only. */
    synchronized boolean hasAnswered(HostPort address) {
        Target target = targets.get(address);
        return target != null && target.hasAnswered;
    }

    /** The answers to the last attempt at an address. */
    synchronized List<NodeReport> answersAt(HostPort address) {
        Target target = targets.get(address);
        return target == null ? List.of() : target.answers;
    }
}
