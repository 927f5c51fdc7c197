package io.stanchion.raftsm.model.stream;

/** How much the streams of JetStream hold, for operators. */
public record StreamTotals(long streams, long messages) {
    public static StreamTotals of(Streams streams) {
        return new StreamTotals(
                streams.all().size(),
                streams.all().stream()
                        .mapToLong(stream -> stream.content().messages())
                        .sum());
    }
}
