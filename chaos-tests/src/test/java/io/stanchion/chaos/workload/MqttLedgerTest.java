package io.stanchion.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttLedgerTest {
    @ParameterizedTest
    @CsvSource({"1,1223,false", "1,13,true", "2,123,false", "2,122,true", "2,21,true"})
    void shouldFindGapsAndTheDuplicatesOfQos2(int qos, String numbers, boolean isViolation) {
        MqttLedger ledger = new MqttLedger(qos);
        numbers.chars().forEach(digit -> ledger.onReceived(digit - '0'));
        assertThat(ledger.violation().isPresent()).isEqualTo(isViolation);
    }
}
