package io.stanchion.node.cli.importer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.gateway.wire.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The monitoring endpoint of one node of the old server. The streaming protocol has no request that lists channels or durables. */
final class SourceMonitoringClient {
    private static final int PAGE_CHANNELS = 256;
    private static final int CONNECT_MILLIS = 3_000;
    private static final int READ_MILLIS = 20_000;

    private final String root;
    private volatile String url;
    private final @Nullable SSLContext tls;

    /**
     * @param serverId changes at each start
     * @param role of a cluster's node, or the state of another server
     */
    record Status(String clusterId, String serverId, String role) {
        /** Followers and standby servers have no current positions of durables. */
        boolean isActive() {
            return List.of("STANDALONE", "FT_ACTIVE", "Leader").contains(role);
        }
    }

    /** @param tls null unless the URL begins with https */
    SourceMonitoringClient(URI url, @Nullable SSLContext tls) {
        this.url = url.toString().replaceFirst("(/streaming)?/?$", "");
        this.root = url.getScheme() + "://" + url.getRawAuthority();
        this.tls = tls;
    }

    Status status() throws SourceException {
        if (!url.equals(root) && tryRead("serverz") == null) {
            url = root; // nats-streaming-server does not apply its http_base_path to these pages
        }
        JsonNode page = read("serverz");
        String state = page.path("state").asText();
        return new Status(
                page.path("cluster_id").asText(),
                page.path("server_id").asText(),
                state.equals("CLUSTERED") ? page.path("role").asText() : state);
    }

    /** By name. If the server deletes a channel between two pages, another channel may be missing. */
    Map<String, SourceChannel> channels() throws SourceException {
        Map<String, SourceChannel> channels = new TreeMap<>();
        for (int offset = 0; ; offset += PAGE_CHANNELS) {
            JsonNode page = read("channelsz?subs=1&limit=" + PAGE_CHANNELS + "&offset=" + offset);
            for (JsonNode listed : page.path("channels")) {
                SourceChannel channel = SourceChannel.of(listed);
                channels.put(channel.name(), channel);
            }
            if (offset + PAGE_CHANNELS >= page.path("total").asInt()) {
                return channels;
            }
        }
    }

    /** Null if there is no such channel. */
    @Nullable
    SourceChannel channel(String name) throws SourceException {
        JsonNode page = tryRead("channelsz?subs=1&channel=" + URLEncoder.encode(name, UTF_8));
        return page == null ? null : SourceChannel.of(page);
    }

    /** The IDs on the first page of clients. */
    List<String> clients() throws SourceException {
        List<String> ids = new ArrayList<>();
        read("clientsz")
                .path("clients")
                .forEach(client -> ids.add(client.path("id").asText()));
        return ids;
    }

    boolean hasClient(String id) throws SourceException {
        return tryRead("clientsz?client=" + id) != null;
    }

    private JsonNode read(String page) throws SourceException {
        JsonNode found = tryRead(page);
        if (found == null || !found.has("cluster_id")) {
            throw new SourceException(url + " is not the monitoring port of a nats-streaming-server");
        }
        return found;
    }

    /** Returns null for status 404. */
    private @Nullable JsonNode tryRead(String page) throws SourceException {
        try {
            HttpURLConnection http = (HttpURLConnection)
                    URI.create(url + "/streaming/" + page).toURL().openConnection();
            if (tls != null && http instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory(tls.getSocketFactory());
            }
            http.setConnectTimeout(CONNECT_MILLIS);
            http.setReadTimeout(READ_MILLIS);
            if (http.getResponseCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                http.disconnect();
                return null;
            }
            try (InputStream body = http.getInputStream();
                    JsonParser parser = Json.FACTORY.createParser(body)) {
                return parser.nextToken() == JsonToken.START_OBJECT
                        ? Json.readObject(parser)
                        : MissingNode.getInstance();
            }
        } catch (JacksonException e) {
            throw new SourceException(url + " does not answer with valid JSON", e);
        } catch (IOException e) {
            throw new SourceException("cannot read " + url + ": " + TlsErrors.of(e), e);
        }
    }

    @Override
    public String toString() {
        return url;
    }
}
