package io.stanchion.node.admin;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.stanchion.gateway.wire.Json;
import io.stanchion.node.admin.NamedAdminRequest.BadParameterException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the parameters of a {@link NamedAdminRequest} from a JSON object. */
public final class RequestJson {
    private RequestJson() {}

    /** An empty text has no parameters. */
    public static Map<String, List<String>> parameters(String text) throws BadParameterException {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        if (text.isBlank()) {
            return parameters;
        }
        try (JsonParser json = Json.FACTORY.createParser(text).enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw wrong();
            }
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                List<String> values = new ArrayList<>();
                if (json.nextToken() == JsonToken.START_ARRAY) {
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        values.add(value(json));
                    }
                } else {
                    values.add(value(json));
                }
                parameters.put(name, values);
            }
            if (json.nextToken() != null) {
                throw wrong();
            }
            return parameters;
        } catch (BadParameterException e) {
            throw e;
        } catch (IOException e) {
            throw wrong();
        }
    }

    private static String value(JsonParser json) throws IOException {
        if (!json.currentToken().isScalarValue() || json.currentToken() == JsonToken.VALUE_NULL) {
            throw wrong();
        }
        return json.getText();
    }

    private static BadParameterException wrong() {
        return new BadParameterException(
                "the body must be a JSON object with the parameters, such as {\"channel\": \"orders\"}");
    }
}
