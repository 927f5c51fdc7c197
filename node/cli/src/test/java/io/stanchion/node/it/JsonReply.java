package io.stanchion.node.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;

/** A JSON message of the server, with assertions. Expected JSON is written with single quotes. */
record JsonReply(JsonNode json) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static JsonReply parse(String text) {
        try {
            return new JsonReply(JSON.readTree(text));
        } catch (JsonProcessingException e) {
            throw new AssertionError("not JSON: " + text, e);
        }
    }

    /** Turns the single quotes of a test's JSON into double quotes. */
    static String quoted(String json) {
        return json.replace('\'', '"');
    }

    JsonReply succeeds() {
        return lacks("/error");
    }

    /** Asserts that this is no error and has these fields. Objects may have further fields; arrays must be equal. */
    JsonReply has(String fields) {
        succeeds();
        assertContains("", parse(quoted("{" + fields + "}")).json);
        return this;
    }

    private void assertContains(String pointer, JsonNode expected) {
        if (expected.isObject()) {
            expected.properties().forEach(field -> assertContains(pointer + "/" + field.getKey(), field.getValue()));
        } else {
            assertThat(json.at(pointer).toString())
                    .as("%s of %s", pointer, json)
                    .isEqualTo(expected.toString());
        }
    }

    JsonReply lacks(String pointer) {
        assertThat(json.at(pointer).isMissingNode())
                .as("%s is absent from %s", pointer, json)
                .isTrue();
        return this;
    }

    JsonReply fails(int status, int errorCode) {
        assertContains(
                "/error", JSON.createObjectNode().put("err_code", errorCode).put("code", status));
        return this;
    }

    JsonReply fails(int status, int errorCode, String description) {
        fails(status, errorCode);
        assertThat(text("/error/description")).isEqualTo(description);
        return this;
    }

    String text(String pointer) {
        return at(pointer).asText();
    }

    long number(String pointer) {
        return at(pointer).asLong();
    }

    private JsonNode at(String pointer) {
        assertThat(json.at(pointer).isValueNode())
                .as("%s is in %s", pointer, json)
                .isTrue();
        return json.at(pointer);
    }

    /** The elements of an array, or what the second pointer selects in each of them. */
    List<String> texts(String array, String inElement) {
        succeeds();
        return json.at(array)
                .valueStream()
                .map(element -> element.at(inElement).asText())
                .toList();
    }
}
