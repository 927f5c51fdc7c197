package io.stanchion.node.monitor;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot.UnknownDataPointSnapshot;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToDoubleFunction;

/** Builds the snapshots of labelled metrics for one scrape. Nothing is kept between scrapes. */
final class MetricFamilies {
    /** Clients choose the names, and each is repeated in many series. */
    private static final int VALUE_CHARS_MAX = 200;

    private static final int SHORTENED_CHARS = 80;

    private final List<MetricSnapshot> families = new ArrayList<>();

    /** An item that several metrics describe, with the labels of its series. */
    record Labelled<T>(Labels labels, T item) {}

    /** @param pairs each name, followed by its value. An empty value is the same as none. */
    static Labels labels(String... pairs) {
        String[] bounded = pairs.clone();
        for (int i = 1; i < bounded.length; i += 2) {
            bounded[i] = shortened(bounded[i]);
        }
        return Labels.of(bounded);
    }

    /** A long value ends with a hash of the whole, because no two series may have the same labels. */
    private static String shortened(String value) {
        if (value.length() <= VALUE_CHARS_MAX) {
            return value;
        }
        return value.substring(0, value.offsetByCodePoints(0, SHORTENED_CHARS)) + "..."
                + UUID.nameUUIDFromBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    <T> void gauge(String name, String help, List<Labelled<T>> items, ToDoubleFunction<T> value) {
        GaugeSnapshot.Builder family = GaugeSnapshot.builder().name(name).help(help);
        series(items, value)
                .forEach((labels, number) -> family.dataPoint(new GaugeDataPointSnapshot(number, labels, null)));
        families.add(family.build());
    }

    /** @param name without {@code _total}, which the library appends */
    <T> void counter(String name, String help, List<Labelled<T>> items, ToDoubleFunction<T> value) {
        CounterSnapshot.Builder family = CounterSnapshot.builder().name(name).help(help);
        series(items, value)
                .forEach((labels, number) -> family.dataPoint(new CounterDataPointSnapshot(number, labels, null, 0)));
        families.add(family.build());
    }

    /** For a counter whose name must not end with {@code _total}. */
    <T> void untyped(String name, String help, List<Labelled<T>> items, ToDoubleFunction<T> value) {
        UnknownSnapshot.Builder family = UnknownSnapshot.builder().name(name).help(help);
        series(items, value)
                .forEach((labels, number) -> family.dataPoint(new UnknownDataPointSnapshot(number, labels, null)));
        families.add(family.build());
    }

    /** Keeps the first of several items with equal labels. A client can cause those, and the library would fail the whole scrape. */
    private static <T> Map<Labels, Double> series(List<Labelled<T>> items, ToDoubleFunction<T> value) {
        Map<Labels, Double> series = new LinkedHashMap<>();
        items.forEach(each -> series.putIfAbsent(each.labels(), value.applyAsDouble(each.item())));
        return series;
    }

    void add(MetricSnapshot family) {
        families.add(family);
    }

    MetricSnapshots build() {
        return new MetricSnapshots(families);
    }
}
