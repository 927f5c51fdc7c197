package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.delivery.DeadLetterRules.Rule;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadLetterRulesTest {
    private static final DeadLetterRules RULES = new DeadLetterRules(List.of(
            new Rule("orders.>", "bill*-x", "", 20, "failed"),
            new Rule("orders.>", "", "work*", 3, ""),
            new Rule("orders.>", "", "", 5, "dead.>")));

    @Test
    void shouldTakeTheFirstRuleThatFitsTheConsumer() {
        assertThat(RULES.deliveriesMax("orders.eu", "billing-x", "")).isEqualTo(20);
        assertThat(RULES.deliveriesMax("orders.eu", "billing", "workers")).isEqualTo(3);
        assertThat(RULES.deliveriesMax("orders.eu", "billing", "")).isEqualTo(5);
        assertThat(RULES.deliveriesMax("orders.eu", "", "")).isEqualTo(5);
        assertThat(RULES.deliveriesMax("orders", "", "")).isZero();
    }

    @Test
    void shouldNameTheChannelOfTheDeadLetters() {
        assertThat(RULES.targetOf("orders.eu", "bill-x", "")).isEqualTo("failed");
        assertThat(RULES.targetOf("orders.eu", "", "workers")).isEmpty();
        assertThat(RULES.targetOf("orders.eu", "", "")).isEqualTo("dead.orders.eu");
        assertThat(RULES.targetOf("mail", "", "")).isEmpty();
    }

    @Test
    void shouldNameTheChannelsWhoseDeadLettersAChannelMayHold() {
        assertThat(RULES.originsOf("dead.orders.eu")).containsOnly("orders.eu");
        assertThat(RULES.originsOf("failed")).containsOnly("orders.>");
        assertThat(RULES.originsOf("orders.eu")).isEmpty();
        assertThat(DeadLetterRules.NONE.originsOf("dead.secret")).containsOnly("secret");
    }

    @Test
    void shouldKeepDeadLettersInTheAccountOfTheMessage() {
        assertThat(RULES.deliveriesMax("BILLING/orders.eu", "", "")).isEqualTo(5);
        assertThat(RULES.targetOf("BILLING/orders.eu", "bill-x", "")).isEqualTo("BILLING/failed");
        assertThat(RULES.targetOf("BILLING/orders.eu", "", "")).isEqualTo("BILLING/dead.orders.eu");
        assertThat(RULES.deliveriesMax("BILLING/dead.orders.eu", "", "")).isZero();
    }

    @Test
    void shouldNeverLimitTheConsumersOfDeadLetters() {
        DeadLetterRules all =
                new DeadLetterRules(List.of(new Rule("a", "", "", 1, "graveyard"), new Rule(">", "", "", 5, "dead.>")));

        assertThat(all.deliveriesMax("orders", "", "")).isEqualTo(5);
        assertThat(all.deliveriesMax("dead.orders", "", "")).isZero();
        assertThat(all.deliveriesMax("graveyard", "", "")).isZero();
    }
}
