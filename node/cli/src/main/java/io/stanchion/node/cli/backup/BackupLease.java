package io.stanchion.node.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one process at a time change the backups in a bucket. Otherwise one would delete the files that another has uploaded for its next manifest.
 *
 * <p>A process writes an object of its own below {@code locks/}, and then lists them. Of two processes, at least one sees the other and gives up.
 * That needs no conditional writes, which not all servers have. The holder rewrites its object, so the lease of a killed process expires.
 * Thread-safe.
 */
final class BackupLease implements AutoCloseable {
    static final String LOCKS = "locks/";

    private static final long RENEWAL_SECONDS = 20;

    /** By the clock of the storage. */
    private static final Duration EXPIRY = Duration.ofMinutes(5);

    /** By the clock of the holder. The rest of the time until the expiry is for a request in flight. */
    private static final Duration VALIDITY = Duration.ofMinutes(3);

    private static final Logger log = LoggerFactory.getLogger(BackupLease.class);

    private final RemoteStorage storage;
    private final InstantSource clock;
    private final String key = LOCKS + UUID.randomUUID();
    private final ScheduledExecutorService renewals = Threads.newScheduler("backup-lease");
    private volatile Instant validUntil;

    private BackupLease(RemoteStorage storage, InstantSource clock) {
        this.storage = storage;
        this.clock = clock;
        this.validUntil = clock.instant().plus(VALIDITY);
    }

    /** @param clock a wall clock, because that also advances while the machine is suspended */
    static BackupLease take(RemoteStorage storage, InstantSource clock) throws IOException {
        BackupLease lease = new BackupLease(storage, clock);
        lease.write();
        try {
            lease.refuseOtherHolders();
        } catch (IOException e) {
            lease.close();
            throw e;
        }
        var unused =
                lease.renewals.scheduleWithFixedDelay(lease::renew, RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS);
        return lease;
    }

    private void refuseOtherHolders() throws IOException {
        Map<String, Instant> locks = new HashMap<>();
        storage.list(LOCKS, lock -> locks.put(lock.key(), lock.modified()));
        locks.keySet().removeIf(name -> !name.matches(LOCKS + "[0-9a-f-]{36}"));
        Instant now = locks.remove(key);
        if (now == null) {
            throw new IOException(
                    storage
                            + " does not list an object that it has just stored; backups need a server with consistent listings");
        }
        for (Map.Entry<String, Instant> other : locks.entrySet()) {
            if (other.getValue().plus(EXPIRY).isAfter(now)) {
                throw new IOException(storage
                        + " is in use by another backup command; wait until that has ended. If it was killed, wait "
                        + EXPIRY.toMinutes() + " minutes, or delete " + storage + "/" + other.getKey());
            }
            storage.delete(other.getKey());
        }
    }

    private void write() throws IOException {
        Instant start = clock.instant();
        check();
        storage.put(key, start.toString().getBytes(UTF_8));
        check();
        validUntil = start.plus(VALIDITY);
    }

    private synchronized void renew() {
        try {
            if (!renewals.isShutdown()) {
                write();
            }
        } catch (IOException e) {
            log.warn("cannot renew the lock of the backups: {}", e.getMessage());
        }
    }

    /** @throws IOException if another process may have taken over */
    void check() throws IOException {
        if (clock.instant().isAfter(validUntil)) {
            throw new IOException("the lock of " + storage + " has expired; run the command again");
        }
    }

    @Override
    public synchronized void close() {
        renewals.shutdown();
        try {
            storage.delete(key);
        } catch (IOException e) {
            log.warn("the lock of the backups stays for {} minutes: {}", EXPIRY.toMinutes(), e.getMessage());
        }
    }
}
