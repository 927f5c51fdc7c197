package io.stanchion.node.resolver;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.jwt.AccountDeleteRequest;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.node.admin.HumanFormat;
import io.stanchion.node.config.AccountsConfig;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the JWTs of accounts from an account server: {@code resolver: URL(...)}. An account is fetched at its first login. The account
 * server announces changes in the system account, and all accounts are fetched again regularly, in case this node has missed one. A node
 * passes each JWT that it has fetched to the other nodes, so that clients can fail over while the account server is down. Thread-safe.
 *
 * <p>With a resolver of type {@code cache}, the linked servers take the place of the account server.
 */
final class FetchingResolver implements AccountResolver {
    private static final Logger log = LoggerFactory.getLogger(FetchingResolver.class);

    /** Between nodes only. An account server would store a JWT that is published to the subject of notifications. */
    private static final Subject FETCHED = Subject.of("$SYS.CLAIMS.FETCHED");

    private static final Duration LOGIN_WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final JwtSource server;
    private final boolean isCache;
    private final ClaimReplies replies;
    private final FetchedJwts jwts;
    private final ClaimEndpoints endpoints;
    private final ClaimUpdates updates;
    private final JwtFetchQueue fetches;
    private final Duration refreshInterval;
    private final RateLimitedLogger warnings = new RateLimitedLogger(log::warn);
    private final ScheduledExecutorService refreshThread =
            Executors.newSingleThreadScheduledExecutor(Threads.numberedDaemons("account-refresh"));

    /** The accounts that the configuration names, which are fetched before any login. */
    private final List<String> configured;

    // Owned by the refresh thread
    private long nextRefreshNanos = System.nanoTime();
    private boolean isServerDown;

    /** A fetched JWT, and the JWT that was in force before the request. */
    private record Download(AccountJwt account, @Nullable AccountJwt before) {}

    /** @throws IOException naming the setting, if a TLS file cannot be used */
    FetchingResolver(AccountsConfig config, FetchedJwts jwts, Router system, ClaimReplies replies) throws IOException {
        Duration lookupTimeout = config.resolver().lookupTimeout();
        this.isCache = lookupTimeout != null;
        this.replies = replies;
        this.server = lookupTimeout != null
                ? new ClaimLookupClient(system, config.system(), lookupTimeout)
                : new AccountServerClient(
                        Objects.requireNonNull(config.resolver().server()));
        this.jwts = jwts;
        this.endpoints = new ClaimEndpoints(system);
        this.updates = new ClaimUpdates(endpoints, replies, this::onNotification);
        this.fetches = new JwtFetchQueue(this::fetchForLogin, LOGIN_WAIT_MAX, System::nanoTime, system.limitCounters());
        this.refreshInterval = config.resolver().compareInterval();
        this.configured = Stream.concat(Stream.of(config.system(), config.streaming()), config.moreStreaming().stream())
                .filter(key -> Nkey.parse(Nkey.Role.ACCOUNT, key) != null)
                .toList();
    }

    /** Does not use the timers of the node, because a refresh blocks. */
    @Override
    public void start(ScheduledExecutorService timers) {
        jwts.jwtAuthenticator().fetchFrom(fetches);
        updates.serveEachAccount();
        if (isCache) {
            endpoints.serve("$SYS.REQ.CLAIMS.UPDATE", (subject, body, reply) -> updates.update("", body, reply));
            endpoints.serve(
                    "$SYS.REQ.CLAIMS.LIST",
                    (subject, body, reply) -> endpoints.reply(reply, replies.keys(jwts.keys())));
            endpoints.serve("$SYS.REQ.CLAIMS.DELETE", (subject, body, reply) -> delete(body, reply));
        }
        endpoints.serve(FETCHED.toString(), (subject, token, reply) -> onFetchedByPeer(token));
        FailureLoggingTask.schedule(
                refreshThread,
                "refreshing accounts",
                this::refreshIfDue,
                isCache ? RETRY_INTERVAL.toMillis() : 0, // the links open later
                Math.min(refreshInterval.toMillis(), RETRY_INTERVAL.toMillis()));
    }

    @Override
    public void change(@Nullable JwtVerifier reloaded) {
        if (reloaded instanceof JwtAuthenticator changed) {
            jwts.change(changed);
            changed.fetchFrom(fetches);
        }
    }

    @Override
    public void renewCertificates() throws IOException {
        if (server instanceof AccountServerClient http) {
            http.renewCertificates();
        }
    }

    /** If the other servers refuse the deletion, the next login fetches the account again. */
    private void delete(String token, @Nullable Subject reply) {
        try {
            AccountDeleteRequest request =
                    AccountDeleteRequest.decode(token, jwts.jwtAuthenticator().trustedOperators());
            request.accounts().forEach(key -> jwts.remove(key, request.issuedAt()));
            endpoints.reply(
                    reply,
                    replies.done(
                            "",
                            "deleted " + HumanFormat.count(request.accounts().size(), "account")));
        } catch (JwtException e) {
            updates.refuse(reply, "", "delete accounts request failed - the JWT " + e.getMessage());
        }
    }

    /** The JWT may revoke users, so it does not wait for the accounts that it imports from. */
    private AccountJwt onNotification(String token) throws JwtException {
        AccountJwt account = jwts.read(token);
        jwts.save(account);
        missingExporters(account).forEach(key -> fetches.tryFetch(key, ""));
        return account;
    }

    /** Answers an outdated JWT with the later one. The other node cannot tell that the account server has gone back to a backup. */
    private void onFetchedByPeer(String token) {
        try {
            AccountJwt offered = jwts.read(token);
            jwts.saveUnlessOvertaken(offered, null);
            AccountJwt present = jwts.find(offered.head().subject());
            if (present != null && present.head().issuedAt() > offered.head().issuedAt()) {
                endpoints.publish(FETCHED, null, present.token());
            }
        } catch (JwtException e) {
            log.debug("a JWT from another node {}", e.getMessage());
        }
    }

    /** Returns the reason of a failure, or an empty text. */
    private String fetchForLogin(String key) {
        try {
            return tryFetch(key) ? "" : "the account server " + server + " does not have it";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /**
     * Stores the account after the accounts that it imports from, so that its imports work when its first client has logged in.
     *
     * @return false if the server has no such account
     */
    private boolean tryFetch(String key) throws IOException {
        Download wanted = tryDownload(key);
        if (wanted == null) {
            return false;
        }
        if (wanted.before() != null) {
            save(wanted); // it may revoke users, so it does not wait
        }
        fetchExporters(wanted.account());
        if (wanted.before() == null) {
            save(wanted);
        }
        return true;
    }

    /** Follows imports transitively. A failure only delays these imports until the next refresh. */
    private void fetchExporters(AccountJwt importer) {
        Set<String> seen = new HashSet<>(Set.of(importer.head().subject()));
        Deque<String> missing = new ArrayDeque<>(missingExporters(importer));
        Deque<Download> deepestFirst = new ArrayDeque<>();
        while (!missing.isEmpty()) {
            String key = missing.remove();
            try {
                Download exporter = seen.add(key) ? tryDownload(key) : null;
                if (exporter != null) {
                    deepestFirst.push(exporter);
                    missing.addAll(missingExporters(exporter.account()));
                }
            } catch (IOException e) {
                warnings.write("an exporting account is missing: {}", String.valueOf(e.getMessage()));
            }
        }
        for (Download exporter : deepestFirst) {
            try {
                save(exporter);
            } catch (IOException e) {
                warnings.write("an exporting account is missing: {}", String.valueOf(e.getMessage()));
            }
        }
    }

    private List<String> missingExporters(AccountJwt importer) {
        return importer.exporters().stream()
                .filter(key -> jwts.find(key) == null)
                .toList();
    }

    private @Nullable Download tryDownload(String key) throws IOException {
        AccountJwt before = jwts.find(key);
        String token = server.tryGet(key);
        if (token == null) {
            return null;
        }
        try {
            AccountJwt account = jwts.read(token);
            if (!account.head().subject().equals(key)) {
                throw new JwtException("is that of another account");
            }
            return new Download(account, before);
        } catch (JwtException e) {
            throw unusable(key, e);
        }
    }

    private void save(Download download) throws IOException {
        String key = download.account().head().subject();
        try {
            if (jwts.saveUnlessOvertaken(download.account(), download.before())) {
                log.info("the JWT of the account {} was fetched", key);
                endpoints.publish(FETCHED, null, download.account().token());
            }
        } catch (JwtException e) {
            throw unusable(key, e);
        }
    }

    private IOException unusable(String key, JwtException reason) {
        return new IOException("the JWT of " + key + " from " + server + " " + reason.getMessage(), reason);
    }

    /** A refresh is repeated soon if the server was down. */
    private void refreshIfDue() {
        if (System.nanoTime() - nextRefreshNanos < 0) {
            return;
        }
        try {
            server.probe();
            if (isServerDown) {
                log.info("the account server {} answers again", server);
                isServerDown = false;
            }
            refresh();
            nextRefreshNanos = System.nanoTime() + refreshInterval.toNanos();
        } catch (IOException e) {
            if (!isServerDown && !refreshThread.isShutdown()) {
                log.error(
                        "{}; accounts are not refreshed, so this node can miss revocations. {}",
                        e.getMessage(),
                        server.remedy());
            }
            isServerDown = true;
        }
    }

    /** @throws IOException if the server is down; the failure of one account does not end the refresh */
    private void refresh() throws IOException {
        Set<String> keys = new LinkedHashSet<>(configured);
        keys.addAll(jwts.keys());
        for (String key : keys) {
            try {
                AccountJwt before = jwts.find(key);
                if (!refreshThread.isShutdown() && !tryFetch(key)) {
                    onUnknown(key, before);
                }
            } catch (IOException e) {
                server.probe();
                warnings.write("an account cannot be refreshed: {}", String.valueOf(e.getMessage()));
            }
        }
    }

    private void onUnknown(String key, @Nullable AccountJwt before) {
        if (!isCache) {
            jwts.onUnknown(key);
        } else if (before != null && !configured.contains(key)) {
            jwts.onMiss(before);
        }
        if (isCache || (configured.contains(key) && jwts.find(key) == null)) {
            log.warn("the account server {} does not have the account {}; send it there with nsc push", server, key);
        }
    }

    @Override
    public void close() {
        endpoints.close();
        refreshThread.shutdown();
        jwts.close();
    }
}
