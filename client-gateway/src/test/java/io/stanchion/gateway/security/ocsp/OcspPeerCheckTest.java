package io.stanchion.gateway.security.ocsp;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.OcspTestBase;
import io.stanchion.testkit.OpensslAuthority;
import io.stanchion.testkit.OpensslAuthority.Answer;
import io.stanchion.testkit.Suite;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts on peers, with responses of OpenSSL and a clock that can jump. */
@InSuite(Suite.SECURITY)
class OcspPeerCheckTest extends OcspTestBase {
    private volatile Duration ahead = Duration.ZERO;
    private OcspService service = newService();

    private OcspService newService() {
        return new OcspService(() -> Instant.now().plus(ahead), new LimitCounters());
    }

    private CompletableFuture<Optional<String>> begin(String name, String option) throws Exception {
        var rules = new OcspPeerSettings(
                true,
                option.equals("hurry") ? Duration.ofMillis(100) : TIMEOUT,
                Duration.ofSeconds(30),
                Duration.ofHours(1),
                option.equals("warn"),
                option.equals("unknown"),
                option.equals("unreachable"));
        var paths = new CertificatePaths(authority.chain(OpensslAuthority.ROOT));
        return new OcspPeerCheck(service, OcspPeerKind.CLIENT, rules, paths, OcspSettings.Stapling.DEFAULTS)
                .check(authority.chain(name));
    }

    private String verdict(String name, String option) throws Exception {
        return begin(name, option).get().orElse("accepted");
    }

    @ParameterizedTest
    @CsvSource({
        "GOOD, '', accepted",
        "ONLY_GET, '', accepted",
        "REVOKED, unknown, is revoked",
        "REVOKED, warn, accepted",
        "UNKNOWN, '', is unknown",
        "UNKNOWN, unknown, accepted",
        "UNREACHABLE, '', no response",
        "UNREACHABLE, unreachable, accepted",
        "SLOW, hurry, within 100 ms",
        "OVERSIZED, '', longer than",
        "GARBAGE, unreachable, malformed",
        "BAD_SIGNATURE, unreachable, signed neither",
        "OTHER_CERTIFICATE, unknown, another certificate"
    })
    void shouldJudgeEachAnswer(Answer answer, String option, String expected) throws Exception {
        assertThat(verdict(authority.issue("app", answer), option)).contains(expected);
    }

    @Test
    void shouldTrustOnlyASignerThatTheIssuerHasAuthorized() throws Exception {
        authority.signWith(authority.issue("app", Answer.GOOD), "app");
        assertThat(verdict("app", "")).contains("signed neither");
        authority.signWith("app", authority.issueBelow("app", "forged", Answer.GOOD, OpensslAuthority.SIGNER));
        assertThat(verdict("app", "")).contains("signed neither");
        authority.signWith("app", authority.issue("signer", Answer.GOOD, OpensslAuthority.SIGNER));
        assertThat(verdict("app", "")).isEqualTo("accepted");
    }

    @Test
    void shouldNotAskTheResponderOfARevokedAuthority() throws Exception {
        authority.issueBelow(authority.issue("team", Answer.REVOKED, OpensslAuthority.AUTHORITY), "app", Answer.GOOD);

        assertThat(verdict("app", "")).contains("CN=team", "is revoked");
        assertThat(authority.requests("app")).isZero();
    }

    @Test
    void shouldExemptOnlyCertificatesWithoutAnHttpResponder() throws Exception {
        authority.issue("ldap", Answer.REVOKED, "authorityInfoAccess=OCSP;URI:ldap://127.0.0.1");
        authority.issue("odd", Answer.REVOKED, "authorityInfoAccess=OCSP;URI:http://a_b/");

        assertThat(verdict("ldap", "")).isEqualTo("accepted");
        assertThat(verdict(OpensslAuthority.ROOT, "")).isEqualTo("accepted");
        assertThat(verdict("odd", "")).contains("malformed");
    }

    @ParameterizedTest
    @CsvSource({"GOOD, 10", "OPEN_ENDED, 60"})
    void shouldCacheAResponseUntilItExpires(Answer answer, int minutes) throws Exception {
        assertThat(verdict(authority.issue("app", answer), "")).isEqualTo("accepted");
        ahead = Duration.ofMinutes(minutes - 1);
        assertThat(verdict("app", "")).isEqualTo("accepted");
        assertThat(service.statistics().cache()).isEqualTo(new OcspStatistics.Cache(1, 1, 1, 0, 0));

        ahead = Duration.ofMinutes(minutes + 1);
        assertThat(verdict("app", "unreachable")).contains("has expired");
    }

    @ParameterizedTest
    @CsvSource({"true, no response", "false, accepted"})
    void shouldRememberARevocationAcrossARestart(boolean isPreserved, String later) throws Exception {
        var settings = new OcspSettings(
                OcspSettings.Stapling.DEFAULTS, new OcspSettings.Cache(true, null, isPreserved, TIMEOUT), directory);
        service.configure(settings);
        assertThat(verdict(authority.issue("app", Answer.REVOKED), "")).contains("is revoked");
        service.close();
        service = newService();
        service.configure(settings);
        authority.answer("app", Answer.UNREACHABLE);

        assertThat(verdict("app", "unreachable")).contains("is revoked");
        ahead = Duration.ofDays(1);
        assertThat(verdict("app", "unreachable")).contains("no response");
        assertThat(verdict("app", "unreachable")).contains(later);
    }

    @Test
    void shouldShareOneRequestBetweenConnections() throws Exception {
        authority.issue("app", Answer.SLOW);
        var first = begin("app", "");
        var second = begin("app", "");
        first.cancel(false);
        authority.release();

        assertThat(second.get()).isEmpty();
        assertThat(authority.requests("app")).isOne();
    }

    @Test
    void shouldLeaveRoomBesideSeveralAuthoritiesThatMakeManyIssuers() throws Exception {
        var root = authority.chain(OpensslAuthority.ROOT).get(0);
        var requests = new OcspPeerRequests(
                new OcspHttpClient(task -> {}, Instant::now), new OcspPeerCache(), new LimitCounters());
        for (String name : List.of("a", "b", "c", "d")) {
            var team = authority.chain(authority.issue(name, Answer.GOOD)).get(0);
            for (int made = 0; made < 3; made++) {
                var issuer = authority
                        .chain(authority.issue(name + made, Answer.GOOD))
                        .get(0);
                for (int i = 0; i < 128; i++) {
                    var unused = fetch(requests, issuer, i, team, root);
                }
                assertThat(fetch(requests, issuer, 128, team, root)).isCompletedExceptionally();
            }
        }

        var honest = authority.chain(authority.issue("honest", Answer.GOOD)).get(0);
        for (int i = 0; i < 16; i++) {
            assertThat(fetch(requests, honest, i, root)).isNotDone();
        }
        assertThat(fetch(requests, root, 0)).isNotDone();
    }

    @Test
    void shouldLimitTheRequestsOfOneIssuerAndLeaveRoomForOthers() throws Exception {
        var root = authority.chain(OpensslAuthority.ROOT).get(0);
        var team = authority.chain(authority.issue("team", Answer.GOOD)).get(0);
        var stalled = new OcspHttpClient(task -> {}, Instant::now);
        var limits = new LimitCounters();
        var requests = new OcspPeerRequests(stalled, new OcspPeerCache(), limits);
        for (int i = 0; i < 128; i++) {
            assertThat(fetch(requests, team, i)).isNotDone();
        }

        assertThat(fetch(requests, team, 128)).isCompletedExceptionally();
        assertThat(fetch(requests, root, 128)).isNotDone();
        assertThat(limits.count(Limit.OCSP_REQUESTS)).isOne();
    }

    private CompletableFuture<OcspStatus> fetch(
            OcspPeerRequests requests, X509Certificate issuer, int number, X509Certificate... above) {
        List<String> responders = List.of(authority.url("app" + number));
        var query = new OcspHttpClient.Query(new OcspCertificate(issuer, issuer), responders, TIMEOUT, status -> true);
        return requests.fetch(
                query,
                OcspPeerSettings.ON,
                Stream.concat(Stream.of(issuer), Stream.of(above)).toList());
    }

    @Test
    void shouldNotEvictARevocationForOtherStatuses() {
        OcspPeerCache cache = new OcspPeerCache();
        OcspStatus good = new OcspStatus(OcspStatus.Value.GOOD, Instant.EPOCH, null);
        cache.put("stolen", new OcspStatus(OcspStatus.Value.REVOKED, Instant.now(), null));
        cache.put("stolen", good);
        for (int i = 0; i <= OcspPeerCache.ENTRIES_MAX; i++) {
            cache.put("app" + i, good);
        }

        assertThat(cache.statistics()).isEqualTo(new OcspStatistics.Cache(0, 0, OcspPeerCache.ENTRIES_MAX, 1, 0));
    }
}
