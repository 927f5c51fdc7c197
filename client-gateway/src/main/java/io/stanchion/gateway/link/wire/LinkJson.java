package io.stanchion.gateway.link.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.wire.Credentials;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON object of an INFO or CONNECT between servers. A field that is missing or has another type reads as empty, false or 0. Not
 * thread-safe.
 */
public final class LinkJson {
    private static final int DEPTH_MAX = 16;

    // Upper bounds for the heap, each without the content.
    private static final int OBJECT_BYTES = 160;
    private static final int FIELD_BYTES = 56;
    private static final int LIST_BYTES = 80;
    private static final int VALUE_BYTES = 56;

    /** By default, Jackson keeps thousands of field names for the life of the factory, whatever their length. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
            .build();

    /** Values are strings, booleans, longs, {@link RawNumber}s, lists of values, and objects of this class. */
    private final Map<String, Object> fields = new LinkedHashMap<>();

    /** A number that is no {@code long}. It is kept only to be passed on. */
    private record RawNumber(String text) {}

    /** @throws IOException if the text is not one JSON object; the message does not quote the text, which may contain a password */
    public static LinkJson parse(String text) throws IOException {
        try (JsonParser parser = JSON.createParser(text)) {
            LinkJson json = parser.nextToken() == JsonToken.START_OBJECT ? readObject(parser) : null;
            if (json == null || parser.nextToken() != null) {
                throw new IOException("other text than one JSON object");
            }
            return json;
        } catch (JsonProcessingException e) {
            throw new IOException("invalid JSON");
        }
    }

    private static LinkJson readObject(JsonParser parser) throws IOException {
        LinkJson json = new LinkJson();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String field = parser.currentName();
            if (parser.nextToken() != JsonToken.VALUE_NULL) {
                json.fields.put(field, readValue(parser));
            }
        }
        return json;
    }

    private static List<Object> readArray(JsonParser parser) throws IOException {
        List<Object> values = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (parser.currentToken() != JsonToken.VALUE_NULL) {
                values.add(readValue(parser));
            }
        }
        return values;
    }

    private static Object readValue(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> readArray(parser);
            case VALUE_STRING -> parser.getText();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> isLong(parser) ? (Object) parser.getLongValue() : new RawNumber(parser.getText());
        };
    }

    private static boolean isLong(JsonParser parser) throws IOException {
        return parser.currentToken() == JsonToken.VALUE_NUMBER_INT
                && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
    }

    /** One line of JSON. Not {@code toString}, so that no password gets into a log by accident. */
    public String encode() {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = JSON.createGenerator(text)) {
            write(this, generator);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        return text.toString();
    }

    private static void write(Object value, JsonGenerator generator) throws IOException {
        if (value instanceof LinkJson object) {
            generator.writeStartObject();
            for (Map.Entry<String, Object> field : object.fields.entrySet()) {
                generator.writeFieldName(field.getKey());
                write(field.getValue(), generator);
            }
            generator.writeEndObject();
        } else if (value instanceof List<?> values) {
            generator.writeStartArray();
            for (Object each : values) {
                write(each, generator);
            }
            generator.writeEndArray();
        } else if (value instanceof RawNumber number) {
            generator.writeNumber(number.text);
        } else {
            generator.writeObject(value);
        }
    }

    /** An upper bound. It can be fifty times the length of the text. */
    public long heapBytes() {
        long bytes = OBJECT_BYTES;
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            bytes += FIELD_BYTES + heapBytes(field.getKey()) + heapBytes(field.getValue());
        }
        return bytes;
    }

    private static long heapBytes(Object value) {
        if (value instanceof LinkJson object) {
            return object.heapBytes();
        }
        if (value instanceof List<?> values) {
            return LIST_BYTES
                    + values.stream().mapToLong(each -> heapBytes(each)).sum();
        }
        if (value instanceof RawNumber number) {
            return VALUE_BYTES + heapBytes(number.text);
        }
        return VALUE_BYTES + (value instanceof String text ? 2L * text.length() : 0);
    }

    /** The copy shares nested objects. */
    public LinkJson copy() {
        LinkJson copy = new LinkJson();
        copy.fields.putAll(fields);
        return copy;
    }

    public boolean has(String field) {
        return fields.containsKey(field);
    }

    public String text(String field) {
        return fields.get(field) instanceof String text ? text : "";
    }

    public boolean flag(String field) {
        return fields.get(field) instanceof Boolean flag && flag;
    }

    public long number(String field) {
        return fields.get(field) instanceof Long number ? number : 0;
    }

    public List<String> texts(String field) {
        return fields.get(field) instanceof List<?> values
                ? values.stream()
                        .filter(String.class::isInstance)
                        .map(String.class::cast)
                        .toList()
                : List.of();
    }

    public LinkJson object(String field) {
        return fields.get(field) instanceof LinkJson object ? object : new LinkJson();
    }

    public LinkJson put(String field, String value) {
        return set(field, value);
    }

    public LinkJson put(String field, boolean value) {
        return set(field, value);
    }

    public LinkJson put(String field, long value) {
        return set(field, value);
    }

    public LinkJson put(String field, Collection<String> values) {
        return set(field, List.copyOf(values));
    }

    public LinkJson put(String field, LinkJson value) {
        return set(field, value);
    }

    /** Leaves an empty value out, as nats-server does. */
    public LinkJson putIfSet(String field, String value) {
        return value.isEmpty() ? remove(field) : put(field, value);
    }

    public LinkJson putIfSet(String field, boolean value) {
        return value ? put(field, true) : remove(field);
    }

    public LinkJson putIfSet(String field, Collection<String> values) {
        return values.isEmpty() ? remove(field) : put(field, values);
    }

    public LinkJson remove(String field) {
        fields.remove(field);
        return this;
    }

    private LinkJson set(String field, Object value) {
        fields.put(field, value);
        return this;
    }

    /** The login in a CONNECT. */
    public Credentials credentials() {
        return new Credentials(text("user"), text("pass"), text("auth_token"), text("nkey"), text("sig"), text("jwt"));
    }

    public LinkJson putCredentials(Credentials login) {
        return putIfSet("user", login.user())
                .putIfSet("pass", login.password())
                .putIfSet("auth_token", login.token())
                .putIfSet("nkey", login.nkey())
                .putIfSet("sig", login.signature())
                .putIfSet("jwt", login.jwt());
    }

    /** Reads {@code {"allow":[..],"deny":[..]}}. A missing list restricts nothing. An entry that is no subject matches nothing. */
    public SubjectRules rules(String field) {
        LinkJson lists = object(field);
        List<String> allow = lists.texts("allow");
        return new SubjectRules(allow.isEmpty() ? null : entries(allow), entries(lists.texts("deny")));
    }

    private static List<SubjectRules.Entry> entries(List<String> texts) {
        List<SubjectRules.Entry> entries = new ArrayList<>();
        for (String text : texts) {
            SubjectRules.Entry entry = tryParseEntry(text);
            if (entry != null) {
                entries.add(entry);
            }
        }
        return List.copyOf(entries);
    }

    private static SubjectRules.@Nullable Entry tryParseEntry(String text) {
        try {
            return SubjectRules.Entry.parse(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Leaves out rules that restrict nothing. An empty allow list is lost in the JSON of nats-server, so it is written as a denial of all. */
    public LinkJson putRules(String field, SubjectRules rules) {
        List<SubjectRules.Entry> allow = rules.allow();
        LinkJson lists = allow != null && allow.isEmpty()
                ? new LinkJson().put("deny", List.of(">"))
                : new LinkJson()
                        .putIfSet("allow", allow == null ? List.of() : textsOf(allow))
                        .putIfSet("deny", textsOf(rules.deny()));
        return lists.fields.isEmpty() ? remove(field) : put(field, lists);
    }

    private static List<String> textsOf(List<SubjectRules.Entry> entries) {
        return entries.stream().map(SubjectRules.Entry::toString).toList();
    }
}
