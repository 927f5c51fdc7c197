package io.stanchion.node.system;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.stanchion.gateway.wire.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The body of a request: a JSON object. Unknown options are ignored, because newer tools have more of them. */
record RequestOptions(Map<String, List<String>> values) {
    /** @param body may be empty */
    static RequestOptions parse(byte[] body) throws FailedRequestException {
        Map<String, List<String>> values = new LinkedHashMap<>();
        try (JsonParser json = Json.FACTORY.createParser(body)) {
            JsonToken first = json.nextToken();
            if (first != null && first != JsonToken.START_OBJECT) {
                throw wrong("is no JSON object");
            }
            while (first != null && json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                json.nextToken();
                values.put(name, read(json));
            }
            return new RequestOptions(values);
        } catch (JsonProcessingException e) {
            throw wrong("is invalid JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw wrong("is invalid JSON");
        }
    }

    private static FailedRequestException wrong(String what) {
        return new FailedRequestException(FailedRequestException.BAD_REQUEST, "the body of the request " + what);
    }

    private static List<String> read(JsonParser json) throws IOException {
        List<String> texts = new ArrayList<>();
        if (json.currentToken() == JsonToken.START_ARRAY) {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                texts.addAll(read(json));
            }
        } else if (json.currentToken() == JsonToken.START_OBJECT) {
            json.skipChildren();
        } else if (json.currentToken() != JsonToken.VALUE_NULL) {
            texts.add(json.getText());
        }
        return texts;
    }

    List<String> texts(String name) {
        return values.getOrDefault(name, List.of());
    }

    /** Empty if the option is missing. */
    String text(String name) {
        List<String> found = texts(name);
        return found.isEmpty() ? "" : found.get(0);
    }

    boolean flag(String name) {
        return text(name).equals("true");
    }

    /** 0 if the option is missing. */
    long number(String name) throws FailedRequestException {
        String text = text(name);
        try {
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new FailedRequestException(FailedRequestException.BAD_REQUEST, name + " is no whole number");
        }
    }
}
