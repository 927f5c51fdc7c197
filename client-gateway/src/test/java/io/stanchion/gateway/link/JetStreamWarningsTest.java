package io.stanchion.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.testkit.AuditLines;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JetStreamWarningsTest {
    @ParameterizedTest
    @CsvSource({
        "'', '', a, true, is not extended",
        "hub, hub, a, false, is not extended",
        ", '', $JS.API.>, true, takes no part",
        "hub, '', $JS.hub.API.>, false, does not span",
        "'', '', a, false,",
        "hub, edge, $JS.edge.API.>, true,",
        ", '', $JS.API.>, false,"
    })
    void shouldWarnOnlyIfTheOtherServerMayExpectOneJetStream(
            String ownDomain, String otherDomain, String interest, boolean isSystem, String warning) throws Exception {
        GatewayConfig config = GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(1)
                .jetStream(ownDomain)
                .build();
        try (NatsServer server = NatsServer.start(config, new Accounts(), () -> false, () -> true);
                AuditLines log = new AuditLines(JetStreamWarnings.class)) {
            var context = new LinkContext(server, new NodeMetadata(), () -> new ClusterName("c", false), () -> "c");
            Account account =
                    isSystem ? server.accounts().system() : server.accounts().global();

            context.jetStreamWarnings().onLeafLink(null, account, otherDomain);
            context.jetStreamWarnings()
                    .onInterest(null, account, new InterestLine(null, null, Subject.of(interest), null, 1));

            assertThat(log.lines())
                    .filteredOn(line -> line.startsWith("null"))
                    .hasSize(warning == null ? 0 : 1)
                    .allMatch(line -> line.contains(warning));
        }
    }
}
