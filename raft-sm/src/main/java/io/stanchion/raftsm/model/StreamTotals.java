package io.stanchion.raftsm.model;

import java.util.List;

/** How much the streams of JetStream hold, for operators. A channel of NATS Streaming that is a stream too does not count. */
public record StreamTotals(long streams, long messages) {
    public static StreamTotals of(MachineState state) {
        List<Stream> own = state.streams().all().stream()
                .filter(stream -> stream.channel().isOfJetStream())
                .toList();
        return new StreamTotals(
                own.size(),
                own.stream().mapToLong(stream -> stream.content().messages()).sum());
    }
}
