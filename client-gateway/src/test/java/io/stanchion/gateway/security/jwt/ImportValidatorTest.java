package io.stanchion.gateway.security.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.LatencySampling;
import io.stanchion.gateway.security.JwtException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the JWTs of two accounts let the clients of one see of the other. */
class ImportValidatorTest {
    private static final Instant NOW = Instant.parse("2026-12-20T12:00:00Z");

    private final Issuer operator = Issuer.operator();
    private final Issuer news = Issuer.account();
    private final Issuer shop = Issuer.account();
    private final AccountJwtCache book = new AccountJwtCache();
    private JwtAuthenticator jwtAuthenticator;

    @BeforeEach
    void trust() throws JwtException {
        TrustedOperators trustedOperators =
                TrustedOperators.of(List.of(OperatorJwt.decode(operator.asOperator(""))), "", Set.of());
        jwtAuthenticator = new JwtAuthenticator(trustedOperators, book, () -> NOW);
    }

    private void newsExports(String exports) throws JwtException {
        book.put(AccountJwt.decode(operator.issueAccount(news, "'exports':[" + exports + "]")));
    }

    private JwtAuthenticator.Imports shopImports(String imports) throws JwtException {
        String all = "'imports':[" + imports.replace("NEWS", news.id()) + "]";
        book.put(AccountJwt.decode(operator.issueAccount(shop, all)));
        return jwtAuthenticator.importsOf(shop.id());
    }

    private static void assertMapped(JwtAuthenticator.Imports found, Kind kind, String there, String here) {
        assertThat(found.refusals()).isEmpty();
        assertThat(found.allowed()).singleElement().satisfies(one -> {
            assertThat(one.kind()).isEqualTo(kind);
            assertThat(one.mapping().source()).hasToString(there);
            assertThat(one.mapping().targetText()).isEqualTo(here);
        });
    }

    private static void assertRefused(JwtAuthenticator.Imports found, String reason) {
        assertThat(found.allowed()).isEmpty();
        assertThat(found.refusals()).singleElement().asString().contains(reason);
    }

    @Test
    void shouldImportWhatIsExportedUnderTheNameOfTheImporter() throws Exception {
        newsExports("{'subject':'news.>','type':'stream'},{'subject':'ask.*.*','type':'service'}");

        String stream = "'type':'stream','account':'NEWS','subject':'news.sport.*'";
        assertMapped(shopImports("{" + stream + "}"), Kind.STREAM, "news.sport.*", "news.sport.*");
        assertMapped(
                shopImports("{" + stream + ",'local_subject':'sport.$1'}"), Kind.STREAM, "news.sport.*", "sport.*");
        assertMapped(shopImports("{" + stream + ",'to':'from'}"), Kind.STREAM, "news.sport.*", "from.news.sport.*");

        String service = "'type':'service','account':'NEWS'";
        assertMapped(
                shopImports("{" + service + ",'subject':'ask.*.*','local_subject':'q.$2.$1'}"),
                Kind.SERVICE,
                "ask.*.*",
                "q.$2.$1");
        assertMapped(shopImports("{" + service + ",'subject':'q.*','to':'ask.a.*'}"), Kind.SERVICE, "ask.a.*", "q.*");
    }

    @Test
    void shouldImportALiteralServiceUnderAPattern() throws Exception {
        newsExports("{'subject':'ask','type':'service'}");
        String service = "{'type':'service','account':'NEWS',";

        assertMapped(shopImports(service + "'subject':'ask','local_subject':'q.*'}"), Kind.SERVICE, "ask", "q.*");
        assertMapped(shopImports(service + "'subject':'q.>','to':'ask'}"), Kind.SERVICE, "ask", "q.>");
    }

    @Test
    void shouldReadTheValidMappings() throws Exception {
        book.put(AccountJwt.decode(operator.issueAccount(
                shop, "'mappings':{'a':[{'subject':'b','cluster':'east'}],'c':[{'subject':'$1'}]}")));
        JwtAuthenticator.Imports found = jwtAuthenticator.importsOf(shop.id());

        assertThat(found.hasRules()).isTrue();
        assertThat(found.mappings().valid())
                .containsExactly(
                        WeightedMapping.of("", "a", List.of(new WeightedMapping.Destination("b", 100, "east"))));
        assertThat(found.mappings().refusals()).singleElement().asString().startsWith("\"c\": the destination");
    }

    @Test
    void shouldLimitTheSizeOfMappings() throws Exception {
        book.put(AccountJwt.decode(
                operator.issueAccount(shop, "'mappings':{'a':[{'subject':'" + "b".repeat(70_000) + "'}]}")));

        assertThat(jwtAuthenticator.importsOf(shop.id()).mappings().refusals())
                .singleElement()
                .asString()
                .contains("use wildcards");
    }

    @Test
    void shouldTakeTheRulesForAnswersFromTheExport() throws Exception {
        newsExports("{'subject':'ask','type':'service','response_type':'Stream','response_threshold':5000000}");

        JwtAuthenticator.Imports found =
                shopImports("{'type':'service','account':'NEWS','subject':'ask','share':true}");

        assertThat(found.allowed())
                .singleElement()
                .satisfies(one -> assertThat(one.responses()).isEqualTo(new Import.Responses(false, 5, true)));
    }

    @Test
    void shouldTakeTheLatencySamplingFromTheExport() throws Exception {
        assertThat(latencyFor("25")).isEqualTo(new LatencySampling(Subject.of("times"), 25));
        assertThat(latencyFor("'headers'"))
                .isEqualTo(new LatencySampling(Subject.of("times"), LatencySampling.HEADERS_ONLY));
        assertThat(latencyFor("101")).isNull();
    }

    private LatencySampling latencyFor(String sampling) throws JwtException {
        newsExports(
                "{'subject':'ask','type':'service','service_latency':{'results':'times','sampling':" + sampling + "}}");
        return shopImports("{'type':'service','account':'NEWS','subject':'ask'}")
                .allowed()
                .get(0)
                .responses()
                .latency();
    }

    @Test
    void shouldRefuseWhatIsNotExported() throws Exception {
        String news = "{'type':'stream','account':'NEWS','subject':'news'}";
        assertRefused(shopImports(news), "there is no JWT of this account");
        newsExports("{'subject':'news','type':'service'},{'subject':'other','type':'stream'}");
        assertRefused(shopImports(news), "does not export this subject");
        newsExports("{'subject':'*.news','type':'stream','account_token_position':1}");
        assertRefused(
                shopImports("{'type':'stream','account':'NEWS','subject':'" + operator.id() + ".news'}"),
                "does not export this subject");
        String own = "{'type':'stream','account':'NEWS','subject':'" + shop.id() + ".news'}";
        assertThat(shopImports(own).allowed()).hasSize(1);
        assertRefused(
                shopImports("{'type':'stream','account':'NEWS','subject':'*.news','local_subject':'news'}"),
                "different wildcards in the two accounts");
    }

    private JwtAuthenticator.Imports withActivation(String token) throws JwtException {
        return shopImports("{'type':'stream','account':'NEWS','subject':'news.eu','token':'" + token + "'}");
    }

    private static String activation(Issuer issuer, Issuer importer, String subject, String more) {
        return issuer.issue(
                importer.id(),
                "'iat':100" + more,
                "'type':'activation','version':2,'kind':'stream','subject':'" + subject + "'");
    }

    @Test
    void shouldImportAPrivateExportWithAnActivationOnly() throws Exception {
        newsExports("{'subject':'news.*','type':'stream','token_req':true}");

        assertRefused(withActivation(""), "has no activation");
        assertRefused(withActivation("a.b.c"), "news.eu from the account " + news.id());
        assertRefused(withActivation(activation(shop, shop, "news.*", "")), "not signed by this account");
        assertRefused(withActivation(activation(news, news, "news.*", "")), "for another importer");
        assertRefused(withActivation(activation(news, shop, "news.us", "")), "for another subject");
        assertRefused(withActivation(activation(news, shop, "news.*", ",'exp':200")), "has expired");

        assertThat(withActivation(activation(news, shop, "news.*", "")).until()).isEqualTo(Instant.MAX);
        long end = NOW.getEpochSecond() + 10;
        JwtAuthenticator.Imports found = withActivation(activation(news, shop, "news.*", ",'exp':" + end));
        assertThat(found.allowed()).hasSize(1);
        assertThat(found.until()).isEqualTo(Instant.ofEpochSecond(end));
    }

    @Test
    void shouldTakeActivationsOfSigningKeysAndNoRevokedOnes() throws Exception {
        Issuer signing = Issuer.account();
        String export =
                "'exports':[{'subject':'news.*','type':'stream','token_req':true,'revocations':{'" + shop.id() + "':";
        String keys = "}}],'signing_keys':['" + signing.id() + "']";
        String token = signing.issue(
                shop.id(),
                "'iat':100",
                "'type':'activation','version':2,'kind':'stream','subject':'news.*','issuer_account':'" + news.id()
                        + "'");
        book.put(AccountJwt.decode(operator.issueAccount(news, export + "99" + keys)));
        assertThat(withActivation(token).allowed()).hasSize(1);

        book.put(AccountJwt.decode(operator.issueAccount(news, export + "100" + keys)));
        assertRefused(withActivation(token), "is revoked");
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, 31_556_889_864_403_199L, 31_556_889_864_403_200L, Long.MAX_VALUE})
    void shouldTakeAnActivationWithAnExtremeEndAsEndless(long end) throws Exception {
        newsExports("{'subject':'news.*','type':'stream','token_req':true,'response_threshold':" + end + "}");

        JwtAuthenticator.Imports found = withActivation(activation(news, shop, "news.*", ",'exp':" + end));

        assertThat(found.allowed()).hasSize(1);
        assertThat(found.until()).isEqualTo(Instant.MAX);
    }

    /** The router would overflow the stack, also at each start of a node that has stored the JWT. */
    @Test
    void shouldRefuseASubjectWithThousandsOfTokens() throws Exception {
        newsExports("{'subject':'>','type':'service'}");

        assertRefused(
                shopImports("{'type':'service','account':'NEWS','subject':'" + "a.".repeat(20_000) + "a'}"),
                "the subject is invalid");
    }
}
