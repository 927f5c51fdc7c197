package io.stanchion.node.cli.logging;

import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.node.admin.HumanFormat;
import io.stanchion.node.config.SyslogConfig;
import io.stanchion.platform.Platform;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log to syslog, on a thread of its own, so that a slow or dead server holds up nobody. While the server is unreachable, lines
 * go to standard error. Lines that do not fit into the queue are dropped and counted. Thread-safe.
 *
 * <p>The syslog appender of the library has no Unix sockets, has another format than nats-server, and blocks the thread that logs.
 */
final class SyslogLogAppender extends AbstractAppender {
    private static final int QUEUED_BYTES_MAX = 4 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 200;
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FLUSH_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final SyslogConfig config;
    private final NodeLogLayout layout;
    private final PrintStream terminal;
    private final Lock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    // Guarded by the lock. An entry stays in the queue while it is being sent.
    private final Deque<Entry> queue = new ArrayDeque<>();
    private long queuedBytes;
    private long dropped;
    private boolean isClosed;

    // Owned by the thread that sends
    private boolean isUnreachable;
    private long failedNanos;

    /**
     * @param text ends with a line break; a stack trace may have further lines
     * @param fallback for standard error
     */
    private record Entry(String level, Instant time, String text, String fallback) {
        long bytes() {
            return ENTRY_OVERHEAD_BYTES + 2L * (text.length() + fallback.length());
        }
    }

    SyslogLogAppender(SyslogConfig config, NodeLogLayout layout, PrintStream terminal) {
        super("log", null, layout, true, Property.EMPTY_ARRAY);
        this.config = config;
        this.layout = layout;
        this.terminal = terminal;
    }

    @Override
    public void start() {
        if (!isStarted()) {
            super.start();
            Threads.numberedDaemons("syslog").newThread(this::sendAll).start();
        }
    }

    /** Waits only after a fatal error, because the process ends then. */
    @Override
    public void append(LogEvent event) {
        Entry entry = entryOf(event);
        boolean isFatal = entry.level().equals("FTL");
        lock.lock();
        try {
            if (!isFatal && queuedBytes + entry.bytes() > QUEUED_BYTES_MAX) {
                dropped++;
                return;
            }
            reportDropped();
            add(entry);
        } finally {
            lock.unlock();
        }
        if (isFatal) {
            flush();
        }
    }

    private void add(Entry entry) {
        queue.add(entry);
        queuedBytes += entry.bytes();
        changed.signalAll();
    }

    private void reportDropped() {
        if (dropped > 0) {
            add(notice(Level.WARN, "syslog is too slow; dropped " + HumanFormat.count(dropped, "log line")));
            dropped = 0;
        }
    }

    private Entry entryOf(LogEvent event) {
        return new Entry(
                LogLineLayout.level(event),
                Instant.ofEpochMilli(event.getTimeMillis()),
                layout.syslogText(event),
                layout.toSerializable(event));
    }

    private Entry notice(Level level, String text) {
        return entryOf(NodeLogLayout.notice(level, text));
    }

    /** Waits up to two seconds for the queued lines, and writes the rest to standard error. */
    void flush() {
        List<Entry> unsent;
        lock.lock();
        try {
            awaitEmptyQueue();
            unsent = List.copyOf(queue);
            queue.clear();
            queuedBytes = 0;
        } finally {
            lock.unlock();
        }
        unsent.forEach(this::print);
    }

    private void awaitEmptyQueue() {
        long leftNanos = FLUSH_NANOS_MAX;
        try {
            while (!queue.isEmpty() && leftNanos > 0) {
                leftNanos = changed.awaitNanos(leftNanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The queued lines are still sent, without anyone waiting for them. */
    @Override
    public boolean stop(long timeout, TimeUnit unit) {
        lock.lock();
        try {
            isClosed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        return super.stop(timeout, unit);
    }

    private void sendAll() {
        SyslogFormat format = new SyslogFormat(
                config, SyslogLogAppender::hostName, ProcessHandle.current().pid(), ZoneId.systemDefault());
        try (SyslogSocket socket = new SyslogSocket(config)) {
            for (Entry entry = next(null); entry != null; entry = next(entry)) {
                if (!trySend(entry, format, socket)) {
                    print(entry);
                }
            }
        }
    }

    /** Removes the entry that was sent, and waits for another one. Returns null when this appender has stopped. */
    @SuppressWarnings("ReferenceEquality") // a flush may have removed the entry, and an equal one may follow
    private @Nullable Entry next(@Nullable Entry sent) {
        lock.lock();
        try {
            if (sent != null && queue.peek() == sent) {
                queuedBytes -= queue.remove().bytes();
                changed.signalAll();
            }
            if (queue.isEmpty()) {
                reportDropped();
            }
            while (queue.isEmpty() && !isClosed) {
                changed.awaitUninterruptibly();
            }
            return queue.peek();
        } finally {
            lock.unlock();
        }
    }

    private boolean trySend(Entry entry, SyslogFormat format, SyslogSocket socket) {
        if (isUnreachable && System.nanoTime() - failedNanos < RECONNECT_NANOS) {
            return false;
        }
        try {
            for (String line : entry.text().lines().toList()) {
                socket.send(format.message(entry.level(), entry.time(), line));
            }
        } catch (IOException e) {
            if (!isUnreachable) {
                print(notice(
                        Level.ERROR,
                        "cannot write to syslog at " + config.url() + ": " + TlsErrors.of(e)
                                + "; the log continues here until the syslog server is reachable"));
            }
            isUnreachable = true;
            failedNanos = System.nanoTime();
            return false;
        }
        if (isUnreachable) {
            isUnreachable = false;
            print(notice(Level.INFO, "the log continues in syslog at " + config.url()));
        }
        return true;
    }

    private void print(Entry entry) {
        terminal.print(entry.fallback());
        terminal.flush();
    }

    /** Java would also resolve the name, which can be slow or fail. */
    private static String hostName() {
        try {
            Optional<String> name = Platform.hostName();
            return name.isPresent() ? name.get() : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "localhost";
        }
    }
}
