package io.stanchion.node.monitor;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.status.LinkTraffic;
import io.stanchion.node.peer.PeerStatus;
import io.stanchion.proto.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of the pages of {@link ServerLinkPages}, for {@link RecordJsonWriter}. Lists are iterators, so that their elements are made only while the
 * page is below its size limit.
 */
final class ServerLinkJson {
    private ServerLinkJson() {}

    /** @param oversizedMsgs not in nats-server, which ends a link at such a message */
    record Messages(
            long inMsgs,
            long outMsgs,
            long inBytes,
            long outBytes,
            @JsonInclude(NON_DEFAULT) long oversizedMsgs) {
        static Messages of(LinkStatus link) {
            LinkTraffic traffic = link.traffic();
            return new Messages(
                    traffic.inMessages(),
                    traffic.outMessages(),
                    traffic.inBytes(),
                    traffic.outBytes(),
                    traffic.inOversized() + traffic.outOversized());
        }

        static Messages of(PeerStatus peer) {
            return new Messages(
                    peer.received().messages(),
                    peer.sent().messages(),
                    peer.received().bytes(),
                    peer.sent().bytes(),
                    0);
        }
    }

    record Times(
            Instant start,
            @Nullable Instant lastActivity,
            @Nullable String rtt,
            String uptime,
            @Nullable String idle) {
        static Times of(LinkStatus link, Instant now) {
            return new Times(
                    link.start(),
                    link.lastActivity(),
                    rttOf(link),
                    since(link.start(), now),
                    since(link.lastActivity(), now));
        }

        static @Nullable Times of(PeerStatus peer, Instant now) {
            Instant start = peer.since();
            return start == null ? null : new Times(start, null, null, since(start, now), null);
        }

        private static String since(Instant then, Instant now) {
            return UptimeFormat.print(then.isAfter(now) ? Duration.ZERO : Duration.between(then, now));
        }
    }

    static @Nullable String rttOf(LinkStatus link) {
        return link.roundTripNanos() > 0 ? GoDuration.print(Duration.ofNanos(link.roundTripNanos())) : null;
    }

    /** What the other server has announced. */
    record Announced(
            long subscriptions, @JsonInclude(NON_EMPTY) Iterator<String> subscriptionsList) {}

    record Leafz(String serverId, Instant now, int leafnodes, Iterator<Leaf> leafs) {}

    /** @param isSpoke whether this node is the spoke, as in nats-server */
    record Leaf(
            long id,
            String name,
            boolean isSpoke,
            @JsonInclude(NON_DEFAULT) boolean isIsolated,
            String account,
            String ip,
            int port,
            @Nullable String rtt,
            @JsonUnwrapped Messages messages,
            @JsonUnwrapped Announced announced,
            String compression,
            @JsonInclude(NON_DEFAULT) boolean websocket,
            @JsonInclude(NON_EMPTY) String streaming) {}

    record Routez(String serverId, String serverName, Instant now, int numRoutes, List<Route> routes) {}

    /** @param foreign null for another node of this cluster */
    record Route(
            long rid,
            String remoteId,
            String remoteName,
            boolean didSolicit,
            boolean isConfigured,
            String ip,
            int port,
            @JsonUnwrapped @Nullable Times times,
            long pendingSize,
            @JsonUnwrapped Messages messages,
            @JsonUnwrapped @Nullable ForeignRoute foreign) {}

    record ForeignRoute(
            @JsonProperty("import") @Nullable Rules imports,
            @JsonProperty("export") @Nullable Rules exports,
            @JsonUnwrapped Announced announced,
            String compression,
            @JsonInclude(NON_EMPTY) String streaming) {}

    @JsonInclude(NON_EMPTY)
    record Rules(List<String> allow, List<String> deny) {
        static @Nullable Rules of(SubjectRules rules) {
            List<SubjectRules.Entry> allow = rules.allow();
            return rules.equals(SubjectRules.ALL)
                    ? null
                    : new Rules(texts(allow == null ? List.of() : allow), texts(rules.deny()));
        }

        private static List<String> texts(List<SubjectRules.Entry> entries) {
            return entries.stream().map(Object::toString).toList();
        }
    }

    record Gatewayz(
            String serverId,
            Instant now,
            @Nullable String name,
            @Nullable String host,
            @Nullable Integer port,
            Map<String, Gateway> outboundGateways,
            Map<String, List<Gateway>> inboundGateways) {}

    record Gateway(
            boolean configured,
            GatewayConnection connection,
            @JsonInclude(NON_EMPTY) Iterator<GatewayAccount> accounts,
            @JsonInclude(NON_EMPTY) String streaming) {}

    /** @param name the ID of the other server, as in nats-server */
    record GatewayConnection(
            long cid,
            String kind,
            String ip,
            int port,
            @JsonUnwrapped Times times,
            long pendingBytes,
            @JsonUnwrapped Messages messages,
            long subscriptions,
            String name,
            @JsonInclude(NON_EMPTY) String tlsVersion,
            @JsonInclude(NON_EMPTY) String tlsCipherSuite) {}

    record GatewayAccount(
            String name,
            String interestMode,
            @JsonInclude(NON_DEFAULT) long numSubs,
            @JsonInclude(NON_DEFAULT) long numQueueSubs,
            @JsonInclude(NON_EMPTY) Iterator<String> subscriptionsList) {}
}
