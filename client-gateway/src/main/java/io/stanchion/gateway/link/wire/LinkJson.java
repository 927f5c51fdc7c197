package io.stanchion.gateway.link.wire;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.wire.Credentials;
import io.stanchion.gateway.wire.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON object of an INFO or CONNECT between servers. A field that is missing or has another type reads as empty, false or 0. Not
 * thread-safe.
 */
public final class LinkJson {
    // Upper bounds for the heap, each without the content.
    private static final int OBJECT_BYTES = 160;
    private static final int FIELD_BYTES = 112;
    private static final int LIST_BYTES = 112;
    private static final int VALUE_BYTES = 72;

    private final ObjectNode fields;

    public LinkJson() {
        this(JsonNodeFactory.instance.objectNode());
    }

    private LinkJson(ObjectNode fields) {
        this.fields = fields;
    }

    /** @throws IOException if the text is not one JSON object; the message does not quote the text, which may contain a password */
    public static LinkJson parse(String text) throws IOException {
        try (JsonParser parser = Json.FACTORY.createParser(text)) {
            LinkJson json = parser.nextToken() == JsonToken.START_OBJECT ? new LinkJson(Json.readObject(parser)) : null;
            if (json == null || parser.nextToken() != null) {
                throw new IOException("other text than one JSON object");
            }
            return json;
        } catch (JsonProcessingException e) {
            throw new IOException("invalid JSON");
        }
    }

    /** One line of JSON. Not {@code toString}, so that no password gets into a log by accident. */
    public String encode() {
        return Json.encode(fields);
    }

    /** An upper bound. It can be sixty times the length of the text. */
    public long heapBytes() {
        return heapBytes(fields);
    }

    private static long heapBytes(JsonNode value) {
        long bytes = value.isObject()
                ? OBJECT_BYTES
                : value.isArray()
                        ? LIST_BYTES
                        : VALUE_BYTES + 2L * value.asText().length();
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            bytes += FIELD_BYTES + 2L * field.getKey().length();
        }
        for (JsonNode child : value) {
            bytes += heapBytes(child);
        }
        return bytes;
    }

    public boolean has(String field) {
        return fields.has(field);
    }

    public String text(String field) {
        return fields.get(field) instanceof TextNode text ? text.textValue() : "";
    }

    public boolean flag(String field) {
        return fields.path(field).booleanValue();
    }

    public long number(String field) {
        return fields.get(field) instanceof LongNode number ? number.longValue() : 0;
    }

    public List<String> texts(String field) {
        return fields.get(field) instanceof ArrayNode values
                ? values.valueStream()
                        .filter(JsonNode::isTextual)
                        .map(JsonNode::textValue)
                        .toList()
                : List.of();
    }

    public LinkJson object(String field) {
        return fields.get(field) instanceof ObjectNode object ? new LinkJson(object) : new LinkJson();
    }

    public LinkJson put(String field, String value) {
        return set(field, TextNode.valueOf(value));
    }

    public LinkJson put(String field, boolean value) {
        return set(field, BooleanNode.valueOf(value));
    }

    public LinkJson put(String field, long value) {
        return set(field, LongNode.valueOf(value));
    }

    public LinkJson put(String field, Collection<String> values) {
        values.forEach(fields.putArray(field)::add);
        return this;
    }

    public LinkJson put(String field, LinkJson value) {
        return set(field, value.fields);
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

    private LinkJson set(String field, JsonNode value) {
        fields.set(field, value);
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
