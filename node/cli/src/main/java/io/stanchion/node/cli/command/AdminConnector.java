package io.stanchion.node.cli.command;

import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.node.config.PeerSecurity;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.proto.peer.StatusReply;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a command reaches a cluster: the nodes to contact, and the TLS settings.
 *
 * @param how a sentence that says how the nodes were found; empty if the operator has named them
 */
record AdminConnector(List<PeerAddress> nodes, PeerTls tls, AdminCalls calls, String how) {
    private static final int ATTEMPTS_MAX = 3;

    /** A query to one node. */
    @FunctionalInterface
    interface Query<T> {
        T ask(AdminCalls calls, PeerAddress node) throws IOException;
    }

    /**
     * The nodes that the operator names.
     *
     * @param peers {@code host:port} of each
     * @param configFile of any node, for the secret or the certificates; null to take those of a node on this machine
     * @throws IllegalArgumentException with a sentence, if one of them is no address
     */
    static AdminConnector to(List<String> peers, @Nullable String configFile) throws IOException {
        List<PeerAddress> nodes = peers.stream().map(AdminConnector::address).toList();
        return of(LocalNodeFinder.named(nodes), configFile, LocalNodeFinder.securityOf(nodes), "");
    }

    /** The node that has this configuration; for null, the cluster or the single node on this machine. */
    static AdminConnector configuredOrLocal(@Nullable String configFile) throws IOException {
        return configFile == null ? localOrStandalone(null) : configured(configFile);
    }

    /** The nodes of the cluster that runs on this machine. */
    static AdminConnector local(@Nullable String configFile) throws IOException {
        LocalNodeFinder.Found found = LocalNodeFinder.find(configFile);
        return of(found.nodes(), configFile, found.security(), found.how());
    }

    /** As {@link #local}, also if it is a single node. */
    static AdminConnector localOrStandalone(@Nullable String configFile) throws IOException {
        LocalNodeFinder.Found found = LocalNodeFinder.findAny(configFile);
        return of(found.nodes(), found.isStandalone() ? null : configFile, found.security(), found.how());
    }

    /** The node that has this configuration. */
    static AdminConnector configured(String configFile) throws IOException {
        LocalNodeFinder.Found found = LocalNodeFinder.configured(configFile);
        return of(found.nodes(), null, found.security(), "");
    }

    private static AdminConnector of(
            List<NodeSurvey.Node> nodes, @Nullable String configFile, PeerSecurity ofLocalNode, String how)
            throws IOException {
        PeerSecurity security = configFile == null ? ofLocalNode : LocalNodeFinder.securityOf(configFile);
        NativeCryptography.allow();
        PeerTls tls = security.identity().map(PeerTls::with).orElse(PeerTls.OFF);
        NodeSurvey survey = NodeSurvey.of(nodes, new AdminCalls(tls));
        return new AdminConnector(survey.addresses(), tls, AdminCalls.withinCluster(tls, survey.foundedNanos()), how);
    }

    private static PeerAddress address(String peer) {
        int colon = peer.lastIndexOf(':');
        try {
            if (colon > 0) {
                int port = Integer.parseInt(peer.substring(colon + 1));
                return new PeerAddress("", peer.substring(0, colon).replaceAll("^\\[|]$", ""), port);
            }
        } catch (NumberFormatException e) {
            throw noAddress(peer);
        }
        throw noAddress(peer);
    }

    private static IllegalArgumentException noAddress(String peer) {
        return new IllegalArgumentException("\"" + peer + "\" is no address; write host:port");
    }

    /**
     * As {@link #ask}, for a change, which must not be made twice: if the node dies meanwhile, no other one is asked.
     *
     * @throws IOException also if it is unknown whether the change was made
     */
    <T> T change(Query<T> change) throws IOException {
        PeerAddress alive = findAlive();
        try {
            return change.ask(calls, alive);
        } catch (AdminCalls.NoAnswerException e) {
            throw new IOException(e.getMessage() + "; it may have been done all the same", e);
        }
    }

    /** The first node that answers. */
    PeerAddress findAlive() throws IOException {
        return ask((known, node) -> {
            known.firstStatus(node.host(), node.port());
            return node;
        });
    }

    /** The state of the cluster. A node that has just started on a busy machine may need longer than one call may take. */
    StatusReply firstAnswer() throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return ask((known, node) -> known.firstStatus(node.host(), node.port()));
            } catch (AdminCalls.NoAnswerException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Asks one node after the other until one answers. */
    <T> T ask(Query<T> query) throws IOException {
        IOException failure = new IOException("no node was named");
        for (PeerAddress address : nodes) {
            try {
                return query.ask(calls, address);
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure instanceof AdminCalls.NoAnswerException && !tls.isOn()) {
            throw new IOException(
                    failure.getMessage()
                            + "; if the cluster has a secret or certificates, name the configuration file of a node"
                            + " with -c",
                    failure);
        }
        throw failure;
    }
}
