package io.stanchion.gateway.link.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutePermissionsTest {
    private static RoutePermissions of(String allowed, String denied) {
        SubjectRules rules =
                new SubjectRules(List.of(SubjectRules.Entry.parse(allowed)), List.of(SubjectRules.Entry.parse(denied)));
        return new RoutePermissions(rules, rules, rules);
    }

    @ParameterizedTest
    @CsvSource({">, a.open, true", ">, a.secret, false", "a.>, a.open, true", "a.>, a.secret, false", "a.>, b, false"})
    void shouldCheckAnMqttCopyByTheSubjectBehindItsPrefix(String allowed, String topic, boolean passes) {
        RoutePermissions route = of(allowed, "a.secret");
        for (String prefix : List.of("$MQTT.msgs.", "$MQTT.rmsgs.")) {
            assertThat(route.sends(Subject.of(prefix + topic))).isEqualTo(passes);
            assertThat(route.receives(Subject.of(prefix + topic))).isEqualTo(passes);
        }
    }

    @Test
    void shouldExchangeInterestInMqttCopiesUnlessItIsDenied() {
        Subject copies = Subject.of("$MQTT.msgs.>");
        assertThat(of("a", "b").announces(copies, null)).isTrue();
        assertThat(of("a", "b").acceptsInterest(copies, null)).isTrue();
        assertThat(of("a", "$MQTT.>").announces(copies, null)).isFalse();
        assertThat(of("a", "$MQTT.>").acceptsInterest(copies, null)).isFalse();
    }
}
