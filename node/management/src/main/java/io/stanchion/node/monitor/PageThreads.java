package io.stanchion.node.monitor;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.thread.Threads;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that build pages. Each kind of page has its own threads, so that slow pages do not delay the answers to probes and operators.
 */
final class PageThreads implements AutoCloseable {
    /** A bcrypt comparison takes about 100 ms, and a burst of logins must leave CPUs for other work. */
    private static final int LOGIN_THREADS = 2;

    /** There is no login to cancel. */
    static final Runnable NOTHING = () -> {};

    /** Further scrapes are refused. Otherwise, while no scrape ends, they would take all the connections. */
    private static final int SCRAPES_WAITING_MAX = 8;

    /** The same for the other kinds that have a single thread, and can take a while. */
    private static final int LONG_WAITING_MAX = 64;

    private final ThreadPoolExecutor shortPages;

    /** One thread, because a page with all subscriptions can take much memory. */
    private final ThreadPoolExecutor longPages;

    /** A dedicated thread: a slow disk or a busy leader delays metrics, and must not delay {@code /livez}. */
    private final ThreadPoolExecutor metrics;

    /** Queries that need no login. One thread, because the answers can be large. */
    private final ThreadPoolExecutor questions;

    /** Operations that need an admin login, which can take half a minute. */
    private final ThreadPoolExecutor operations;

    private final FairExecutor logins =
            new FairExecutor(Threads.numberedDaemons("monitor-login"), ConcurrencyLimits.of(LOGIN_THREADS));

    /** @param connectionsMax each connection has at most one request in a queue */
    PageThreads(int connectionsMax) {
        this.shortPages = threads("monitor-page", 4, connectionsMax);
        this.longPages = threads("monitor-long-page", 1, LONG_WAITING_MAX);
        this.metrics = threads("monitor-metrics", 1, SCRAPES_WAITING_MAX);
        this.questions = threads("monitor-question", 1, LONG_WAITING_MAX);
        this.operations = threads("monitor-operator", 4, connectionsMax);
    }

    private static ThreadPoolExecutor threads(String name, int count, int waitingMax) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count,
                count,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(waitingMax),
                Threads.numberedDaemons(name));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    Executor of(RequestTarget target) {
        if (target.path().equals(MonitorEndpoints.METRICS)) {
            return metrics;
        }
        return target.isLong() ? longPages : shortPages;
    }

    /**
     * @param answer answers the request; must not throw
     * @param onLoggedIn called when a login succeeds after being queued
     * @return an action that cancels the login if it is queued; {@link #NOTHING} if it is not
     */
    Runnable execute(ApiRequest request, AdminApi api, Runnable answer, Runnable onLoggedIn) {
        if (api.isQuery(request)) {
            questions.execute(answer);
        } else if (!api.hasSlowLogin(request)) {
            operations.execute(answer);
        } else {
            String address = request.client().getHostAddress();
            Runnable comparison = () -> {
                if (api.isLoggedIn(request)) { // from now on, this password is compared quickly
                    onLoggedIn.run();
                    operations.execute(answer);
                } else {
                    answer.run();
                }
            };
            logins.execute(address, comparison);
            return () -> {
                if (logins.cancel(comparison)) {
                    api.onLoginAbandoned(request);
                }
            };
        }
        return NOTHING;
    }

    @Override
    public void close() {
        List.of(shortPages, longPages, metrics, questions, operations).forEach(ThreadPoolExecutor::shutdownNow);
    }
}
