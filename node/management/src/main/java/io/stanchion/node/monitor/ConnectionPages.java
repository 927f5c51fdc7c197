package io.stanchion.node.monitor;

import io.stanchion.gateway.connection.status.ClientSubscriptionStatus;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.node.monitor.ConnectionJson.AccountInterest;
import io.stanchion.node.monitor.ConnectionJson.Connection;
import io.stanchion.node.monitor.ConnectionJson.Connz;
import io.stanchion.node.monitor.ConnectionJson.Interest;
import io.stanchion.node.monitor.ConnectionJson.Login;
import io.stanchion.node.monitor.ConnectionJson.SubscriptionCounters;
import io.stanchion.node.monitor.ConnectionJson.Subsz;
import io.stanchion.node.monitor.ConnectionJson.Usage;
import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import io.stanchion.proto.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@code /connz} and {@code /subsz} pages of nats-server, which list this node's clients and their subscriptions. */
final class ConnectionPages {
    private static final Pattern INBOX = Pattern.compile("^(_INBOX\\.|_STAN\\.acks\\.).*", Pattern.DOTALL);

    private final NodeInfo nodeInfo;
    private final NodeView node;
    private final InstantSource clock;

    private enum State {
        OPEN,
        CLOSED,
        ALL
    }

    /** What {@code /connz} shows of the subscriptions of a connection. */
    private enum Subscriptions {
        NONE,
        SUBJECTS,
        DETAILS;

        static Subscriptions of(QueryParameters query) throws BadQueryException {
            if (query.text("subs").equals("detail")) {
                return DETAILS;
            }
            return query.flag("subs") ? SUBJECTS : NONE;
        }
    }

    ConnectionPages(NodeInfo nodeInfo, NodeView node, InstantSource clock) {
        this.nodeInfo = nodeInfo;
        this.node = node;
        this.clock = clock;
    }

    MonitorResponse connections(QueryParameters query) throws BadQueryException {
        State state = state(query.text("state"));
        Instant now = clock.instant();
        Comparator<ConnectionStatus> order = order(query.text("sort"), state, now);
        Subscriptions subscriptions = Subscriptions.of(query);
        boolean withUser = query.flag("auth");
        String user = withUser ? query.text("user") : "";
        String account = query.text("acc");
        String mqttClient = query.text("mqtt_client");
        long wanted = query.number("cid");
        int offset = query.offset();
        int limit = query.limit();
        List<ConnectionStatus> all = found(state, wanted)
                .filter(connection -> user.isEmpty() || connection.user().equals(user))
                .filter(connection -> account.isEmpty() || connection.account().equals(account))
                .filter(connection ->
                        mqttClient.isEmpty() || connection.mqttClient().equals(mqttClient))
                .sorted(order)
                .toList();
        List<ConnectionStatus> page =
                all.stream().skip(wanted > 0 ? 0 : offset).limit(limit).toList();
        Iterator<Connection> connections = page.stream()
                .map(status -> connection(status, now, withUser ? Login.of(status) : null, subscriptions))
                .iterator();
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                new Connz(nodeInfo.names().serverId(), now, page.size(), all.size(), offset, limit, connections));
    }

    private Stream<ConnectionStatus> found(State state, long wanted) {
        List<ConnectionStatus> found = new ArrayList<>();
        if (state != State.CLOSED) {
            found.addAll(node.connections().open());
        }
        if (state != State.OPEN) {
            found.addAll(node.connections().closed());
        }
        return found.stream().filter(connection -> wanted <= 0 || connection.id() == wanted);
    }

    private static State state(String text) throws BadQueryException {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "", "open" -> State.OPEN;
            case "closed" -> State.CLOSED;
            case "any", "all" -> State.ALL;
            default -> throw new BadQueryException("Error decoding state for " + text);
        };
    }

    /** Connection IDs and start times are sorted in ascending order, everything else in descending order. */
    private static Comparator<ConnectionStatus> order(String sort, State state, Instant now) throws BadQueryException {
        Comparator<ConnectionStatus> byId = Comparator.comparingLong(ConnectionStatus::id);
        Comparator<ConnectionStatus> order = switch (sort) {
            case "", "cid" -> byId;
            case "start" -> Comparator.comparing(ConnectionStatus::start);
            case "subs" -> largest(ConnectionStatus::subscriptions);
            case "pending" -> largest(ConnectionStatus::pendingBytes);
            case "msgs_to" -> largest(ConnectionStatus::outMessages);
            case "msgs_from" -> largest(ConnectionStatus::inMessages);
            case "bytes_to" -> largest(ConnectionStatus::outBytes);
            case "bytes_from" -> largest(ConnectionStatus::inBytes);
            case "rtt" -> largest(ConnectionStatus::roundTripNanos);
            case "last" -> Comparator.comparing(ConnectionStatus::lastActivity).reversed();
            case "idle" -> Comparator.comparing(connection -> idle(connection, now), Comparator.reverseOrder());
            case "uptime" -> Comparator.comparing(connection -> uptime(connection, now), Comparator.reverseOrder());
            case "stop" ->
                ofClosed(sort, state, Comparator.comparing(ConnectionPages::end).reversed());
            case "reason" -> ofClosed(sort, state, Comparator.comparing(ConnectionStatus::reason));
            default -> throw new BadQueryException("invalid sorting option: " + sort);
        };
        return order.thenComparing(byId);
    }

    private static Comparator<ConnectionStatus> largest(ToLongFunction<ConnectionStatus> number) {
        return Comparator.comparingLong(number).reversed();
    }

    private static Comparator<ConnectionStatus> ofClosed(String sort, State state, Comparator<ConnectionStatus> order)
            throws BadQueryException {
        if (state != State.CLOSED) {
            throw new BadQueryException("sort by " + sort + " only valid on closed connections");
        }
        return order;
    }

    private static Instant end(ConnectionStatus connection) {
        Instant stop = connection.stop();
        return stop == null ? Instant.MAX : stop;
    }

    private static Duration uptime(ConnectionStatus connection, Instant now) {
        Instant stop = connection.stop();
        return Duration.between(connection.start(), stop == null ? now : stop);
    }

    private static Duration idle(ConnectionStatus connection, Instant now) {
        Instant stop = connection.stop();
        return Duration.between(connection.lastActivity(), stop == null ? now : stop);
    }

    private Connection connection(ConnectionStatus status, Instant now, @Nullable Login login, Subscriptions wanted) {
        List<ClientSubscriptionStatus> interests =
                wanted == Subscriptions.NONE ? List.of() : node.connections().interests(status.id());
        List<ClientSubscriptionStatus> subjects = wanted == Subscriptions.SUBJECTS ? interests : List.of();
        List<ClientSubscriptionStatus> details = wanted == Subscriptions.DETAILS ? interests : List.of();
        return new Connection(
                status.id(),
                "Client",
                status.type().clientType(),
                status.ip(),
                status.port(),
                status.start(),
                status.lastActivity(),
                status.stop(),
                status.stop() == null ? null : status.reason(),
                status.roundTripNanos() > 0 ? GoDuration.print(Duration.ofNanos(status.roundTripNanos())) : null,
                UptimeFormat.print(uptime(status, now)),
                UptimeFormat.print(idle(status, now)),
                Usage.of(status),
                login,
                subjects.stream()
                        .map(interest -> shown(interest.subject(), node))
                        .iterator(),
                details.stream().map(this::interest).iterator());
    }

    /**
     * A subject as the pages show it: without the name of an inbox while some users are restricted. A user who knows the inbox of another
     * client can impersonate that client.
     */
    static String shown(String subject, NodeView node) {
        return node.hasRestrictedUser() ? INBOX.matcher(subject).replaceFirst("$1hidden") : subject;
    }

    private Interest interest(ClientSubscriptionStatus status) {
        return new Interest(
                shown(status.subject(), node),
                status.queueGroup(),
                status.sid(),
                status.messages(),
                status.max(),
                status.connectionId());
    }

    MonitorResponse subscriptions(QueryParameters query) throws BadQueryException {
        boolean listed = query.flag("subs");
        int offset = query.offset();
        int limit = query.limit();
        GatewayMetrics gateway = node.gateway();
        String account = query.text("acc");
        List<ClientSubscriptionStatus> all = listed
                ? node.connections().interests().stream()
                        .filter(interest ->
                                account.isEmpty() || interest.account().equals(account))
                        .toList()
                : List.of();
        long count = account.isEmpty() ? gateway.subscriptions() : subscriptionsIn(account);
        Iterator<AccountInterest> page = all.stream()
                .skip(offset)
                .limit(limit)
                .map(status -> new AccountInterest(status.account(), interest(status)))
                .iterator();
        SubscriptionCounters counters = SubscriptionCounters.of(count, gateway);
        return RecordJsonWriter.page(
                nodeInfo.memory(),
                new Subsz(nodeInfo.names().serverId(), clock.instant(), counters, all.size(), offset, limit, page));
    }

    private long subscriptionsIn(String account) {
        return node.connections().open().stream()
                .filter(connection -> connection.account().equals(account))
                .mapToLong(ConnectionStatus::subscriptions)
                .sum();
    }
}
