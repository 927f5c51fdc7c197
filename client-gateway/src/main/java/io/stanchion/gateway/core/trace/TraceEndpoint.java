package io.stanchion.gateway.core.trace;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.wire.Json;
import java.io.IOException;

/** The connection by which a traced message enters or leaves this node. */
public record TraceEndpoint(Kind kind, long id, String name) {
    /** With the numbers of nats-server. Another node of this cluster counts as a route. */
    public enum Kind {
        CLIENT(0),
        ROUTE(1),
        GATEWAY(2),
        LEAF(4);

        final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    public static TraceEndpoint ofNode(String nodeId) {
        return new TraceEndpoint(Kind.ROUTE, 0, nodeId);
    }

    void write(JsonGenerator json) throws IOException {
        json.writeNumberField("kind", kind.number);
        json.writeNumberField("cid", id);
        Json.writeIfSet(json, "name", TraceEvent.shortened(name));
    }
}
