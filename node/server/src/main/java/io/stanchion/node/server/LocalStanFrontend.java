package io.stanchion.node.server;

import io.stanchion.gateway.stan.StanService;
import io.stanchion.gateway.stan.partition.PartitionPatterns;
import io.stanchion.proto.QualifiedName;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * The clients of this node's own NATS server, with a service for each account that has streaming. Every node accepts their requests and
 * forwards them to the leader, regardless of its own role.
 */
final class LocalStanFrontend implements StanFrontend {
    private final Function<String, StanService> newService;

    /** One thread starts and stops the node, and another one handles reloads. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Keyed by account. Modified under the lock. */
    private final Map<String, StanService> services = new ConcurrentSkipListMap<>();

    private final Set<String> accounts;
    private boolean isServing;

    /**
     * @param newService creates the service for an account
     * @param accounts with streaming, besides the home account
     */
    LocalStanFrontend(Function<String, StanService> newService, Set<String> accounts) {
        this.newService = newService;
        this.accounts = new TreeSet<>(accounts);
    }

    @Override
    public void start() {
        lock.lock();
        try {
            isServing = true;
            start(QualifiedName.HOME);
            accounts.forEach(this::start);
        } finally {
            lock.unlock();
        }
    }

    private void start(String account) {
        services.computeIfAbsent(account, newService).start();
    }

    /**
     * Serves these accounts, too. Removed accounts keep their service until this node restarts: their clients would otherwise lose acks.
     */
    void addAccounts(Set<String> more) {
        lock.lock();
        try {
            for (String account : more) {
                if (accounts.add(account) && isServing) {
                    start(account);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void open() {}

    /** No other server can reach these clients. */
    @Override
    public boolean hasDuplicateServer() {
        return false;
    }

    @Override
    public void onLeaderReady() {}

    @Override
    public void onNotLeader() {}

    @Override
    public void onChannelsListed(PartitionPatterns channels) {}

    @Override
    public boolean mayBeginTerm() {
        return true;
    }

    @Override
    public String notReadyReason() {
        return "";
    }

    @Override
    public boolean hasAnsweredAll() {
        return services.values().stream().allMatch(StanService::hasAnsweredAll);
    }

    /** The port for clients opens when they can be served. */
    @Override
    public void awaitServing() {}

    @Override
    public void close() {
        lock.lock();
        try {
            isServing = false;
            services.values().forEach(StanService::close);
        } finally {
            lock.unlock();
        }
    }
}
