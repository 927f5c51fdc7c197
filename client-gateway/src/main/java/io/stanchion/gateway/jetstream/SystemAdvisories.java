package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.jetstream.ClusterInfo;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Publishes the advisories of one node in the system account. Thread-safe, but not for event loops, because it writes JSON at once. */
public final class SystemAdvisories {
    private final Router router;
    private final String serverName;
    private final String serverId;
    private final String domain;
    private final AtomicLong refusedRequests = new AtomicLong();

    record ServerJson(String server, String serverId, String cluster) {}

    record LeaderJson(String leader, List<?> replicas, String cluster) {}

    record LimitJson(String server, long dropped) {}

    /** @param router of the system account */
    public SystemAdvisories(Router router, String serverName, String serverId, String domain) {
        this.router = router;
        this.serverName = serverName;
        this.serverId = serverId;
        this.domain = domain;
    }

    Router router() {
        return router;
    }

    String serverName() {
        return serverName;
    }

    public void onLeaderElected(ClusterInfo cluster) {
        RaftGroupInfoJson group = RaftGroupInfoJson.of(cluster);
        publish(
                "DOMAIN.LEADER_ELECTED",
                "domain_leader_elected",
                new LeaderJson(group.leader(), group.replicas(), group.name()));
    }

    public void onOutOfStorage(String cluster) {
        publish("SERVER.OUT_OF_STORAGE", "server_out_of_space", new ServerJson(serverName, serverId, cluster));
    }

    public void onRemoved(String name, String nodeId, String cluster) {
        publish("SERVER.REMOVED", "server_removed", new ServerJson(name, nodeId, cluster));
    }

    /** Counts a request to the API that is refused for overload. An event loop may call this too. */
    void countRefusal() {
        refusedRequests.incrementAndGet();
    }

    /** Publishes the number of refusals since the last call, if there are any. */
    public void reportRefusals() {
        long refused = refusedRequests.getAndSet(0);
        if (refused > 0) {
            publish("API.LIMIT_REACHED", "api_limit_reached", new LimitJson(serverName, refused));
        }
    }

    private void publish(String event, String type, Record details) {
        Subject subject = Subject.of(AdvisoryPublisher.ADVISORY + event);
        if (router.hasInterest(subject)) {
            AdvisoryPublisher.send(router, subject, AdvisoryPublisher.TYPE + type, domain, details);
        }
    }
}
