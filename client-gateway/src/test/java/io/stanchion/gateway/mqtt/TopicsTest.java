package io.stanchion.gateway.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicsTest {
    @ParameterizedTest
    @CsvSource({"a/b,a.b", "/a/b,/.a.b", "a/b/,a.b./", "a//b,a./.b", "//a,/./.a", "a.b,a//b", "/,/./", "./.,//.//"})
    void shouldTranslateInBothDirections(String topic, String subject) {
        assertThat(Topics.toSubject(topic)).isEqualTo(Subject.of(subject));
        assertThat(Topics.toTopic(Subject.of(subject))).isEqualTo(topic.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a+", "a/#/b", "a#", "a b", "a\r\n", "$MQTT/#"})
    void shouldRefuseAnInvalidFilter(String filter) {
        assertThat(Topics.toPattern(filter)).isNull();
    }

    @Test
    void shouldSendNoTopicThatEndsTheConnectionOfASubscriber() {
        assertThat(Topics.toTopic(Subject.of("a.+"))).isNull();
        assertThat(Topics.toTopic(Subject.ofBytes(new byte[] {'a', -1}))).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "a/#,a,true",
        "a/#,a/b/c,true",
        "a/+,a,false",
        "a/+/#,a,false",
        "a/$/#,a,false",
        "a,a/$,false",
        "+/+,/,true"
    })
    void shouldSelectStoredMessagesWithOnePattern(String filter, String topic, boolean matches) {
        ByteString record =
                new ApplicationMessage(requireNonNull(Topics.toSubject(topic)), ByteString.EMPTY, 1, false).toRecord();
        assertThat(SubjectFilter.of(ApplicationMessage.storedPattern(requireNonNull(Topics.toPattern(filter))))
                        .matches(StreamRecordCursor.parse(record).subject()))
                .isEqualTo(matches);
    }
}
