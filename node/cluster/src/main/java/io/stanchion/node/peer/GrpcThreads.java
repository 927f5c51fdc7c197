package io.stanchion.node.peer;

import io.stanchion.thread.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads for gRPC callbacks. The threads of gRPC's default pool can outlive a closed node by a minute. This pool is never shut down,
 * because gRPC still reports cancelled calls after a close; instead, its idle threads end soon.
 */
final class GrpcThreads {
    private static final long IDLE_SECONDS = 3;

    static final Executor POOL = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Threads.numberedDaemons("grpc-call"));

    private GrpcThreads() {}
}
