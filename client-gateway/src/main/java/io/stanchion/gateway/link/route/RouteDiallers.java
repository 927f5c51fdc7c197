package io.stanchion.gateway.link.route;

import io.stanchion.gateway.link.DialSettings;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkDialect;
import io.stanchion.gateway.link.LinkDialler;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.RetryPolicy;
import io.stanchion.limit.Limit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dials the servers to which this node has no route. Owned by the control thread; any thread may call the methods that are not private.
 *
 * <p>A configured server is dialled for ever, and so is a server to which another node has a route. A server that only gossip has named gets
 * {@code connect_retries} further attempts.
 */
final class RouteDiallers {
    private static final Logger log = LoggerFactory.getLogger(RouteDiallers.class);
    private static final long RETRY_MILLIS = 1_000;

    /** If two servers dial each other at once, each may close the route that the other keeps. A random delay lets one of them be first. */
    private static final long COLLISION_DELAY_MAX_MILLIS = 100;

    /** Of routes in a row that end before their confirmation, this many count as collisions. A wrong password looks the same. */
    private static final int COLLISIONS_MAX = 3;

    private static final int TARGETS_MAX = 256;

    private final LinkContext context;
    private final Predicate<String> hasRoute;
    private final BiFunction<Link, Target, LinkDialect> dialects;

    /** By {@code host:port}. */
    private final Map<String, Target> targets = new ConcurrentHashMap<>();

    private LoadedRouteConfig settings;
    private boolean isOpen;

    /** @param hasRoute whether there is a route to the server with this ID */
    RouteDiallers(
            LinkContext context,
            LoadedRouteConfig settings,
            Predicate<String> hasRoute,
            BiFunction<Link, Target, LinkDialect> dialects) {
        this.context = context;
        this.settings = settings;
        this.hasRoute = hasRoute;
        this.dialects = dialects;
    }

    void open() {
        context.execute(() -> {
            isOpen = true;
            applySettings();
        });
    }

    /** Closes the routes whose URL was removed or has another login. */
    void reconfigure(LoadedRouteConfig changed) {
        context.execute(() -> {
            settings = changed;
            applySettings();
        });
    }

    private void applySettings() {
        List<LinkUrl> configured = settings.config().routes();
        for (Target target : targets.values()) {
            if (target.configured != null && !configured.contains(target.configured)) {
                target.remove();
            }
        }
        configured.forEach(url -> targets.computeIfAbsent(url.address(), Target::new).configured = url);
        for (Target target : targets.values()) {
            if (target.dialler != null) {
                target.dialler.reconfigure(target.dialSettings());
            }
        }
        dialMissing();
    }

    void onGossip(ServerAddress server) {
        context.execute(() -> {
            learn(server);
            dialMissing();
        });
    }

    /** A route has ended, or another node has a new one. */
    void onRoutesChanged() {
        context.execute(() -> {
            var unused = context.control().schedule(this::dialMissing, collisionDelayMillis(), TimeUnit.MILLISECONDS);
        });
    }

    /** Whether this node has a route to the server at a configured address. */
    boolean isConnected(String address) {
        Target target = targets.get(address);
        return target != null && hasRoute.test(target.serverId);
    }

    /** Whether a configured address has turned out to be a node of this cluster, which needs no route. */
    boolean isOwnNode(String address) {
        Target target = targets.get(address);
        return target != null && target.isOwnNode;
    }

    void close() {
        context.execute(() -> {
            isOpen = false;
            targets.values().forEach(Target::remove);
        });
    }

    private void dialMissing() {
        assert context.inControlLoop();
        if (isOpen) {
            context.facts().ofOthers(Topic.ROUTED_SERVER).forEach(fact -> learn(ServerAddress.fromFact(fact)));
            targets.values().forEach(Target::dialIfMissing);
        }
    }

    private void learn(ServerAddress server) {
        String id = server.serverId();
        if (hasRoute.test(id)
                || isConnected(server.address())
                || id.equals(context.serverId())
                || context.facts().ofOthers(Topic.SERVER_ID).contains(id)) {
            return;
        }
        if (targets.size() >= TARGETS_MAX && !targets.containsKey(server.address())) {
            context.gateway()
                    .limitCounters()
                    .record(
                            Limit.DISCOVERED_SERVERS,
                            "no route to {}: a node dials at most {} servers",
                            server.address(),
                            TARGETS_MAX);
            return;
        }
        Target target = targets.computeIfAbsent(server.address(), Target::new);
        target.isOwnNode &= id.equals(target.serverId);
        target.serverId = id;
    }

    private static long collisionDelayMillis() {
        return ThreadLocalRandom.current().nextLong(COLLISION_DELAY_MAX_MILLIS);
    }

    /** One address to dial. Its routes report to it from their own loops. */
    final class Target {
        private final String address;
        private volatile @Nullable LinkUrl configured;

        /** The server that was last seen or named at this address; empty before that. */
        private volatile String serverId = "";

        /** Null while another route leads to the server. */
        private @Nullable LinkDialler dialler;

        private volatile boolean isOwnNode;
        private int unconfirmedRoutes;

        private Target(String address) {
            this.address = address;
        }

        boolean isConfigured() {
            return configured != null;
        }

        void onServer(String id) {
            serverId = id;
        }

        void onConfirmed() {
            context.execute(() -> unconfirmedRoutes = 0);
        }

        /** Waits for the end of the route that the server has already. */
        void onDuplicate() {
            context.execute(this::stop);
            onRoutesChanged();
        }

        void onOwnNode() {
            context.execute(() -> {
                log.info("no route to {}: it is a node of this cluster", address);
                isOwnNode = true;
                stop();
                if (configured == null) {
                    remove();
                }
            });
        }

        private void dialIfMissing() {
            if (dialler != null || isOwnNode || hasRoute.test(serverId)) {
                return;
            }
            LinkDialler started = context.dial(dialSettings(), link -> dialects.apply(link, this));
            dialler = started;
            var unused = started.ended().thenRun(() -> {
                if (started.equals(dialler)) { // it has given up
                    remove();
                }
            });
        }

        private DialSettings dialSettings() {
            LinkUrl url = configured;
            return url == null
                    ? settings.dialLearned(address, this::delayMillis)
                    : settings.dialConfigured(url, this::delayMillis);
        }

        private long delayMillis(int failures) {
            assert context.inControlLoop();
            if (failures == 0 && ++unconfirmedRoutes <= COLLISIONS_MAX) {
                return collisionDelayMillis();
            }
            boolean isRetried = configured != null
                    || (failures > 0 && failures <= settings.learnedRetries())
                    || context.facts()
                            .ofOthers(Topic.ROUTED_SERVER)
                            .contains(new ServerAddress(serverId, address).toFact());
            return isRetried ? RetryPolicy.withJitter(RETRY_MILLIS) : RetryPolicy.GIVE_UP;
        }

        private void stop() {
            LinkDialler stopped = dialler;
            dialler = null;
            if (stopped != null) {
                stopped.close();
            }
        }

        private void remove() {
            targets.remove(address, this);
            stop();
        }
    }
}
