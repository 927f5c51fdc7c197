package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.admin.NamedAdminRequest.BadParameterException;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.PurgeRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NamedAdminRequestTest {
    private static AdminRequest read(NamedAdminRequest named, String json) throws BadParameterException {
        return named.with(RequestJson.parameters(json)).build();
    }

    @Test
    void shouldReadTheParametersOfARequest() throws Exception {
        assertThat(read(NamedAdminRequest.PURGE, "{\"channel\": \"orders\", \"up_to\": 12, \"all\": false}")
                        .getPurge())
                .isEqualTo(PurgeRequest.newBuilder()
                        .setChannel("orders")
                        .setUpTo(12)
                        .build());
        assertThat(read(
                                NamedAdminRequest.PUBLISH,
                                "{\"channel\": \"a\", \"texts\": [\"1\", \"2\"], \"payloads\": \"AAE=\"}")
                        .getPublish())
                .satisfies(publish -> {
                    assertThat(publish.getTextsList()).containsExactly("1", "2");
                    assertThat(publish.getPayloads(0).toByteArray()).containsExactly(0, 1);
                });
        assertThat(read(NamedAdminRequest.CHANNELS, "").hasChannels()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"upto": 1, "channel": "a"}        | purge has no parameter "upto"; did you mean "up_to"?
            {"channel": "a", "up_to": -1}      | up_to must be a number that is not negative
            {"channel": "a", "up_to": 1.5}     | up_to must be a number that is not negative
            {"channel": "a", "all": "yes"}     | all must be true or false
            {"channel": "a", "up_to": [1, 2]}  | up_to takes one value
            {"all": true}                      | purge needs the parameter channel
            """)
    void shouldSayWhatIsWrongWithAParameter(String json, String reason) {
        assertThatThrownBy(() -> read(NamedAdminRequest.PURGE, json))
                .isInstanceOf(BadParameterException.class)
                .hasMessage(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[]",
                "1",
                "{",
                "{\"channel\": {}}",
                "{\"channel\": null}",
                "{\"channel\": [",
                "{\"channel\": [[]]}",
                "{\"channel\": \"a\", \"channel\": \"b\"}",
                "{} {}",
                "channel=a"
            })
    void shouldRefuseWhatIsNoObjectWithParameters(String body) {
        assertThatThrownBy(() -> read(NamedAdminRequest.CHANNELS, body))
                .isInstanceOf(BadParameterException.class)
                .hasMessageStartingWith("the body must be a JSON object");
    }
}
