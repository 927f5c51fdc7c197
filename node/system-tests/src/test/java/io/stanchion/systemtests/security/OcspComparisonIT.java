package io.stanchion.systemtests.security;

import static io.stanchion.testkit.OpensslAuthority.isServed;
import static io.stanchion.testkit.OpensslAuthority.stapledStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.embedded.Stanchion;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.testkit.AuditLines;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.OcspTestBase;
import io.stanchion.testkit.OpensslAuthority;
import io.stanchion.testkit.OpensslAuthority.Answer;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The same OCSP settings and responses at nats-server and here, and links between the two. */
@InSuite(Suite.REFERENCE)
class OcspComparisonIT extends OcspTestBase {
    @ParameterizedTest
    @CsvSource({
        "'', true, GOOD, good",
        "'', true, REVOKED, revoked",
        "'', true, UNREACHABLE, invalid",
        "ocsp: true, false, GOOD, none",
        "ocsp: false, true, GOOD, none",
        "ocsp {mode: must}, false, REVOKED, none",
        "ocsp {mode: must}, true, REVOKED, invalid",
        "ocsp {mode: never}, true, UNREACHABLE, none",
        "ocsp {mode: Always}, false, ONLY_GET, good",
        "ocsp {mode: always}, false, OPEN_ENDED, good",
        "ocsp {mode: always}, false, UNKNOWN, invalid",
        "ocsp {mode: always}, false, BAD_SIGNATURE, invalid",
        "ocsp {mode: often}, false, GOOD, invalid",
        "ocsp {url: \"http://127.0.0.1:1\"}, true, GOOD, invalid",
        "ocsp_cache {type: remote}, false, GOOD, invalid"
    })
    void shouldStapleTheSame(String setting, boolean mustStaple, Answer answer, String expected) throws Exception {
        authority.issue("server", answer, mustStaple ? OpensslAuthority.MUST_STAPLE : "keyUsage=digitalSignature");

        Comparison.of(
                        directory,
                        setting + "\n" + tls(""),
                        port -> stapledStatus(port, "1_3") + " " + stapledStatus(port, "1_2"))
                .assertBoth(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "allowed_clockskew: -1 | GOOD OPEN_ENDED ONLY_GET",
                "unknown_is_good: true | GOOD OPEN_ENDED ONLY_GET UNKNOWN",
                "allow_when_ca_unreachable: true | GOOD OPEN_ENDED ONLY_GET UNREACHABLE",
                "allowed_clockskew: 0, cache_ttl_when_next_update_unset: 0 | GOOD ONLY_GET",
                "warn_only: true | all"
            })
    void shouldAdmitTheSameClients(String options, String admitted) throws Exception {
        authority.issue("server", Answer.GOOD);
        List<Probe> probes = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (Answer answer : Answer.values()) {
            if (answer != Answer.SLOW && answer != Answer.OVERSIZED) {
                probes.add(client(answer));
                expected.add(
                        admitted.equals("all") || admitted.contains(answer.name()) ? Probe.ACCEPTED : Probe.REFUSED);
            }
        }

        Comparison.of(
                        directory,
                        tls("verify: true, ocsp_peer {verify: true, ca_timeout: '1m', " + options + "}"),
                        probes.toArray(Probe[]::new))
                .assertBoth(expected.toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "verify: true, ocsp_peer {verify: true, ca_timeout: 0.2} | refused",
                "verify: true, ocsp_peer {verify: true, ca_timeout: 0.2, allow_when_ca_unreachable: true} | accepted",
                "verify: true, ocsp_peer {ca_timeout: 0.2} | accepted",
                "verify: true, ocsp_peer {verify: true, timeout: 1} | invalid",
                "ocsp_peer: true | invalid"
            })
    void shouldTreatASlowResponderTheSame(String entries, String expected) throws Exception {
        authority.issue("server", Answer.GOOD);

        Comparison.of(directory, tls(entries), client(Answer.SLOW)).assertBoth(expected);
    }

    @ParameterizedTest
    @CsvSource({"route, GOOD", "route, REVOKED", "spoke, GOOD", "spoke, REVOKED", "hub, GOOD", "hub, REVOKED"})
    void shouldLinkOnlyToAServerWithAGoodStatus(String other, Answer answer) throws Exception {
        int port = LoopbackPorts.free(2);
        String route = "cluster {name: east, listen: '127.0.0.1:%d', %s, tls {FILES}}";
        String hub = "leafnodes {listen: '127.0.0.1:" + port + "', tls {FILES, verify: true, ocsp_peer: true}}";
        String spoke = "leafnodes {remotes: [{url: 'tls://127.0.0.1:" + port + "', tls {FILES, ocsp_peer: true}}]}";
        List<String> blocks = switch (other) {
            case "hub" -> List.of(spoke, hub);
            case "spoke" -> List.of(hub, spoke);
            default ->
                List.of(
                        route.formatted(port, "nats_routes: true"),
                        route.formatted(port + 1, "routes: ['nats://127.0.0.1:" + port + "']"));
        };
        String ours = blocks.get(0)
                .replace(
                        "FILES",
                        authority.tlsEntries(authority.issue("ours", Answer.GOOD, OpensslAuthority.MUST_STAPLE)));
        String theirs = blocks.get(1)
                .replace(
                        "FILES", authority.tlsEntries(authority.issue("theirs", answer, OpensslAuthority.MUST_STAPLE)));
        String text = "listen: '127.0.0.1:-1'\nhttp: '127.0.0.1:-1'\nocsp_cache: false\n" + storage() + ours;

        try (Stanchion node = Stanchion.builder().config(text).start();
                ReferenceServer reference = ReferenceServer.start(
                        ReferenceServer.Version.LATEST, "other", "ocsp_cache: false\n" + theirs)) {
            URL page = URI.create(node.monitorUrl().orElseThrow())
                    .resolve(other.equals("route") ? "/routez" : "/leafz")
                    .toURL();
            if (answer == Answer.GOOD) {
                await().until(() -> read(page).contains('"' + reference.name() + '"'));
            } else {
                await("a second attempt").until(() -> authority.requests("theirs") >= (other.equals("route") ? 4 : 2));
                assertThat(read(page)).doesNotContain('"' + reference.name() + '"');
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"always", "never"})
    void shouldExplainWhyAStaplingServerRefusesAGateway(String ownMode) throws Exception {
        int port = LoopbackPorts.free(2);
        String files = authority.tlsEntries(authority.issue("server", Answer.GOOD));
        String gateway =
                "ocsp {mode: %s}\ngateway {name: %s, listen: '127.0.0.1:%d', tls {%s}, gateways: [{name: west, url: 'nats://127.0.0.1:%d'}]}";
        String theirs = gateway.formatted("always", "west", port, files, port);
        String ours =
                "listen: '127.0.0.1:-1'\n" + storage() + gateway.formatted(ownMode, "east", port + 1, files, port);

        try (AuditLines log = new AuditLines(GatewayContext.class);
                ReferenceServer ignored = ReferenceServer.start(ReferenceServer.Version.LATEST, "other", theirs);
                Stanchion node = Stanchion.builder().config(ours).start()) {
            await().untilAsserted(() -> assertThat(log.lines()).anyMatch(line -> line.contains("without Must-Staple")));
            assertThat(node.isRunning()).isTrue();
        }
    }

    private static String read(URL page) throws IOException {
        try (InputStream in = page.openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Probe client(Answer answer) throws Exception {
        String name = authority.issue(answer.name(), answer);
        return port -> isServed(authority.context(name), port, "") ? Probe.ACCEPTED : Probe.REFUSED;
    }

    private String tls(String entries) {
        return "store_dir: '" + directory.resolve("data") + "'\ntls { " + authority.tlsEntries("server")
                + ", handshake_first: true\n" + entries + " }";
    }

    private String storage() {
        return "streaming {dir: '" + directory.resolve("data") + "'}\n";
    }
}
