package io.stanchion.chaos.profile;

import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.limit.IsolatedFaults;
import java.io.IOException;
import java.io.Serial;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a round could not continue, as a finding. The name identifies the cause: a failed fault injection says nothing
 * about the server, and must not count as a detected server bug.
 */
final class RoundFailure {
    /** A node misbehaved. */
    static final String NODE = "node";

    /** The fault could not be injected. */
    static final String FAULT = "fault";

    /** Anything else: machine, clients. */
    static final String CLUSTER = "cluster";

    private RoundFailure() {}

    /** One injection of a fault. */
    @FunctionalInterface
    interface FaultInjection {
        void run() throws Exception;
    }

    private static final class FaultException extends ClusterException {
        @Serial
        private static final long serialVersionUID = 1L;

        FaultException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** Propagates failures of nodes. Any other failure is attributed to the fault injection. */
    static void injectFault(String nemesis, FaultInjection faultInjection) throws InterruptedException {
        try {
            faultInjection.run();
        } catch (InterruptedException | NodeException e) {
            throw e;
        } catch (Exception e) {
            throw new FaultException(nemesis + " could not be done: " + e.getMessage(), e);
        }
    }

    static Finding finding(ClusterException e) {
        String name = e instanceof NodeException ? NODE : e instanceof FaultException ? FAULT : CLUSTER;
        return new Finding(name, String.valueOf(e.getMessage()), List.of());
    }

    /** A node survives an internal error, and the next election may hide its effect. Unlike the metrics, the log outlasts restarts. */
    static Optional<Finding> internalErrorIn(String node, Path log) throws IOException {
        // A killed node can leave half a character, which a decoder of UTF-8 would refuse.
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(IsolatedFaults.LOG_PREFIX))
                    .findFirst()
                    .map(line -> new Finding(NODE, "node " + node + " has logged: " + line, List.of()));
        }
    }
}
