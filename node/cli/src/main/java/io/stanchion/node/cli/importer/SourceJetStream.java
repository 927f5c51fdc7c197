package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.external.ExternalNatsConfig;
import io.stanchion.gateway.external.ExternalNatsConnection;
import io.stanchion.gateway.wire.Json;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.JetStreamError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream API of one account at a running nats-server. It only reads, and creates no consumer: a work queue would refuse one, and an
 * interest stream would keep or delete messages because of it. For one thread.
 */
public final class SourceJetStream implements RunningServer {
    /** Further responses to one set of requests are dropped. */
    static final int RESPONSE_BYTES_MAX = 16 << 20;

    private static final String CLIENT_NAME = "stanchion-import";

    /** Begins the names of the connections of a nats-streaming-server, which does not use JetStream. */
    private static final String STREAMING_SERVER = "_NSS-";

    private static final String API = "$JS.API.";
    private static final long REPLY_MILLIS = 10_000;

    /** Each server of a cluster answers for its own clients, and their number is unknown. */
    private static final long CLIENTS_MILLIS = 300;

    private static final String CLIENTS = "$SYS.REQ.ACCOUNT.PING.CONNZ";

    private final ExternalNatsConnection nats;
    private final String inbox = "_INBOX." + UUID.randomUUID() + ".";
    private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();
    private final AtomicLong arrivedBytes = new AtomicLong();
    private long nextNumber;
    private boolean keepsMqttStreams;

    /** @param body null if it was dropped, and empty if there is no responder */
    private record Response(long number, @Nullable ByteBuf body) {}

    private SourceJetStream(ExternalNatsConnection nats) {
        this.nats = nats;
        nats.subscribe(Subject.of(inbox + "*"), null, SubscriptionScope.CLUSTER, this::onResponse);
    }

    /** @throws IOException also if the account has no JetStream */
    public static SourceJetStream connect(ExternalNatsConfig config) throws IOException, InterruptedException {
        SourceJetStream server = new SourceJetStream(
                ExternalNatsConnection.connect(config, CLIENT_NAME, reason -> {}, MemoryPlan.ofWholeHeap()));
        try {
            server.request("INFO", "");
            return server;
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    private boolean onResponse(Message response) {
        ByteBuf body = response.headerBytes() > 0 ? Unpooled.EMPTY_BUFFER : response.content();
        boolean fits = arrivedBytes.getAndAdd(body.readableBytes()) < RESPONSE_BYTES_MAX;
        return responses.add(new Response(
                Long.parseLong(response.subject().toString().substring(inbox.length())), fits ? body : null));
    }

    /** Returns the number of the first request. */
    private long send(String subject, List<String> bodies) {
        responses.clear();
        arrivedBytes.set(0);
        for (String body : bodies) {
            nats.publish(new Message(
                    Subject.of(subject),
                    Subject.of(inbox + nextNumber),
                    0,
                    Unpooled.wrappedBuffer(body.getBytes(StandardCharsets.UTF_8))));
            nextNumber++;
        }
        return nextNumber - bodies.size();
    }

    /** Sends all requests at once. Returns the responses by the index of their request: at least one, and all if they are small. */
    Map<Integer, byte[]> requestAll(String path, List<String> bodies) throws SourceException, InterruptedException {
        long first = send(API + path, bodies);
        Map<Integer, byte[]> found = new TreeMap<>();
        for (int left = bodies.size(); left > 0 || found.isEmpty(); ) {
            Response response = responses.poll(REPLY_MILLIS, TimeUnit.MILLISECONDS);
            if (response != null && response.number < first) {
                continue;
            } else if (response == null || (response.body != null && !response.body.isReadable())) {
                throw new SourceException("no JetStream answers on " + API + path
                        + "; the login must be allowed to publish there, and to subscribe to _INBOX.>");
            } else if (response.body != null) {
                found.put((int) (response.number - first), ByteBufUtil.getBytes(response.body));
            }
            left--;
        }
        return found;
    }

    private JsonNode request(String path, String body) throws SourceException, InterruptedException {
        JsonNode response =
                parse(Objects.requireNonNull(requestAll(path, List.of(body)).get(0)));
        if (response.has("error")) {
            throw refusal(path, response.path("error"));
        }
        return response;
    }

    static SourceException refusal(String path, JsonNode error) {
        return new SourceException("the old server refuses " + API + path + ": "
                + error.path("description").asText());
    }

    static JsonNode parse(byte[] json) throws SourceException {
        try (JsonParser parser = Json.FACTORY.createParser(json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not an object");
            }
            return Json.readObject(parser);
        } catch (IOException e) {
            throw new SourceException("a response of the old server is no JSON", e);
        }
    }

    /** Also moves the MQTT streams unchanged, for linked servers that keep their sessions in them. */
    public void keepMqttStreams() {
        keepsMqttStreams = true;
    }

    /** Whether an import copies this stream unchanged. */
    boolean isCopied(String stream) {
        return !InternalStreams.contains(stream) && (keepsMqttStreams || !MqttConversion.STREAMS.contains(stream));
    }

    /** All streams by name, with their consumers. */
    Map<String, SourceStream> streams() throws SourceException, InterruptedException {
        Map<String, SourceStream> streams = new TreeMap<>();
        for (JsonNode info : list("STREAM.LIST", "streams")) {
            String name = info.at("/config/name").asText();
            // The count in the state leaves out the consumers that have no replica on the stream's leader.
            streams.put(
                    name,
                    new SourceStream(
                            info,
                            list("CONSUMER.LIST." + name, "consumers").stream()
                                    .filter(SourceStream::isMoved)
                                    .toList()));
        }
        return streams;
    }

    /** A list can miss an entry if another one is deleted between two pages. So a stream counts as deleted only if the server says so. */
    boolean isDeleted(String stream) throws SourceException, InterruptedException {
        JsonNode info = parse(Objects.requireNonNull(
                requestAll("STREAM.INFO." + stream, List.of("")).get(0)));
        return info.at("/error/err_code").asInt() == JetStreamError.STREAM_NOT_FOUND.code();
    }

    /** The present state of a stream, with the sequences of its gaps. */
    JsonNode stateWithGaps(String stream) throws SourceException, InterruptedException {
        return fromLeader(request("STREAM.INFO." + stream, "{\"deleted_details\":true}"))
                .path("state");
    }

    private List<JsonNode> list(String path, String field) throws SourceException, InterruptedException {
        List<JsonNode> all = new ArrayList<>();
        while (true) {
            JsonNode page = request(path, "{\"offset\":" + all.size() + "}");
            if (!page.path("missing").isEmpty()) {
                throw new SourceException(
                        API + path + " lacks " + page.path("missing").get(0).asText()
                                + ", which is offline at the old server; bring it back, or delete it there");
            }
            for (JsonNode info : page.path(field)) {
                all.add(fromLeader(info));
            }
            if (page.path(field).isEmpty() || all.size() >= page.path("total").asInt()) {
                return all;
            }
        }
    }

    /** Without a leader, a replica answers, which may be behind. */
    private static JsonNode fromLeader(JsonNode info) throws SourceException {
        if (!info.at("/cluster/replicas").isEmpty()
                && info.at("/cluster/leader").asText().isEmpty()) {
            throw new SourceException(info.at("/config/name").asText() + " has no leader at the old server");
        }
        return info;
    }

    /** Some of the connections of the account, without imports. Not empty if the server does not tell. */
    List<String> clients() throws SourceException, InterruptedException {
        long number = send(CLIENTS, List.of("{\"limit\":16}"));
        List<String> clients = new ArrayList<>();
        boolean isAnswered = false;
        for (Response response = responses.poll(CLIENTS_MILLIS, TimeUnit.MILLISECONDS);
                response != null;
                response = responses.poll(CLIENTS_MILLIS, TimeUnit.MILLISECONDS)) {
            if (response.number != number || response.body == null) {
                continue;
            }
            for (JsonNode client : parse(ByteBufUtil.getBytes(response.body)).at("/data/connections")) {
                String name = client.path("name")
                        .asText(client.path("ip").asText() + ":"
                                + client.path("port").asText());
                isAnswered = true;
                if (!name.equals(CLIENT_NAME) && !name.startsWith(STREAMING_SERVER)) {
                    clients.add(name);
                }
            }
        }
        return isAnswered
                ? clients.stream().sorted().toList()
                : List.of("unknown (allow " + CLIENTS + ", or use --ignore-clients)");
    }

    @Override
    public void close() throws InterruptedException {
        nats.close();
    }
}
