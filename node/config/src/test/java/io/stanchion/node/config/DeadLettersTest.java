package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.config.StreamingConfig.DeadLetterRule;
import io.stanchion.node.config.settings.ConfigLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** From {@code dead_letters} to the rules of a leader, or to what its operator should correct. */
class DeadLettersTest {
    @TempDir
    private Path directory;

    private NodeConfig load(String rules) throws Exception {
        Path file = Files.writeString(
                directory.resolve("test.conf"), "streaming {\n dir: data\n dead_letters: " + rules + "\n}");
        ConfigLoader loader = new ConfigLoader(ProgramName.STANCHION, name -> null);
        return ((ConfigLoader.Run) loader.load("-c", file.toString())).config();
    }

    @Test
    void shouldHaveNoDeliveryLimitByDefault() throws Exception {
        assertThat(load("[]").streaming().deadLetters()).isEmpty();
    }

    @Test
    void shouldReadRulesInTheirOrder() throws Exception {
        NodeConfig config = load("""
                [
                  {channel: "orders.>", durable: "billing*", max_deliveries: 20, to: failed.billing}
                  {channel: clicks, queue: workers, max_deliveries: 3, discard: true}
                  {durable: audit, max_deliveries: 0}
                  {max_deliveries: 5}
                ]""");

        assertThat(config.streaming().deadLetters())
                .containsExactly(
                        new DeadLetterRule("orders.>", "billing*", "", 20, "failed.billing"),
                        new DeadLetterRule("clicks", "", "workers", 3, ""),
                        new DeadLetterRule(">", "audit", "", 0, ""),
                        new DeadLetterRule(">", "", "", 5, "dead.>"));
        String shown = config.report().settings().get("streaming.dead_letters").text();
        assertThat(load(shown).streaming().deadLetters())
                .isEqualTo(config.streaming().deadLetters());
    }

    @Test
    void shouldTakeASingleRuleWithoutAList() throws Exception {
        assertThat(load("{ max_deliveries: 5 }").streaming().deadLetters())
                .isEqualTo(List.of(new DeadLetterRule(">", "", "", 5, "dead.>")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "5 | 3:16: streaming.dead_letters: must be a list of rules like",
                "[{channel: a}] | 3:17: streaming.dead_letters: max_deliveries is missing",
                "[{max_deliveries: often}] | max_deliveries: must be a number from 0 up, not \"often\"",
                "[{max_deliverys: 5}] | unknown field \"max_deliverys\"; a rule can have channel, durable, queue,",
                "[{max_deliveries: 5, channel: \"a..b\"}] | channel: invalid channel name \"a..b\"",
                "[{max_deliveries: 5, to: \">\"}] | to: must be a channel, or end with .>",
                "[{max_deliveries: 5, to: \"dead.*\"}] | to: must be a channel, or end with .>",
                "[{max_deliveries: 5, to: a, discard: true}] | to and discard exclude each other",
                "[{max_deliveries: 5}, {channel: a, max_deliveries: 9}] | 3:38: streaming.dead_letters: this rule never applies,",
                "[{channel: dead.a, max_deliveries: 5}, {max_deliveries: 5}] | the rule for \"dead.a\" never applies",
            })
    void shouldSayWhatIsWrong(String rules, String problem) {
        assertThatThrownBy(() -> load(rules)).hasMessageContaining(problem);
    }
}
