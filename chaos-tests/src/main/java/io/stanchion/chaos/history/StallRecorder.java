package io.stanchion.chaos.history;

import java.io.IOException;
import java.nio.file.Path;

/** Writes the stalls of this process into a history. They have a file of their own, so that they do not look like activity. Thread-safe. */
public final class StallRecorder implements AutoCloseable {
    /** What the files with stalls end in. */
    public static final String SUFFIX = "-stalls" + History.SUFFIX;

    private final StallMeter meter;
    private final String process;
    private final HistoryWriter history;
    private final Runnable listener = this::flush;
    private int seen;
    private boolean isClosed;

    StallRecorder(StallMeter meter, Path directory, String process) throws IOException {
        this.meter = meter;
        this.process = process;
        history = new HistoryWriter(directory.resolve(process + SUFFIX), process);
        seen = meter.stallsAfter(0).size();
        meter.addListener(listener);
    }

    public static StallRecorder start(Path directory, String process) throws IOException {
        return new StallRecorder(StallMeter.ofThisProcess(), directory, process);
    }

    private synchronized void flush() {
        if (isClosed) {
            return;
        }
        for (Stall stall : meter.stallsAfter(seen)) {
            history.append(stall.toEvent(process));
            seen++;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        meter.removeListener(listener);
        flush();
        isClosed = true;
        history.close();
    }
}
