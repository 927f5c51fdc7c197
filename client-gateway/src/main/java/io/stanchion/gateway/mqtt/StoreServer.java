package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.proto.Login;
import io.stanchion.proto.mqtt.TunnelFrame;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the tunnels through which the nodes of other domains use the MQTT streams of one account. The rights are those of the link on which the
 * frames arrive. Thread-safe.
 */
final class StoreServer implements Subscriber, SubscriptionHandle {
    private static final Pattern INBOX = Pattern.compile("\\w{1,64}");

    /** A tunnel can do as much as these requests. */
    private static final List<String> NEEDED_REQUESTS = List.of("STREAM.MSG.GET.", "STREAM.PURGE.");

    private final MqttService service;
    private final StreamAccess streams;
    private final Map<Tunnel.Address, ServedTunnel> tunnels = new ConcurrentHashMap<>();
    private List<SubscriptionHandle> interests = List.of();

    private StoreServer(MqttService service, StreamAccess streams) {
        this.service = service;
        this.streams = streams;
    }

    /** The subject without a domain crosses only the leaf links of an account with an empty default domain. */
    static StoreServer start(MqttService service, StreamAccess streams) {
        StoreServer server = new StoreServer(service, streams);
        server.interests = Stream.of("", streams.domain())
                .distinct()
                .map(domain -> streams.router()
                        .subscribe(MqttLinkSubjects.tunnelTo(domain), null, SubscriptionScope.NODE, server))
                .toList();
        return server;
    }

    @Override
    public Login login() {
        return MqttLinkSubjects.SENDER.login();
    }

    @Override
    public boolean deliver(Message message) {
        TunnelFrame frame = Tunnel.tryParse(message);
        if (frame == null
                || !(message.sender() instanceof LinkAsSender link)
                || !INBOX.matcher(frame.getInbox()).matches()) {
            return false;
        }
        var peer = new Tunnel.Address(
                Subject.of(MqttLinkSubjects.TUNNEL_INBOX + frame.getInbox()), frame.getInbox(), frame.getTunnel());
        ServedTunnel known = tunnels.get(peer);
        String problem = problemOf(link, message.subject());
        if (problem == null && known != null && !known.belongsTo(link)) {
            problem = "its link was replaced";
        } else if (problem == null && known == null && frame.getCloseReason().isEmpty()) {
            problem = frame.getOffset() == 0 ? tryOpen(peer, link) : "its link leads to another node now";
        }
        ServedTunnel served = tunnels.get(peer);
        if (problem == null && served != null) {
            served.offer(frame);
        } else if (problem != null && frame.getCloseReason().isEmpty()) {
            peer.publish(streams.router(), TunnelFrame.newBuilder().setCloseReason(problem));
            if (served != null && served.hasLoginOf(link)) {
                served.close(problem);
            }
        }
        return true;
    }

    /** Checked for each frame, so that a reload takes effect at once. */
    private static @Nullable String problemOf(LinkAsSender link, Subject subject) {
        if (link.permissions().areAll()) {
            return null;
        }
        String api = subject.toString().replaceFirst("MQTT\\.TUNNEL$", "");
        return NEEDED_REQUESTS.stream()
                .map(request -> Subject.of(api + request + MqttStore.SESSIONS))
                .filter(needed -> !link.permissions().publish().permits(needed))
                .findFirst()
                .map(denied -> "the link needs the permission to publish to " + denied)
                .orElse(null);
    }

    /** Returns the problem, or null. */
    private @Nullable String tryOpen(Tunnel.Address peer, LinkAsSender link) {
        ServedTunnel opened = new ServedTunnel(service, streams, link, peer, closed -> tunnels.remove(peer, closed));
        if (!opened.tryStart()) {
            return ServedTunnel.NO_MEMORY;
        }
        tunnels.putIfAbsent(peer, opened); // a tunnel that loses this race stays silent, and ends
        return null;
    }

    @Override
    public void close() {
        interests.forEach(SubscriptionHandle::close);
        tunnels.values().forEach(tunnel -> tunnel.close("JetStream has stopped in this account"));
    }
}
