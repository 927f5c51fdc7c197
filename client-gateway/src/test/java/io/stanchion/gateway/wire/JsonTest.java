package io.stanchion.gateway.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class JsonTest {
    private static ObjectNode read(String text) throws IOException {
        try (JsonParser parser = Json.FACTORY.createParser(text.getBytes(UTF_8))) {
            parser.nextToken();
            return Json.readObject(parser);
        }
    }

    @Test
    void shouldWriteEachKindOfValueAsItWasRead() throws IOException {
        String text = "{\"z\":[1,18446744073709551615,1.50e999,null,true,\"\\n\"],\"a\":{\"b\":[],\"c\":{}}}";

        assertThat(Json.encode(read(text))).isEqualTo(text);
    }

    @Test
    void shouldKeepTheLastValueOfAFieldThatIsNotNull() throws IOException {
        assertThat(Json.encode(read("{\"a\":1,\"a\":2,\"a\":null,\"b\":null}"))).isEqualTo("{\"a\":2}");
    }

    @Test
    void shouldRefuseDeepNesting() {
        assertThatThrownBy(() -> read("{\"a\":".repeat(33))).isInstanceOf(StreamConstraintsException.class);
    }

    @Test
    void shouldNotRetainFieldNames() throws IOException {
        String text = "{\"chosen by a client\":1}";

        assertThat(read(text).fieldNames().next())
                .isNotSameAs(read(text).fieldNames().next());
    }
}
