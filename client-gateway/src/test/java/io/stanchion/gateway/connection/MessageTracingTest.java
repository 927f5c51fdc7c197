package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.gateway.core.router.Peer;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.trace.TraceEndpoint;
import io.stanchion.gateway.core.trace.TraceSampling;
import io.stanchion.gateway.core.trace.Tracer;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.limit.Limit;
import io.stanchion.proto.Login;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageTracingTest {
    private static final String TRACED = "Nats-Trace-Dest: t\r\n";
    private static final String ONLY = "Nats-Trace-Only: true\r\n";
    private static final String PARENT = "TraceParent: 00-4bf92f35-00f067aa-01\r\n";

    private final Accounts accounts = new Accounts();
    private final Router router = accounts.global().router();
    private final EmbeddedClient client = new EmbeddedClient(accounts, Authenticator.OPEN);
    private final List<String> events = listen(router, "t", SubscriptionScope.CLUSTER);
    private final List<String> forwarded = new ArrayList<>();

    private final class OtherNode implements Peer {
        @Override
        public String nodeId() {
            return "b";
        }

        @Override
        public NextHop.@Nullable Path path() {
            return null;
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
            forwarded.add(textOf(message));
        }

        @Override
        public void forward(MessagePage page) {
            throw new AssertionError();
        }
    }

    @BeforeEach
    void connect() {
        client.write("CONNECT {\"verbose\":false,\"headers\":true,\"name\":\"me\"}\r\n");
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static String textOf(Message message) {
        return message.content().toString(StandardCharsets.UTF_8).replace('"', '\'');
    }

    private static List<String> listen(Router account, String subject, SubscriptionScope scope) {
        List<String> received = new ArrayList<>();
        account.subscribe(Subject.of(subject), null, scope, message -> received.add(textOf(message)));
        return received;
    }

    private void subscribeOnOtherNode(Router account) {
        account.onPeerInterest(new OtherNode(), Subject.of("a"), null, Login.ANONYMOUS, 1);
    }

    /** Returns what the client receives. */
    private String publish(String headers) {
        String block = "NATS/1.0\r\n" + headers + "\r\n";
        client.write("HPUB a " + block.length() + " " + (block.length() + 4) + "\r\n" + block + "data\r\n");
        return client.read();
    }

    /** A message of another server. */
    private void receive(Tracer tracer, String headers) {
        byte[] block = ("NATS/1.0\r\n" + headers + "\r\n").getBytes(StandardCharsets.UTF_8);
        Message message = new Message(
                Subject.of("a"), null, block.length, Unpooled.wrappedBuffer(block), null, PublishingClient.remote(""));
        tracer.run(
                message,
                Objects.requireNonNull(tracer.read(message)),
                TraceEndpoint.ofNode("b"),
                Permissions.ALL,
                trace -> router.publish(message, trace));
    }

    private void share(String importer, Import.Kind kind, String exporter, boolean allowsTrace) {
        Import shared = new Import(kind, exporter, SubjectMapping.of("a", "a"), Import.Responses.DEFAULT, allowsTrace);
        accounts.change(importer, new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(shared)));
    }

    @Test
    void shouldNotCountATraceAsADelivery() {
        client.write("SUB a workers 1\r\nUNSUB 1 1\r\n");
        assertThat(publish(TRACED + ONLY)).isEmpty();
        assertThat(publish(TRACED)).contains("data");
        assertThat(events)
                .hasSize(2)
                .allSatisfy(event -> assertThat(event)
                        .contains("'name':'n1'", "'acc':'$G','subj':'a'", "'name':'me','sub':'a','queue':'workers'"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TRACED + ONLY,
                "Nats-Trace-Dest: a b\r\n" + ONLY,
                "Nats-Trace-Dest: trace disabled\r\n" + ONLY,
                TRACED + "Nats-Trace-Only: no\r\nNats-Trace-Only:\t ON \r\n",
                "X: y\n\r\n" + TRACED + ONLY
            })
    void shouldGiveNoClientOrServiceWhatIsOnlyTraced(String headers) {
        client.write("SUB a 1\r\n");
        List<String> served = listen(router, "a", SubscriptionScope.SERVICE);

        assertThat(publish(headers)).isEmpty();
        assertThat(served).isEmpty();
    }

    @Test
    void shouldDeliverAMessageWithoutADestinationInSpiteOfTraceOnly() {
        client.write("SUB a 1\r\n");

        assertThat(publish(ONLY)).contains("data");
    }

    @Test
    void shouldFindTheHeaderInAnyChunk() {
        client.gateway().limit(ConnectionLimits.defaults().withPayloadMaxBytes(4 << 20), 10, 0);
        client.read();
        client.write("SUB a 1\r\n");
        assertThat(publish("Filler: 123456\r\n".repeat(100_000) + TRACED + ONLY))
                .isEmpty();
        assertThat(publish("")).contains("data");
        assertThat(events).singleElement().asString().contains("Not delivered");
    }

    @Test
    void shouldNumberTheHopsItself() {
        subscribeOnOtherNode(router);
        publish("Nats-Trace-Hop: 7\r\n" + TRACED + "Nats-Trace-Dest: other\r\n" + ONLY);
        assertThat(forwarded).containsExactly("NATS/1.0\r\n" + TRACED + ONLY + "Nats-Trace-Hop: 1\r\n\r\ndata");
        assertThat(events.get(0)).contains("'hops':1", "'name':'b','hop':'1'");
    }

    @ParameterizedTest
    @ValueSource(strings = {TRACED, PARENT})
    void shouldNotLetAClientChooseTheAccountOfTheEvents(String headers) {
        subscribeOnOtherNode(router);

        publish(headers + "Nats-Trace-Origin-Account: SYS\r\n");

        assertThat(forwarded).singleElement().asString().doesNotContain("SYS");
    }

    @Test
    void shouldSendNoEventToADestinationOfAnotherAccount() {
        List<String> received = listen(router, "a", SubscriptionScope.CLUSTER);

        receive(accounts.global().tracer(), TRACED + "Nats-Trace-Origin-Account: IMPORTER\r\n");

        assertThat(received).hasSize(1);
        assertThat(events).isEmpty();
    }

    @Test
    void shouldNotLetAnImporterHideItsName() {
        List<String> requests = listen(accounts.named("B").router(), "a", SubscriptionScope.CLUSTER);
        share(Account.GLOBAL, Import.Kind.SERVICE, "B", false);

        client.write("HPUB a " + TRACED.length() + " " + TRACED.length() + "\r\n" + TRACED + "\r\n");

        assertThat(requests)
                .singleElement()
                .asString()
                .startsWith("NATS/1.0\r\n")
                .contains("\r\nNats-Request-Info: ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"X: a\nNats-Rollup: all\r\n", "X: a\rNats-Rollup: all\r\n", "X: a\n" + ONLY, "X: a\n" + TRACED})
    void shouldPassALoneLineBreakThroughAServiceImportUnchanged(String header) {
        List<String> requests = listen(accounts.named("B").router(), "a", SubscriptionScope.CLUSTER);
        share(Account.GLOBAL, Import.Kind.SERVICE, "B", false);

        publish(header);
        publish(TRACED + header);

        assertThat(requests.get(0)).startsWith("NATS/1.0\r\n" + header + "Nats-Request-Info: ");
        assertThat(requests.get(1)).contains("\r\n" + header);
        assertThat(events).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Nats-Request-Info", "X: a\nNats-Request-Info", "X: a\rnats-request-info"})
    void shouldDropAForgedRequestInfoThatAClientLibraryWouldRead(String name) {
        List<String> requests = listen(accounts.named("B").router(), "a", SubscriptionScope.CLUSTER);
        share(Account.GLOBAL, Import.Kind.SERVICE, "B", false);

        publish(name + ": {\"acc\":\"forged\"}\r\nY: b\r\n");

        assertThat(requests)
                .singleElement()
                .asString()
                .startsWith("NATS/1.0\r\nY: b\r\nNats-Request-Info: {")
                .doesNotContain("forged");
    }

    @Test
    void shouldLimitTheRateOfEventsButNotOfMessages() {
        AtomicLong nanos = new AtomicLong();
        Tracer tracer = new Tracer(
                "A",
                accounts.tracing(),
                router::publishOrQueue,
                () -> new MemoryCharge(accounts.global().evictableMemory(), ClientMemoryQuota.Owner.of("A", "", 0)),
                nanos::get,
                accounts.limitCounters());
        List<String> received = listen(router, "a", SubscriptionScope.CLUSTER);

        for (int i = 0; i < 200; i++) {
            receive(tracer, TRACED + "Escaped: " + "\1".repeat(4_000) + "\r\n");
        }
        receive(tracer, TRACED + ONLY);

        assertThat(received).hasSize(200);
        assertThat(accounts.limitCounters().count(Limit.TRACE_EVENTS)).isEqualTo(201 - events.size());
        assertThat(events.stream().mapToInt(String::length).sum()).isBetween(4_000_000, 4_030_000);
        events.clear();
        nanos.addAndGet(10_000_000);
        receive(tracer, TRACED);
        assertThat(events).hasSize(1);
    }

    @Test
    void shouldSendEventsToStreamsButNotToServices() {
        List<String> served = listen(router, ">", SubscriptionScope.NODE);
        List<String> stored = listen(router, "t", SubscriptionScope.STREAM);
        assertThat(publish("Nats-Trace-Dest: $JS.API.STREAM.PURGE.S\r\n")).contains("Permissions Violation");
        publish(TRACED + ONLY);
        assertThat(served).isEmpty();
        assertThat(stored).hasSize(1).isEqualTo(events);
    }

    @Test
    void shouldLimitTheSizeOfAnEvent() {
        for (int sid = 0; sid < 2_000; sid++) {
            client.write("SUB a " + sid + "\r\n");
        }
        publish(TRACED + ONLY);
        assertThat(events.get(0)).contains("'omitted':").hasSizeLessThan(40_000);
    }

    @Test
    void shouldSampleOnlyWithADestinationOfTheAccount() {
        subscribeOnOtherNode(router);
        publish(PARENT);
        accounts.global().tracer().setSampling(new TraceSampling(Subject.of("t"), 100));
        publish(PARENT.replace("-01", "-00"));
        assertThat(events).isEmpty();
        publish(PARENT);
        accounts.global().tracer().setSampling(new TraceSampling(Subject.of("t"), 0));
        publish(PARENT);
        assertThat(events).hasSize(1);
        assertThat(forwarded.get(2)).contains("Nats-Trace-Hop: 1").doesNotContain("Dest");
        assertThat(forwarded.get(3)).contains("trace disabled");
    }

    @Test
    void shouldKeepTheDestinationOutOfTheAccountOfAService() {
        subscribeOnOtherNode(accounts.named("B").router());
        share(Account.GLOBAL, Import.Kind.SERVICE, "B", false);
        publish(TRACED + ONLY);
        publish("X: y\r\n" + TRACED);
        assertThat(events)
                .hasSize(2)
                .allSatisfy(event ->
                        assertThat(event).contains("'acc':'B','from':'a'").doesNotContain("'eg'"));
        share(Account.GLOBAL, Import.Kind.SERVICE, "B", true);
        publish(TRACED + ONLY);
        assertThat(forwarded).hasSize(2).noneMatch(message -> message.contains(TRACED));
        assertThat(forwarded.get(1)).contains("Nats-Trace-Dest: _R_.", ONLY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotDeliverThroughAnImportedStream(boolean allowsTrace) {
        share("B", Import.Kind.STREAM, Account.GLOBAL, allowsTrace);
        accounts.named("B")
                .subscriptions()
                .subscribe(Subject.of("a"), SubscriptionScope.CLUSTER, message -> forwarded.add(textOf(message)));
        publish(TRACED + ONLY);
        assertThat(forwarded).isEmpty();
        publish(TRACED);
        assertThat(forwarded).hasSize(1);
        assertThat(events).hasSize(2).allMatch(event -> event.contains("'acc':'B','to':'a'"));
    }
}
