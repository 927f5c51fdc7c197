package io.stanchion.node.cli.importer;

import io.stanchion.gateway.external.ExternalNatsConfig;
import io.stanchion.node.oldstore.StoredMessage;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A nats-streaming-server that is in use: a single server, a cluster, or a fault-tolerance group. Its monitoring endpoint lists channels and
 * durables, and a client session reads messages. After a failure, the next call looks for the active node again. For one thread.
 */
public final class LiveSourceServer implements RunningServer {
    private static final String CLIENT_PREFIX = "stanchion-import-";

    private final ExternalNatsConfig nats;
    private final List<SourceMonitoringClient> monitors = new ArrayList<>();
    private final String clientId = CLIENT_PREFIX + UUID.randomUUID();
    private String clusterId = "";
    private @Nullable Connection connection;

    private record Connection(
            SourceMonitoringClient monitor, SourceMonitoringClient.Status status, SourceSession session) {}

    private interface Call<T> {
        T on(Connection connection) throws SourceException, InterruptedException;
    }

    private LiveSourceServer(ExternalNatsConfig nats) {
        this.nats = nats;
    }

    /**
     * @param monitors the monitoring endpoints of all its nodes
     * @throws IOException with a sentence for the operator
     */
    public static LiveSourceServer connect(ExternalNatsConfig nats, List<URI> monitors)
            throws IOException, InterruptedException {
        LiveSourceServer server = new LiveSourceServer(nats);
        for (URI url : monitors) {
            server.monitors.add(new SourceMonitoringClient(
                    url, "https".equals(url.getScheme()) ? nats.tls().newContext() : null));
        }
        server.clusterId = server.call(Connection::status).clusterId();
        return server;
    }

    public String clusterId() {
        return clusterId;
    }

    /** Changes with each restart and each failover. */
    String serverId() throws SourceException, InterruptedException {
        return call(Connection::status).serverId();
    }

    /**
     * All channels, by name.
     *
     * @param expected channels that existed before. Each of them is only left out if the server confirms that it is gone
     */
    public Map<String, SourceChannel> channels(Collection<String> expected)
            throws SourceException, InterruptedException {
        return call(active -> {
            Map<String, SourceChannel> channels = active.monitor.channels();
            for (String name : expected) {
                SourceChannel missed = channels.containsKey(name) ? null : active.monitor.channel(name);
                if (missed != null) {
                    channels.put(name, missed);
                }
            }
            if (!active.monitor.status().equals(active.status)) {
                throw new SourceException("the old server at " + active.monitor + " has restarted or changed its role");
            }
            return channels;
        });
    }

    public SourceChannel channel(String name) throws SourceException, InterruptedException {
        return call(active -> Optional.ofNullable(active.monitor.channel(name)))
                .orElseThrow(() -> new SourceException("the old server has just deleted channel " + name));
    }

    /** IDs of connected clients, without imports. Not all of them if there are more than a thousand. */
    List<String> clients() throws SourceException, InterruptedException {
        return call(active -> active.monitor.clients()).stream()
                .filter(id -> !id.startsWith(CLIENT_PREFIX))
                .toList();
    }

    /** The messages from this sequence to the last one that the channel had when it was listed. */
    public SourceMessageReader messages(SourceChannel channel, long from) {
        return new SourceMessageReader(channel, from, new SourceMessageReader.Pages() {
            @Override
            public List<StoredMessage> read(long first, long last) throws SourceException, InterruptedException {
                return call(active -> active.session.read(channel.name(), first, last));
            }

            @Override
            public long firstSequence() throws SourceException, InterruptedException {
                return channel(channel.name()).first();
            }
        });
    }

    private <T> T call(Call<T> call) throws SourceException, InterruptedException {
        try {
            return call.on(connection != null ? connection : open());
        } catch (SourceException e) {
            close();
            throw e;
        }
    }

    private Connection open() throws SourceException, InterruptedException {
        SourceMonitoringClient monitor = activeMonitor();
        SourceMonitoringClient.Status status = monitor.status();
        if (!status.isActive() || !(clusterId.isEmpty() || clusterId.equals(status.clusterId()))) {
            throw new SourceException(monitor + " is now " + status.role() + " of cluster " + status.clusterId());
        }
        Connection opened = new Connection(monitor, status, SourceSession.open(nats, status.clusterId(), clientId));
        connection = opened;
        if (!monitor.hasClient(clientId)) { // Stanchion has the same cluster ID, and may have the usual port
            throw new SourceException(monitor + " belongs to another server than " + nats.shownUrls()
                    + "; name the monitoring port of the old server with --monitor");
        }
        return opened;
    }

    private SourceMonitoringClient activeMonitor() throws SourceException {
        List<SourceMonitoringClient> active = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (SourceMonitoringClient monitor : monitors) {
            try {
                SourceMonitoringClient.Status status = monitor.status();
                if (status.isActive()) {
                    active.add(monitor);
                } else {
                    others.add(monitor + " is " + status.role());
                }
            } catch (SourceException e) {
                others.add(String.valueOf(e.getMessage()));
            }
        }
        if (active.isEmpty()) {
            throw new SourceException("found no active node of the old server (" + String.join("; ", others)
                    + "); --monitor must name the monitoring ports (-m) of all its nodes");
        } else if (active.size() > 1) {
            throw new SourceException("several servers are active: " + active
                    + "; --monitor must name the nodes of one cluster or fault-tolerance group, each of them once");
        }
        return active.get(0);
    }

    @Override
    public void close() throws InterruptedException {
        Connection closing = connection;
        connection = null;
        if (closing != null) {
            closing.session.close();
        }
    }
}
