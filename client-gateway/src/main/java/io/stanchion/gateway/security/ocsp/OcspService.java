package io.stanchion.gateway.security.ocsp;

import io.stanchion.limit.LimitCounters;
import io.stanchion.thread.Threads;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The OCSP state of a node: the staples that its ports present, and the statuses of its peers. It has no threads and no HTTP client until
 * a port needs them. Thread-safe.
 */
public final class OcspService implements AutoCloseable {
    private final InstantSource clock;
    private final LimitCounters limitCounters;
    private final List<Supplier<List<OcspStaple>>> ports = new CopyOnWriteArrayList<>();

    /** Its threads resolve host names, verify signatures and write files. They end when they are idle, and the limit of requests bounds them. */
    private final Executor executor = Executors.newCachedThreadPool(Threads.daemons("ocsp"));

    private final AtomicReference<@Nullable Consumer<String>> stopListener = new AtomicReference<>();
    private volatile Consumer<OcspRejection> rejectionListener = rejection -> {};
    private volatile Supplier<Optional<OcspNodeCheck>> nodes = Optional::empty;

    // Changed under the lock of this, which event loops never take.
    private volatile OcspSettings settings = OcspSettings.DEFAULTS;
    private volatile @Nullable OcspPeerRequests peers;
    private @Nullable OcspHttpClient http;
    private boolean isClosed;

    public OcspService(InstantSource clock, LimitCounters limitCounters) {
        this.clock = clock;
        this.limitCounters = limitCounters;
    }

    /** Applies to the cache, and to certificates that are loaded from now on. May block. */
    public synchronized void configure(OcspSettings changed) {
        settings = changed;
        if (peers != null) {
            peers.cache().configure(changed);
        }
    }

    public OcspSettings settings() {
        return settings;
    }

    /** Renews the staples that a port presents at the time. So a certificate that was replaced, or never came into force, cannot stop the node. */
    public void watch(Supplier<List<OcspStaple>> port) {
        ports.add(port);
    }

    /** Renews the statuses of the other nodes, by the check that is in force at the time. */
    public void watchNodes(Supplier<Optional<OcspNodeCheck>> check) {
        nodes = check;
    }

    /** The listener is called once, on any thread, if the status of a certificate requires the node to stop. */
    public void setStopListener(Consumer<String> listener) {
        stopListener.set(listener);
    }

    /** The listener is called on any thread, and must not block. */
    public void setRejectionListener(Consumer<OcspRejection> listener) {
        rejectionListener = listener;
    }

    /** Starts the work that is due, and returns at once. One thread calls it each second. */
    public void poll() {
        nodes.get().ifPresent(OcspNodeCheck::renewIfDue);
        for (Supplier<List<OcspStaple>> port : ports) {
            for (OcspStaple staple : port.get()) {
                staple.renewIfDue();
                staple.stopReason().ifPresent(reason -> stop(staple.source() + ": " + reason));
            }
        }
        OcspPeerRequests present = peers;
        if (present != null && present.cache().tryBeginSave(now())) {
            executor.execute(() -> runUnlessClosed(present.cache()::save));
        }
    }

    private void stop(String reason) {
        Consumer<String> listener = stopListener.getAndSet(null);
        if (listener != null) {
            executor.execute(() -> {
                close(); // the process ends without closing anything
                listener.accept(reason);
            });
        }
    }

    public OcspStatistics statistics() {
        Map<String, Instant> expiries = new TreeMap<>();
        staples()
                .forEach(staple -> staple.expiry()
                        .ifPresent(
                                end -> expiries.merge(staple.source().block(), end, (a, b) -> a.isBefore(b) ? a : b)));
        OcspPeerRequests present = peers;
        return new OcspStatistics(
                expiries, present == null ? null : present.cache().statistics());
    }

    Stream<OcspStaple> staples() {
        return ports.stream().flatMap(port -> port.get().stream());
    }

    synchronized OcspHttpClient http() {
        if (http == null) {
            http = new OcspHttpClient(executor, clock);
        }
        return http;
    }

    synchronized OcspPeerRequests peerRequests() {
        if (peers == null) {
            OcspPeerCache cache = new OcspPeerCache();
            cache.configure(settings);
            peers = new OcspPeerRequests(http(), cache, limitCounters);
        }
        return peers;
    }

    /** Writes files one at a time, and none after the node has released its directory. */
    synchronized void runUnlessClosed(Runnable write) {
        if (!isClosed) {
            write.run();
        }
    }

    void report(OcspRejection rejection) {
        rejectionListener.accept(rejection);
    }

    Executor executor() {
        return executor;
    }

    Instant now() {
        return clock.instant();
    }

    /** Saves the cache. Requests in flight end at their timeout. Java 17 cannot close an HTTP client: its thread ends when it is collected. */
    @Override
    public synchronized void close() {
        if (peers != null) {
            runUnlessClosed(peers.cache()::save);
        }
        isClosed = true;
    }
}
