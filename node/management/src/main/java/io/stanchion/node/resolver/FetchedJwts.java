package io.stanchion.node.resolver;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.storage.AtomicFileWriter;
import io.stanchion.node.storage.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JWTs that have come from an account server. Each has a copy in a file, so that a node can start and serve its clients while the
 * account server is down. The files are only a cache: a JWT is in force even if it cannot be written. Thread-safe; calls block.
 */
final class FetchedJwts implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FetchedJwts.class);

    /** The subdirectory for the last JWTs of accounts that the server no longer has. They keep earlier JWTs from coming back. */
    private static final String REMOVED = "removed";

    /** A cache removes an account that is missing in this many consecutive refreshes. */
    static final int MISSES_MAX = 5;

    private final Path directory;
    private final long tokenBytesMax;
    private final LimitCounters limitCounters;
    private final Lock lock = new ReentrantLock();

    // Guarded by the lock
    private final Map<String, AccountJwt> fetched = new HashMap<>();

    /** The accounts that are known only from their files. */
    private final Set<String> unconfirmed = new HashSet<>();

    /** The issue times of the JWTs that were removed, by account key. */
    private final Map<String, Long> issuedAtMin = new HashMap<>();

    /** By account key: the consecutive refreshes in which the linked servers did not have it. */
    private final Map<String, Integer> misses = new HashMap<>();

    private long tokenBytes;
    private boolean isClosed;

    /** Changed under the lock. */
    private volatile JwtAuthenticator jwtAuthenticator;

    FetchedJwts(Path directory, JwtAuthenticator jwtAuthenticator, long tokenBytesMax, LimitCounters limitCounters) {
        this.directory = directory;
        this.jwtAuthenticator = jwtAuthenticator;
        this.tokenBytesMax = tokenBytesMax;
        this.limitCounters = limitCounters;
    }

    /** Reads the directory, creating it if necessary. */
    static FetchedJwts open(Path directory, JwtAuthenticator jwtAuthenticator, MemoryPlan memory) throws IOException {
        FetchedJwts opened =
                new FetchedJwts(directory, jwtAuthenticator, memory.bytes(MemoryPool.JWT_TEXT), memory.limitCounters());
        try {
            PrivateDirectory.createChild(directory);
            JwtFile.allIn(directory.resolve(REMOVED)).forEach(opened::loadRemoved);
            JwtFile.allIn(directory).forEach(opened::load);
        } catch (IOException e) {
            throw new IOException("resolver: " + directory + " cannot be used: " + IoErrors.of(e), e);
        }
        return opened;
    }

    /** An account in {@code resolver_preload} stays in any case, so it gets the later JWT. */
    private void loadRemoved(Path file) {
        try {
            AccountJwt account = read(JwtFile.read(file));
            if (find(account.head().subject()) == null) {
                issuedAtMin.put(account.head().subject(), account.head().issuedAt());
            } else {
                putInForce(account);
            }
        } catch (JwtException e) {
            log.debug("the file {} is ignored: its JWT {}", file, e.getMessage());
        }
    }

    private void load(Path file) {
        try {
            AccountJwt account = read(JwtFile.read(file));
            JwtFile.checkName(file, account);
            boolean isPreloaded = find(account.head().subject()) != null;
            putInForce(account);
            if (!isPreloaded) {
                unconfirmed.add(account.head().subject());
            }
        } catch (JwtException e) {
            log.warn("the file {} is ignored: its JWT {}", file, e.getMessage());
        }
    }

    AccountJwt read(String token) throws JwtException {
        return jwtAuthenticator.trustedOperators().readEvenIfExpired(token, Instant.now());
    }

    /** The JWT in force, which may also be from {@code resolver_preload}. */
    @Nullable
    AccountJwt find(String key) {
        return jwtAuthenticator.accounts().find(key);
    }

    /** The public keys of all accounts with a JWT in force. */
    List<String> keys() {
        return jwtAuthenticator.accounts().all().stream()
                .map(account -> account.head().subject())
                .toList();
    }

    /** Stores a JWT, unless a later one is in force. */
    void save(AccountJwt account) throws JwtException {
        lock.lock();
        try {
            if (!isClosed) {
                putInForce(account);
                unconfirmed.remove(account.head().subject());
                misses.remove(account.head().subject());
                write(account);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Stores a JWT that may have been overtaken by a notification. Issue times are in seconds, so they cannot order two quick changes.
     *
     * @param expected the JWT that was in force when this one was requested; null for none
     * @return whether the JWT in force has changed
     */
    boolean saveUnlessOvertaken(AccountJwt account, @Nullable AccountJwt expected) throws JwtException {
        lock.lock();
        try {
            AccountJwt present = find(account.head().subject());
            if (present == null && expected != null) {
                return false; // deleted meanwhile
            }
            if (present != null
                    && !isSame(present, expected)
                    && present.head().issuedAt() >= account.head().issuedAt()) {
                return false;
            }
            save(account);
            return !isSame(account, present);
        } finally {
            lock.unlock();
        }
    }

    private static boolean isSame(AccountJwt one, @Nullable AccountJwt other) {
        return other != null && one.token().equals(other.token());
    }

    private void putInForce(AccountJwt account) throws JwtException {
        String key = account.head().subject();
        AccountJwt present = find(key);
        if (present == null && tokenBytes + account.token().length() > tokenBytesMax) {
            limitCounters.record(Limit.ACCOUNT_MEMORY, "refused an account; raise STANCHION_HEAP account={}", key);
            throw new JwtException("does not fit into the memory for accounts; raise STANCHION_HEAP");
        } else if (present != null && present.head().issuedAt() > account.head().issuedAt()) {
            throw new JwtException("was issued before the one that is in use");
        } else if (issuedAtMin.getOrDefault(key, Long.MIN_VALUE)
                > account.head().issuedAt()) {
            throw new JwtException("was issued before one that this node has had; edit the account and push it again");
        }
        tokenBytes += account.token().length() - sizeOf(fetched.put(key, account));
        if (!isSame(account, present)) { // each change rechecks the clients of the account
            jwtAuthenticator.accounts().put(account);
        }
    }

    private static int sizeOf(@Nullable AccountJwt account) {
        return account == null ? 0 : account.token().length();
    }

    private void write(AccountJwt account) {
        Path file = JwtFile.of(directory, account.head().subject());
        try {
            if (!JwtFile.holds(file, account.token())) {
                AtomicFileWriter.replace(file, account.token());
            }
        } catch (IOException e) {
            log.warn("the JWT is in force, but cannot be written to {}: {}", file, IoErrors.ofWriting(e));
        }
    }

    /**
     * The account server does not know this account. As with nats-server, the account stays until a restart, so that an account server
     * that has lost its data disconnects nobody. An account that is known only from its file is removed at once.
     */
    void onUnknown(String key) {
        lock.lock();
        try {
            if (isClosed || !fetched.containsKey(key)) {
                return;
            }
            boolean isRemoved = unconfirmed.remove(key);
            if (isRemoved) {
                AccountJwt last = fetched.remove(key);
                tokenBytes -= sizeOf(last);
                issuedAtMin.put(key, last.head().issuedAt());
                jwtAuthenticator.accounts().remove(key);
            }
            if (tryMoveToRemoved(key)) {
                log.warn(
                        "the account server no longer has the account {}; {}",
                        key,
                        isRemoved ? "it was removed" : "it stays until this node restarts");
            }
        } catch (IOException e) {
            log.warn("cannot move {}: {}", JwtFile.of(directory, key), IoErrors.ofWriting(e));
        } finally {
            lock.unlock();
        }
    }

    /** The linked servers of a cache lack this account. Either the cache has missed a deletion, or they have lost their data for a while. */
    void onMiss(AccountJwt account) {
        String key = account.head().subject();
        lock.lock();
        try {
            if (!jwtAuthenticator.preloaded().contains(key) && misses.merge(key, 1, Integer::sum) >= MISSES_MAX) {
                misses.remove(key);
                remove(key, account.head().issuedAt());
            }
        } finally {
            lock.unlock();
        }
    }

    /** Removes a fetched account at once, unless its JWT was issued after that time in Unix seconds. */
    void remove(String key, long issuedAtMax) {
        lock.lock();
        try {
            AccountJwt account = fetched.get(key);
            if (account != null && account.head().issuedAt() <= issuedAtMax) {
                unconfirmed.add(key);
                onUnknown(key);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns false if the account has no file. */
    private boolean tryMoveToRemoved(String key) throws IOException {
        Path file = JwtFile.of(directory, key);
        if (!Files.exists(file)) {
            return false;
        }
        Path removed = directory.resolve(REMOVED);
        PrivateDirectory.createChild(removed);
        Files.move(file, JwtFile.of(removed, key), StandardCopyOption.REPLACE_EXISTING);
        return true;
    }

    /** Passes the JWTs to the authenticator of a reloaded configuration, unless their issuers are no longer trusted. */
    void change(JwtAuthenticator changed) {
        lock.lock();
        try {
            Set<String> issuers = changed.trustedOperators().issuers();
            unconfirmed.removeAll(changed.preloaded());
            fetched.values().stream()
                    .filter(account -> issuers.contains(account.head().issuer()))
                    .forEach(changed.accounts()::put);
            jwtAuthenticator = changed;
        } finally {
            lock.unlock();
        }
    }

    JwtAuthenticator jwtAuthenticator() {
        return jwtAuthenticator;
    }

    /** Fetches that end later change nothing, because the data directory may have another owner by then. */
    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
        } finally {
            lock.unlock();
        }
    }
}
