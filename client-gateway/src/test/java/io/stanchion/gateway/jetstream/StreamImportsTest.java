package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.JetStreamFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.AccountSubscriptions;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.RequestInfoHeader;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.StreamRecordCursor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a stream in account A gets from account B. */
class StreamImportsTest {
    private static final AuthorizedRecipient ANYONE = AuthorizedRecipient.ofJetStream(Login.ANONYMOUS, false);

    private final Accounts accounts = new Accounts(Account.SYSTEM, new MemoryPlan(32 << 20));
    private final Router other = accounts.named("B").router();
    private final JetStreamFixture js = new JetStreamFixture(accounts.named("A"));

    @BeforeEach
    void createStream() {
        js.onStream("S", "s.>");
    }

    private void setImports(String account, Import... imports) {
        accounts.change(account, new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(imports)));
    }

    private static Import importOf(Kind kind, String exporter, String exported, String local) {
        return new Import(kind, exporter, kind.mapping(exported, local), Import.Responses.DEFAULT);
    }

    private void connect(Kind kind, String inB, String inA) {
        if (kind == Kind.STREAM) {
            setImports("A", importOf(kind, "B", inB, inA));
        } else {
            setImports("B", importOf(kind, "A", inA, inB));
        }
    }

    private static Message message(String subject, PublishingClient sender) {
        return new Message(Subject.of(subject), null, 0, Unpooled.EMPTY_BUFFER, null, sender);
    }

    private static Message delivery(String subject, String stored, AuthorizedRecipient user) {
        return new Message(
                Subject.of(subject),
                Subject.of("$JS.ACK.T.C.1.1.1.1.0@" + stored),
                0,
                Unpooled.EMPTY_BUFFER,
                Term.of(1),
                null,
                user);
    }

    private List<String> stored() {
        return js.log.streamPublications.stream()
                .map(publication -> {
                    byte[] record = new byte[publication.recordBytes()];
                    publication.writeRecord(record, 0);
                    return StreamRecordCursor.parse(ByteString.copyFrom(record))
                            .subject()
                            .toStringUtf8();
                })
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void shouldStoreWhatEntersAtThisNodeWhileTheImportExists(Kind kind) {
        other.publish(message("o.early", ROOT));
        connect(kind, "o.*", "s.o.*");
        other.publish(message("o.client", ROOT));
        other.publish(message("o.event", ServerSender.EVENTS));
        other.publish(message("o.password", new ServerSender(ServerSender.Kind.CALLOUT, Login.ANONYMOUS)));
        other.deliverFromPeer(message("o.peer", PublishingClient.remote("")), List.of(), IngressOrigin.MESH);
        setImports("A");
        setImports("B");
        other.publish(message("o.late", ROOT));

        assertThat(stored()).containsExactly("s.o.client", "s.o.event");
    }

    @ParameterizedTest
    @EnumSource
    void shouldLetTheStreamPauseOnlyThePublishersOfItsOwnAccount(Kind kind) {
        connect(kind, "o", "s.o");

        other.publish(message("o", ROOT));
        js.router.publish(message("s.own", ROOT));

        assertThat(js.log.streamPublications)
                .extracting(each -> each.publisher().startsWith(StreamPublication.UNPAUSED_PREFIX))
                .containsExactly(true, false);
    }

    @Test
    void shouldNotLoseAMessageThatIsRoutedWhileAnotherImportIsAdded() {
        Import kept = importOf(Kind.STREAM, "B", "o", "s.o");
        other.subscribe(Subject.of("o"), null, SubscriptionScope.CLUSTER, message -> {
            setImports("A", importOf(Kind.STREAM, "B", "p", "s.p"), kept);
            return true;
        });
        setImports("A", kept);

        other.publish(message("o", ROOT));

        assertThat(stored()).containsExactly("s.o");
    }

    @Test
    void shouldStoreOnceWhileTheOldAndTheNewSubjectOfAStreamMatch() {
        connect(Kind.STREAM, "o.>", "s.>");
        other.observe(pattern -> other.publish(message("o.a", ROOT)));

        js.onStream("S", "s.*");

        assertThat(stored()).as("one for each of two changes").hasSize(2);
    }

    @Test
    void shouldSendThePubAckForAnExporterOnlyToAnInbox() {
        connect(Kind.STREAM, "o", "s.o");
        js.router.subscribe(
                Subject.of("restart"), null, SubscriptionScope.CLUSTER, message -> js.answers.add("restart"));
        for (String reply : List.of("restart", JetStreamFixture.INBOX)) {
            other.publish(message("o", ROOT).withSubjects(Subject.of("o"), Subject.of(reply)));
        }

        js.log.streamPublications.forEach(publication -> publication.onStored(1));

        assertThat(js.answers).singleElement().asString().contains("'seq':1");
        assertThat(js.router.limitCounters().count(Limit.IMPORTED_REPLIES)).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void shouldReturnThePubAckForACustomInboxOnlyToTheExporter(Kind wayBack) {
        Import messages = importOf(Kind.STREAM, "B", "o", "s.o");
        if (wayBack == Kind.STREAM) {
            setImports("A", messages);
            setImports("B", importOf(wayBack, "A", "replies.>", "own.>"));
        } else {
            setImports("A", messages, importOf(wayBack, "B", "own.>", "replies.>"));
        }
        js.router.subscribe(
                Subject.of("replies.>"), null, SubscriptionScope.CLUSTER, message -> js.answers.add("in A"));
        accounts.named("B")
                .subscriptions()
                .subscribe(Subject.of("own.1"), SubscriptionScope.CLUSTER, message -> js.answers.add("in B"));
        other.publish(message("o", ROOT).withSubjects(Subject.of("o"), Subject.of("replies.1")));
        js.log.streamPublications.get(0).onStored(1);

        assertThat(js.answers).containsExactly("in B");
    }

    @Test
    void shouldStoreADeliveryOnlyForAnInboxThatTheStreamNames() {
        js.onStream("S", "_INBOX.*.*", "_INBOX.named");
        js.router.publish(delivery("_INBOX.gone.1", "t.a", ANYONE));
        js.router.publish(delivery("_INBOX.named", "t.a", ANYONE));
        js.router.publish(
                Message.to(new Login("ann", true), Subject.of("_INBOX.streaming.1"), null, Unpooled.EMPTY_BUFFER));

        assertThat(stored()).containsExactly("_INBOX.named");
        assertThat(js.router.destination(Subject.of("_INBOX.gone.1"), ANYONE)).isNull();
    }

    @Test
    void shouldNotTakeTheClientForAnAuditFromTheHeaderOfAnExporter() {
        connect(Kind.STREAM, "o", "request");
        List<String> clients = new ArrayList<>();
        accounts.named("A")
                .subscriptions()
                .subscribe(
                        Subject.of("request"),
                        SubscriptionScope.NODE,
                        request -> clients.add(RequestInfoHeader.clientOf(request)));
        byte[] headers = "NATS/1.0\r\nNats-Request-Info: {\"acc\":\"forged\"}\r\n\r\n".getBytes(StandardCharsets.UTF_8);
        other.publish(new Message(Subject.of("o"), null, headers.length, Unpooled.wrappedBuffer(headers), null, ROOT));

        assertThat(clients).containsExactly(ROOT.describe(false));
    }

    @Test
    void shouldLeaveNoInterestOfADeletedStream() {
        connect(Kind.STREAM, "o", "s.o");
        js.service.onStreamDeleted("S");
        assertThat(other.hasInterest(Subject.of("o"))).isFalse();

        connect(Kind.STREAM, "p", "s.p");
        assertThat(other.hasInterest(Subject.of("p"))).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void shouldStoreADeliveryUnderItsOriginalSubjectUnlessThatBypassesAPermission(Kind kind) {
        connect(kind, "o", "s.o");
        other.publish(delivery("o", "strict", ANYONE));
        js.hasStrictPermissions = false;
        other.publish(delivery("o", "t.a", ANYONE));
        other.publish(delivery("o", "s.secret", ANYONE));
        other.publish(delivery("o", "denied", AuthorizedRecipient.ofJetStream(new Login("ann", true), true)));

        assertThat(stored()).containsExactly("s.o", "t.a", "s.o");
    }

    @ParameterizedTest
    @EnumSource
    void shouldLetAPushConsumerWaitForTheStreamBehindAnImport(Kind kind) {
        connect(kind, "o", "s.o");
        Object stream = other.boundDestination(Subject.of("o"), null, ANYONE);
        assertThat(other.isWritable(stream)).isTrue();

        js.log.isSaturated = true;
        assertThat(other.isWritable(stream)).isFalse();

        js.service.onStreamDeleted("S");
        assertThat(other.boundDestination(Subject.of("o"), null, ANYONE)).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void shouldTakeAnAckOfAClientButNotOfTheServer(Kind kind) {
        connect(kind, "acks.>", "$JS.ACK.>");

        assertThat(other.publish(message("acks.S.C.1.1.1.1.0", ServerSender.EVENTS)))
                .isFalse();
        assertThat(other.publish(message("acks.S.C.1.1.1.1.0", ROOT))).isTrue();
    }

    @Test
    void shouldTakeNoAckThroughAnImportOfAllSubjects() {
        connect(Kind.STREAM, ">", ">");

        assertThat(other.publish(message("$JS.ACK.S.C.1.1.1.1.0", ROOT))).isFalse();
    }

    @Test
    void shouldTellTheLeaderTheInboxAtTheStartOfAChainOfImports() {
        connect(Kind.SERVICE, "api.>", "$JS.API.>");
        setImports("C", importOf(Kind.SERVICE, "B", "api.CONSUMER.MSG.NEXT.S.C", "next"));

        accounts.named("C")
                .router()
                .publish(message("next", ROOT).withSubjects(Subject.of("next"), Subject.of("worker")));

        var pull = js.calls.get(0).getConsumer().getPull();
        assertThat(pull.getImporter()).isEqualTo("C");
        assertThat(pull.getImporterInbox().toStringUtf8()).isEqualTo("worker");
    }

    @Test
    void shouldNotLetARestrictedLinkChooseASubjectOfTheStream() {
        js.hasStrictPermissions = false;
        js.onStream("COPY", "in", "key");

        for (String subject : List.of("in", "s.0000000000000000")) {
            for (String stored : List.of("t.a", "key")) {
                js.router.publish(message(subject, PublishingClient.remote("edge", true))
                        .withSubjects(Subject.of(subject), Subject.of("$JS.ACK.T.C.1.1.1.1.0@" + stored)));
            }
        }

        assertThat(stored()).containsExactly("t.a", "in", "s.0000000000000000", "s.0000000000000000");
    }

    /** Each overlaps all {@link #wideSubjects}. The account has memory for about 850 such pairs. */
    private void importMany(int count) {
        setImports(
                "A",
                IntStream.range(0, count)
                        .mapToObj(i -> importOf(Kind.STREAM, "B", "w.*." + i, "w.*." + i))
                        .toArray(Import[]::new));
    }

    private static String[] wideSubjects(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> "w." + prefix + i + ".*").toArray(String[]::new);
    }

    @Test
    void shouldAcceptAStreamWhoseSubjectsOverlapManyImports() {
        importMany(30);

        js.ask(
                "$JS.API.STREAM.CREATE.X",
                "{'name':'X','subjects':['" + String.join("','", wideSubjects("b", 100)) + "']}");

        assertThat(js.answers).isEmpty();
    }

    @Test
    void shouldStoreEachImportedMessageOnceWhenThePairsExceedTheMemory() {
        js.onStream("W", wideSubjects("a", 100));
        importMany(20);
        importMany(30);
        List<String> published = IntStream.range(0, 3_000)
                .mapToObj(i -> "w.a" + i / 30 + "." + i % 30)
                .toList();

        for (String subject : published) {
            assertThat(other.publish(message(subject, ROOT))).as(subject).isTrue();
        }

        assertThat(other.publish(message("w.none.0", ROOT))).isFalse();
        assertThat(stored()).isEqualTo(published);
        assertThat(accounts.subscriptionMemory().takenBytes())
                .isLessThan(accounts.subscriptionMemory().maxBytes() / 4);
    }

    @Test
    void shouldReportOtherSubscriptionsThatDoNotFitAndSubscribeWhenMemoryIsFree() {
        importMany(30);
        var subscriptions = Arrays.stream(wideSubjects("a", 100))
                .map(subject -> accounts.named("A")
                        .subscriptions()
                        .subscribe(Subject.of(subject), SubscriptionScope.CLUSTER, message -> true))
                .toList();
        assertThat(accounts.limitCounters().count(Limit.IMPORT_MEMORY)).isPositive();

        subscriptions.subList(0, 99).forEach(AccountSubscriptions.Subscription::close);
        accounts.retryImports();

        assertThat(other.hasInterest(Subject.of("w.a99.29"))).isTrue();
    }

    @Test
    void shouldEndASharedSubscriptionWithItsImportOrItsLastStream() {
        js.onStream("W", wideSubjects("a", 100));
        importMany(30);

        importMany(29);
        assertThat(other.hasInterest(Subject.of("w.a0.29"))).isFalse();

        js.service.onStreamDeleted("W");
        assertThat(other.hasInterest(Subject.of("w.a0.0"))).isFalse();
        assertThat(accounts.subscriptionMemory().takenBytes()).isZero();
    }

    @Test
    void shouldFollowAChangeOfImportsThatTakesSeveralTurns() {
        List<String> subjects =
                IntStream.range(0, 250).mapToObj(i -> "w.a." + i).toList();
        js.onStream("W", subjects.toArray(String[]::new));

        importMany(250);

        await().until(() -> subjects.stream().map(Subject::of).allMatch(other::hasInterest));
    }
}
