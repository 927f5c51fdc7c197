package io.stanchion.node.system;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.wire.Json;
import io.stanchion.node.monitor.NodeInfo;
import io.stanchion.node.monitor.RecordJsonWriter;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Writes replies and events in the format of nats-server: each names its node in an object {@code server}. Thread-safe. */
final class ServerEnvelopeWriter {
    private final NodeInfo nodeInfo;
    private final InstantSource clock;
    private final AtomicLong sequence = new AtomicLong();
    private volatile String cluster;

    /** Null if JetStream is off; empty if it has no domain. */
    private volatile @Nullable String jetStreamDomain;

    ServerEnvelopeWriter(NodeInfo nodeInfo, InstantSource clock) {
        this.nodeInfo = nodeInfo;
        this.clock = clock;
        this.cluster = nodeInfo.isClustered() ? nodeInfo.names().clusterId() : "";
    }

    /** An object with {@code server}, followed by other fields. */
    String with(Json.Fields others) {
        return Json.compact(json -> {
            json.writeObjectFieldStart("server");
            writeServer(json);
            json.writeEndObject();
            others.write(json);
        });
    }

    /** The answer to a request that has been carried out, and has no data. */
    String done() {
        return with(json -> {});
    }

    String data(Json.Fields data) {
        return with(json -> {
            json.writeObjectFieldStart("data");
            data.write(json);
            json.writeEndObject();
        });
    }

    String error(int code, String description) {
        return with(RecordJsonWriter.fields(new Failure(new Cause(code, description))));
    }

    private record Failure(Cause error) {}

    private record Cause(int code, String description) {}

    /** @param type a name under which tools know the fields of the event */
    String event(String type, Json.Fields others) {
        return Json.compact(json -> {
            json.writeStringField("type", "io.nats.server.advisory.v1." + type);
            json.writeStringField("id", Nuid.next());
            json.writeStringField("timestamp", clock.instant().toString());
            json.writeObjectFieldStart("server");
            writeServer(json);
            json.writeEndObject();
            others.write(json);
        });
    }

    /** The {@code server} object without an enclosing object. */
    String server() {
        return Json.compact(this::writeServer);
    }

    private void writeServer(JsonGenerator json) throws IOException {
        json.writeStringField("name", nodeInfo.names().serverName());
        json.writeStringField("host", nodeInfo.clients().host());
        json.writeStringField("id", nodeInfo.names().serverId());
        Json.writeIfSet(json, "cluster", cluster);
        String domain = jetStreamDomain;
        Json.writeIfSet(json, "domain", domain == null ? "" : domain);
        json.writeStringField("ver", nodeInfo.natsVersion());
        json.writeBooleanField("jetstream", domain != null);
        json.writeNumberField("flags", domain == null ? 0 : 1); // the lowest bit stands for JetStream
        json.writeNumberField("seq", sequence.incrementAndGet());
        json.writeStringField("time", clock.instant().toString());
    }

    /** Sets the name under which other servers know this cluster. Until then, it is the cluster ID of streaming. */
    void setCluster(String name) {
        cluster = name;
    }

    /** @param domain empty for none */
    void announceJetStream(String domain) {
        jetStreamDomain = domain;
    }

    /** Whether a request is meant for this node too. There are no tags here. */
    boolean isAddressedBy(RequestOptions options) {
        boolean isExact = options.flag("exact_match");
        return isWanted(options.text("server_name"), nodeInfo.names().serverName(), isExact)
                && isWanted(options.text("host"), nodeInfo.clients().host(), isExact)
                && isWanted(options.text("cluster"), cluster, isExact)
                && options.texts("tags").isEmpty()
                && (options.text("domain").isEmpty() || options.text("domain").equals(jetStreamDomain));
    }

    private static boolean isWanted(String wanted, String present, boolean isExact) {
        return wanted.isEmpty() || (isExact ? present.equals(wanted) : present.contains(wanted));
    }
}
