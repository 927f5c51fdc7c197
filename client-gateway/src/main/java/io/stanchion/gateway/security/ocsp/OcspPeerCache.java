package io.stanchion.gateway.security.ocsp;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The statuses of the certificates of peers, by fingerprint. It keeps no responses, so all entries have the same size. Thread-safe. */
final class OcspPeerCache {
    private static final Logger log = LoggerFactory.getLogger(OcspPeerCache.class);

    /** For revocations, and again for all other statuses, which therefore cannot evict a revocation. An entry takes about 230 bytes. */
    static final int ENTRIES_MAX = 10_000;

    private static final String FILE = "peers.txt";
    private static final String UNSET = "-";

    // Guarded by this. Both maps are in the order of last use.
    private final Map<String, OcspStatus> revoked = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<String, OcspStatus> others = new LinkedHashMap<>(16, 0.75f, true);
    private OcspSettings.Cache settings = OcspSettings.Cache.DEFAULTS;
    private @Nullable Path file;
    private Instant lastSave = Instant.EPOCH;
    private boolean isDirty;
    private long hits;
    private long misses;

    /** Blocks to read the file, if it is another one than before. */
    void configure(OcspSettings all) {
        Path directory =
                all.cache().directory() == null ? all.directory() : all.cache().directory();
        Path next = directory == null || !all.cache().isOn() ? null : directory.resolve(FILE);
        synchronized (this) {
            settings = all.cache();
            if (!settings.isOn()) {
                revoked.clear();
                others.clear();
            }
            if (Objects.equals(file, next)) {
                return;
            }
            file = next;
        }
        if (next != null) {
            load(next);
        }
    }

    private void load(Path source) {
        try {
            new String(OcspFiles.read(source), StandardCharsets.US_ASCII)
                    .lines()
                    .forEach(this::loadLine);
        } catch (IllegalArgumentException | DateTimeException e) {
            log.warn("{} is damaged, so some OCSP responses are fetched again", source);
        }
    }

    private void loadLine(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != 4) {
            throw new IllegalArgumentException("not four fields");
        }
        Instant nextUpdate = fields[3].equals(UNSET) ? null : Instant.parse(fields[3]);
        put(fields[0], new OcspStatus(OcspStatus.Value.valueOf(fields[1]), Instant.parse(fields[2]), nextUpdate));
    }

    /** Also returns an expired status, but only once, unless it is a revocation that must be preserved. */
    synchronized @Nullable OcspStatus get(String fingerprint, Predicate<OcspStatus> isCurrent) {
        OcspStatus status = revoked.getOrDefault(fingerprint, others.get(fingerprint));
        if (status != null && isCurrent.test(status)) {
            hits++;
            return status;
        }
        misses++;
        if (status != null && !(status.isRevoked() && settings.preservesRevoked())) {
            remove(fingerprint);
        }
        return status;
    }

    synchronized void put(String fingerprint, OcspStatus status) {
        OcspStatus revocation = revoked.get(fingerprint);
        if (settings.isOn() && (revocation == null || status.thisUpdate().isAfter(revocation.thisUpdate()))) {
            remove(fingerprint);
            Map<String, OcspStatus> entries = status.isRevoked() ? revoked : others;
            entries.put(fingerprint, status);
            if (entries.size() > ENTRIES_MAX) {
                entries.remove(entries.keySet().iterator().next());
            }
        }
    }

    private void remove(String fingerprint) {
        revoked.remove(fingerprint);
        others.remove(fingerprint);
        isDirty = true;
    }

    /** True at most once in each interval. */
    synchronized boolean tryBeginSave(Instant now) {
        boolean isDue = isDirty && file != null && !now.isBefore(lastSave.plus(settings.saveInterval()));
        if (isDue) {
            lastSave = now;
        }
        return isDue;
    }

    /** Blocks, without blocking lookups. Only one thread at a time may save or configure. */
    void save() {
        Path target;
        Map<String, OcspStatus> entries;
        synchronized (this) {
            target = file;
            if (!isDirty || target == null) {
                return;
            }
            isDirty = false;
            entries = new LinkedHashMap<>(revoked);
            entries.putAll(others);
        }
        StringBuilder text = new StringBuilder();
        entries.forEach((fingerprint, status) -> text.append(String.join(
                        " ",
                        fingerprint,
                        status.value().name(),
                        status.thisUpdate().toString(),
                        Objects.toString(status.nextUpdate(), UNSET)))
                .append('\n'));
        if (!OcspFiles.tryWrite(target, text.toString().getBytes(StandardCharsets.US_ASCII))) {
            synchronized (this) {
                isDirty = true;
            }
        }
    }

    /** Null if the cache is off. */
    synchronized OcspStatistics.@Nullable Cache statistics() {
        long good = others.values().stream().filter(OcspStatus::isGood).count();
        return settings.isOn()
                ? new OcspStatistics.Cache(hits, misses, good, revoked.size(), others.size() - good)
                : null;
    }
}
