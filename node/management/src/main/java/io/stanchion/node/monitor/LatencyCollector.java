package io.stanchion.node.monitor;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricFamilyDescriptor;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.stanchion.gateway.service.LatencyHistogram;
import java.util.Arrays;

/** Shows the counts of a latency histogram, which another class keeps, to the Prometheus library. */
record LatencyCollector(String name, String help, LatencyHistogram counts) implements Collector {
    @Override
    public MetricSnapshot collect() {
        Number[] counted = Arrays.stream(counts.counts()).boxed().toArray(Number[]::new);
        return HistogramSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(LatencyHistogram.boundsSeconds(), counted))
                        .sum(counts.totalSeconds())
                        .build())
                .build();
    }

    @Override
    public MetricFamilyDescriptor getMetricFamilyDescriptor() {
        return MetricFamilyDescriptor.histogram(name).help(help).build();
    }
}
