package io.stanchion.node.storage;

import io.stanchion.node.config.ScrubConfig;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.raftsm.store.Throttle;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all old data slowly, on a thread of its own, to find bad disk blocks while the other nodes still have good copies. The open segment
 * of the Raft log is left out, because it is still being written. The next start checks it.
 */
public final class Scrubber implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Scrubber.class);

    private final DataDirectory data;
    private final StanchionStateMachine machine;
    private final ScrubConfig settings;
    private final Consumer<String> onCorruption;
    private final Thread thread = Threads.newDaemon("scrub", this::run);

    /** @param onCorruption receives a short description of the corrupt data */
    public Scrubber(
            DataDirectory data, StanchionStateMachine machine, ScrubConfig settings, Consumer<String> onCorruption) {
        this.data = data;
        this.machine = machine;
        this.settings = settings;
        this.onCorruption = onCorruption;
    }

    public void start() {
        if (settings.intervalMillis() > 0) {
            thread.start();
        }
    }

    private void run() {
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(settings.intervalMillis());
                String corruption = round(new ByteRateThrottle(settings.bytesPerSecond()));
                if (!corruption.isEmpty()) {
                    onCorruption.accept(corruption);
                    return;
                }
            }
        } catch (InterruptedException e) {
            log.debug("stopped");
        }
    }

    /** Returns what is corrupt; empty if nothing is, or if the round was interrupted. */
    public String round(Throttle throttle) throws InterruptedException {
        try {
            for (LogSegmentFile segment : RaftLogStartupCheck.closedSegments(data.raft())) {
                readTwice(segment);
                throttle.acquire(segment.bytes());
            }
            machine.scrub(throttle);
            log.debug("all data was read, and is as it was written");
            return "";
        } catch (IOException | UncheckedIOException e) {
            String corruption = CorruptDataException.reasonIn(e);
            if (corruption.isEmpty()) {
                log.warn("could not read all data, and try again later: {}", e.getMessage());
            }
            return corruption;
        } catch (RuntimeException e) {
            String corruption = CorruptDataException.reasonIn(e);
            if (corruption.isEmpty()) {
                log.debug("cut short", e); // the database was closed or replaced
            }
            return corruption;
        }
    }

    /** Reads a second time after an error, because Ratis may have truncated or deleted the segment meanwhile. */
    private static void readTwice(LogSegmentFile segment) throws IOException {
        try {
            segment.read();
        } catch (IOException e) {
            if (Files.exists(segment.path())) {
                segment.read();
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    /** Sleeps until the bytes read so far are within the allowed rate. */
    private static final class ByteRateThrottle implements Throttle {
        private final long bytesPerSecond;
        private final long began = System.nanoTime();
        private long total;

        ByteRateThrottle(long bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
        }

        @Override
        public void acquire(long bytes) throws InterruptedException {
            total += bytes;
            long due = (long) (total * 1e9 / bytesPerSecond);
            TimeUnit.NANOSECONDS.sleep(Math.max(0, due - (System.nanoTime() - began)));
        }
    }
}
