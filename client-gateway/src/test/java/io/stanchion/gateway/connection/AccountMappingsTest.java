package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.WeightedMapping.Destination;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.security.Authenticator;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccountMappingsTest {
    private final Accounts accounts = new Accounts();

    @AutoClose
    private final EmbeddedClient client = new EmbeddedClient(accounts, Authenticator.OPEN);

    @BeforeEach
    void connect() {
        client.write("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true}\r\nSUB > 1\r\n");
    }

    private static WeightedMapping mapping(String source, Destination... destinations) {
        return WeightedMapping.of(Account.GLOBAL, source, List.of(destinations));
    }

    private static WeightedMapping mapping(String source, String destination) {
        return mapping(source, new Destination(destination, 100, ""));
    }

    private void configure(WeightedMapping... mappings) {
        accounts.change(Account.GLOBAL, AccountLimitsAndImports.NONE.withMappings(List.of(mappings)));
    }

    private String publish(String subjects) {
        client.write("PUB " + subjects + " 0\r\n\r\n");
        return client.read();
    }

    private List<String> draw(String subject) {
        return Stream.generate(() -> Objects.toString(accounts.global().router().map(Subject.of(subject)), "lost"))
                .limit(10_000)
                .toList();
    }

    @Test
    void shouldMapOnceByTheMostSpecificSource() {
        configure(mapping("a.>", "rest.>"), mapping("a.*", "b.$1"), mapping("a.x", "exact"), mapping("b.*", "a.$1"));

        assertThat(publish("a.x")).startsWith("MSG exact ");
        assertThat(publish("a.y b.reply")).isEqualTo("MSG b.y 1 b.reply 0\r\n\r\n");
        assertThat(publish("a.y.z")).startsWith("MSG rest.y.z ");
        assertThat(publish("a.")).doesNotContain("MSG");
        configure();
        assertThat(publish("a.x")).startsWith("MSG a.x ");
    }

    /** The bounds are ten standard deviations from the mean. */
    @Test
    void shouldShareByWeightAndLoseOnlyIfAsked() {
        configure(
                mapping("a", new Destination("b", 20, ""), new Destination("c", 50, "")),
                mapping("l.>", new Destination("l.>", 80, "")));

        assertThat(draw("a").stream().distinct()).containsOnly("a", "b", "c");
        assertThat(Collections.frequency(draw("a"), "b")).isBetween(1600, 2400);
        assertThat(Collections.frequency(draw("a"), "c")).isBetween(4500, 5500);
        assertThat(Collections.frequency(draw("l.x"), "lost")).isBetween(1600, 2400);
    }

    @Test
    void shouldPreferTheDestinationsOfItsCluster() {
        accounts.setClusterName("east");
        Destination other = new Destination("other", 100, "");
        configure(
                mapping("a", other, new Destination("e", 100, "east")),
                mapping("b", other, new Destination("w", 100, "west")),
                mapping("c", new Destination("c", 0, "west")));

        assertThat(publish("a") + publish("b") + publish("c")).containsSubsequence("MSG e ", "MSG other ", "MSG c ");
    }

    @Test
    void shouldDropWhatBecomesReservedOrTooLong() {
        configure(mapping("to.>", ">"), mapping("twice.*", "$1.$1"));

        assertThat(publish("to._GR_.x inbox")).contains("503");
        assertThat(publish("to.$NRG.x")).contains("Permissions Violation");
        assertThat(publish("twice." + "x".repeat(3000) + " inbox")).contains("503");
    }

    @Test
    void shouldRefuseAReplySubjectOfJetStream() {
        assertThat(publish("ask $JS.API.STREAM.PURGE.S"))
                .contains("Publish with Reply")
                .doesNotContain("MSG");
    }

    @Test
    void shouldNotMapADeniedSubjectToAPermittedOne() {
        configure(mapping("closed", "open"));
        ClientAuthorizer authorizer = new ClientAuthorizer(accounts.global(), () -> 0);
        SubjectRules rules = new SubjectRules(null, List.of(SubjectRules.Entry.parse("closed")));
        authorizer.change(accounts.global(), "ann", new Permissions(rules, SubjectRules.ALL, 0, 0));

        assertThat(authorizer.map(Subject.of("closed"))).hasToString("closed");
    }

    @Test
    void shouldTraceBothSubjects() {
        configure(mapping("a", "b"));
        client.write("HPUB a 32 32\r\nNATS/1.0\r\nNats-Trace-Dest: t\r\n\r\n\r\n");

        assertThat(client.read().replace('"', '\''))
                .contains("HMSG b ")
                .containsSubsequence("'subj':'a'", "'type':'sm'", "'to':'b'", "'type':'eg'");
    }

    @Test
    void shouldEndARequestThatAMappingSendsBackIntoItsImport() {
        Import own =
                new Import(Import.Kind.SERVICE, Account.GLOBAL, SubjectMapping.of("b", "a"), Import.Responses.DEFAULT);
        accounts.change(
                Account.GLOBAL,
                new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(own))
                        .withMappings(List.of(mapping("b", "a"))));

        assertThat(publish("a").lines().filter(line -> line.contains("MSG a "))).hasSize(2);
    }
}
