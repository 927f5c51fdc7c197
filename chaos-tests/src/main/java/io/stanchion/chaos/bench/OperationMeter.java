package io.stanchion.chaos.bench;

import io.stanchion.chaos.bench.load.Bystander;
import io.stanchion.chaos.bench.load.LoadCluster;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Counts the operations of a workload's clients, and prints their rate, their latency and the CPU time of the nodes. Any thread may count. */
final class OperationMeter {
    /** The warm-up uses at most one fifth of a backlog. */
    private static final int WARM_UP_PART = 5;

    private final LoadCluster cluster;
    private final WorkloadRun.Settings settings;
    private final Bystander bystander;
    private final BenchTable out;
    private final LongAdder operations = new LongAdder();
    private final Recorder micros = new Recorder(2);

    /** One operation of a client, which returns when it is answered. */
    interface RoundTrip {
        void run() throws IOException, InterruptedException;
    }

    OperationMeter(LoadCluster cluster, WorkloadRun.Settings settings, Bystander bystander, BenchTable out) {
        this.cluster = cluster;
        this.settings = settings;
        this.bystander = bystander;
        this.out = out;
    }

    void count() {
        operations.increment();
    }

    void countWithLatency(long nanos) {
        micros.recordValue(nanos / 1000);
        count();
    }

    /** Repeats and times an operation until its client is closed. */
    void repeat(RoundTrip operation) throws IOException, InterruptedException {
        while (!Thread.interrupted()) {
            long start = System.nanoTime();
            operation.run();
            countWithLatency(System.nanoTime() - start);
        }
    }

    /** @param counted the operations, in the plural */
    void measure(String counted) throws InterruptedException {
        measure(counted, Long.MAX_VALUE);
    }

    /** Ends early when the clients have used up a backlog of this many operations. Returns the operations per second. */
    double measure(String counted, long backlog) throws InterruptedException {
        bystander.takeLongestMillis(); // the pauses during the preparation are not reported
        cluster.awaitSetUp(
                "the first operation",
                () -> operations.sum() > 0 || !cluster.errors().isEmpty());
        LoadCluster.await(settings.warmUp(), () -> operations.sum() >= backlog / WARM_UP_PART);
        double cpuSecondsBefore = cluster.cpuSeconds();
        micros.reset();
        long before = operations.sum();
        long start = System.nanoTime();
        LoadCluster.await(settings.time(), () -> operations.sum() >= backlog);
        long done = operations.sum() - before;
        double rate = done / WorkloadRun.secondsSince(start);
        out.row(counted, BenchTable.perSecond(rate));
        double cpuMicros = (cluster.cpuSeconds() - cpuSecondsBefore) * 1e6;
        Histogram latency = micros.getIntervalHistogram();
        if (latency.getTotalCount() > 0) {
            out.row("latency", BenchTable.percentiles(latency, counted));
        }
        if (done > 0) {
            out.row("CPU time of all nodes for each", String.format(Locale.ROOT, "%.1f us", cpuMicros / done));
        }
        return rate;
    }
}
