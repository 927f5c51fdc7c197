package io.stanchion.gateway.core.account;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.wire.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One measured request to an imported service.
 *
 * @param requester see {@link PublishingClient#describe}
 * @param headers a JSON object with the headers that have asked for the measurement; empty for none
 * @param inbox the requester's reply subject; null if it had no subscriber at the start
 */
record LatencyMeasurement(
        String requester, String headers, @Nullable Subject inbox, Instant start, long startNanos) {
    private static final int OVERHEAD_BYTES = 160;

    enum Status {
        OK(200, ""),
        NO_REPLY_SUBJECT(400, "Bad Request"),
        REQUESTER_GONE(408, "Request Timeout"),
        NO_RESPONDERS(503, "Service Unavailable"),
        NO_ANSWER(504, "Service Timeout");

        final int code;
        private final String description;

        Status(int code, String description) {
            this.code = code;
            this.description = description;
        }
    }

    static String encodeHeaders(Map<String, List<String>> headers) {
        return headers.isEmpty()
                ? ""
                : Json.compact(json -> {
                    for (Map.Entry<String, List<String>> header : headers.entrySet()) {
                        json.writeFieldName(header.getKey());
                        json.writeArray(
                                header.getValue().toArray(String[]::new),
                                0,
                                header.getValue().size());
                    }
                });
    }

    int heapBytes() {
        return OVERHEAD_BYTES + 2 * (requester.length() + headers.length()) + (inbox == null ? 0 : inbox.heapBytes());
    }

    /**
     * The metric in the format of nats-server.
     *
     * @param elapsedNanos from the request to the answer, on this node; 0 without an answer
     * @param report null if the responder is not known; then all of that time counts as the service's
     */
    String encode(Status status, long elapsedNanos, @Nullable ResponderReport report) {
        long requesterNanos = ResponderReport.roundTripNanos(requester);
        long serviceNanos = report == null ? elapsedNanos : Math.min(elapsedNanos, report.serviceNanos());
        long responderNanos = report == null ? 0 : ResponderReport.roundTripNanos(report.responder());
        return Json.compact(json -> {
            json.writeStringField("type", "io.nats.server.metric.v1.service_latency");
            json.writeStringField("id", Nuid.next());
            json.writeStringField("timestamp", Instant.now().toString());
            json.writeNumberField("status", status.code);
            Json.writeIfSet(json, "description", status.description);
            writeIfSet(json, "requestor", requester);
            writeIfSet(json, "responder", report == null ? "" : report.responder());
            writeIfSet(json, "header", headers);
            json.writeStringField("start", start.minusNanos(requesterNanos).toString());
            json.writeNumberField("service", serviceNanos);
            json.writeNumberField("system", Math.max(0, elapsedNanos - serviceNanos - responderNanos));
            json.writeNumberField("total", status == Status.OK ? requesterNanos + elapsedNanos : 0);
        });
    }

    private static void writeIfSet(JsonGenerator json, String name, String object) throws IOException {
        if (!object.isEmpty()) {
            json.writeFieldName(name);
            json.writeRawValue(object);
        }
    }
}
