package io.stanchion.gateway.wire;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * The options that a client has sent in CONNECT; before the first CONNECT, the defaults of nats-server. A repeated CONNECT changes the
 * options that it names and keeps the others. Owned by the connection's event loop.
 */
public final class ConnectOptions {
    /** The name is only for monitoring, which also keeps it after the connection has ended. So longer ones are truncated. */
    public static final int NAME_LENGTH_MAX = 256;

    /** The same for the language and the version of the client library. */
    static final int LIBRARY_LENGTH_MAX = 64;

    private boolean verbose = true;
    private boolean pedantic = true;
    private boolean echo = true;
    private boolean headers;
    private boolean noResponders;
    private boolean namesAccount;
    private long protocol;
    private String name = "";
    private String lang = "";
    private String version = "";
    private String proxySignature = "";
    private Credentials credentials = Credentials.NONE;

    /** Whether this is one JSON object, whatever is in it. As in Go, {@code null} is an empty one. */
    public static boolean isObject(byte[] json) {
        try (JsonParser parser = newParser(json)) {
            JsonToken first = parser.nextToken();
            if (first != JsonToken.START_OBJECT && first != JsonToken.VALUE_NULL) {
                return false;
            }
            parser.skipChildren();
            return parser.nextToken() == null;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Applies the options of a CONNECT.
     *
     * @throws IOException if this is not one JSON object, or a field has another type than the protocol's
     */
    public void merge(byte[] json) throws IOException {
        try (JsonParser parser = newParser(json)) {
            JsonToken first = parser.nextToken();
            if (first != JsonToken.START_OBJECT && first != JsonToken.VALUE_NULL) {
                throw new IOException("CONNECT without an object");
            }
            while (first == JsonToken.START_OBJECT && parser.nextToken() == JsonToken.FIELD_NAME) {
                String field = parser.currentName().toLowerCase(Locale.ROOT);
                if (parser.nextToken() != JsonToken.VALUE_NULL) {
                    readField(field, parser);
                }
            }
            if (parser.nextToken() != null) {
                throw new IOException("something follows the object");
            }
        } catch (JsonProcessingException e) {
            // Without Jackson's message, which quotes what it has read: that may be a password.
            throw new IOException("invalid JSON at character " + e.getLocation().getCharOffset());
        }
    }

    /** Bytes that are not UTF-8 become U+FFFD, which Jackson would not do: it refuses them. */
    private static JsonParser newParser(byte[] json) throws IOException {
        return Json.FACTORY.createParser(new String(json, StandardCharsets.UTF_8));
    }

    public boolean verbose() {
        return verbose;
    }

    public boolean pedantic() {
        return pedantic;
    }

    public boolean echo() {
        return echo;
    }

    public boolean headers() {
        return headers;
    }

    public void disableHeaders() {
        headers = false;
    }

    public boolean noResponders() {
        return noResponders;
    }

    /** Whether one of the legacy fields {@code account} and {@code new_account} was used, which no server accepts. */
    public boolean namesAccount() {
        return namesAccount;
    }

    public long protocol() {
        return protocol;
    }

    public String name() {
        return name;
    }

    public String lang() {
        return lang;
    }

    public String version() {
        return version;
    }

    /** Returns the credentials and clears them, so that no password stays in memory for the life of the connection. */
    public Credentials takeCredentials() {
        Credentials taken = credentials;
        credentials = Credentials.NONE;
        return taken;
    }

    /** Returns a proxy's signature of the nonce, and clears it. Empty if there is none. */
    public String takeProxySignature() {
        String taken = proxySignature;
        proxySignature = "";
        return taken;
    }

    private void readField(String field, JsonParser parser) throws IOException {
        switch (field) {
            case "verbose" -> verbose = readBoolean(parser);
            case "pedantic" -> pedantic = readBoolean(parser);
            case "echo" -> echo = readBoolean(parser);
            case "headers" -> headers = readBoolean(parser);
            case "no_responders" -> noResponders = readBoolean(parser);
            case "tls_required" -> readBoolean(parser);
            case "new_account" -> namesAccount |= readBoolean(parser);
            case "account" -> namesAccount |= !readText(parser).isEmpty();
            case "protocol" -> protocol = readNumber(parser);
            case "name" -> name = readText(parser, NAME_LENGTH_MAX);
            case "lang" -> lang = readText(parser, LIBRARY_LENGTH_MAX);
            case "version" -> version = readText(parser, LIBRARY_LENGTH_MAX);
            case "user" -> credentials = credentials.withUser(readText(parser));
            case "pass" -> credentials = credentials.withPassword(readText(parser));
            case "auth_token" -> credentials = credentials.withToken(readText(parser));
            case "nkey" -> credentials = credentials.withNkey(readText(parser));
            case "sig" -> credentials = credentials.withSignature(readText(parser));
            case "jwt" -> credentials = credentials.withJwt(readText(parser));
            case "proxy_sig" -> proxySignature = readText(parser);
            default -> parser.skipChildren();
        }
    }

    private static boolean readBoolean(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> throw new IOException(parser.currentName() + " is not true or false");
        };
    }

    private static String readText(JsonParser parser, int lengthMax) throws IOException {
        String text = readText(parser);
        if (text.length() <= lengthMax) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(lengthMax)) ? lengthMax - 1 : lengthMax);
    }

    private static String readText(JsonParser parser) throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_STRING) {
            throw new IOException(parser.currentName() + " is not a string");
        }
        return parser.getText();
    }

    private static long readNumber(JsonParser parser) throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_NUMBER_INT) {
            throw new IOException(parser.currentName() + " is not an integer");
        }
        return parser.getLongValue();
    }
}
