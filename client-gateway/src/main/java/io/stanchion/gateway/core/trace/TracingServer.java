package io.stanchion.gateway.core.trace;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.wire.Json;
import io.stanchion.gateway.wire.ServerInfo;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the traces of all accounts need to know of this node. Thread-safe. */
public final class TracingServer {
    private final AtomicLong sequence = new AtomicLong();
    private volatile Supplier<@Nullable ServerInfo> info = () -> null;

    public void describeWith(Supplier<@Nullable ServerInfo> changed) {
        info = changed;
    }

    void write(JsonGenerator json) throws IOException {
        ServerInfo server = info.get();
        if (server != null) {
            String domain = server.jetStreamDomain();
            json.writeStringField("name", server.serverName());
            json.writeStringField("host", server.host());
            json.writeStringField("id", server.serverId());
            Json.writeIfSet(json, "cluster", server.cluster());
            Json.writeIfSet(json, "domain", domain == null ? "" : domain);
            json.writeStringField("ver", server.version());
            json.writeBooleanField("jetstream", domain != null);
            json.writeNumberField("flags", domain == null ? 0 : 1);
        }
        json.writeNumberField("seq", sequence.incrementAndGet());
        json.writeStringField("time", Instant.now().toString());
    }
}
