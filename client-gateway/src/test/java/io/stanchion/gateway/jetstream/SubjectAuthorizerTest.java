package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectAuthorizerTest {
    @ParameterizedTest
    @CsvSource({"$MQTT.msgs.>, false", "$MQTT.rmsgs.*.a, false", "$MQTT.msgs.secret.a, false", "$MQTT.msgs.open.>, true"
    })
    void shouldLetNoStreamCaptureTheMqttCopiesOfADeniedSubject(String pattern, boolean isPermitted) {
        SubjectRules reads = new SubjectRules(null, List.of(SubjectRules.Entry.parse("secret.>")));

        assertThat(SubjectAuthorizer.mayCapture(new Permissions(SubjectRules.ALL, reads, 0, 0), Subject.of(pattern)))
                .isEqualTo(isPermitted);
    }
}
