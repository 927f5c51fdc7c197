package io.stanchion.gateway.core.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.Import.Responses;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.testkit.Timeouts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a service sees of the clients of another account. */
class ImportedServiceTest {
    private final Accounts accounts = new Accounts();
    private final Router shop = accounts.named("SHOP").router();
    private final Router news = accounts.named("NEWS").router();

    private static final Subject SUBJECT = Subject.of("a.b");
    private static final List<String> OVERLAPPING = List.of(">", "a.*", "*.b", "*.*");
    private static final PublishingClient FREE = new StubSender("ann", Permissions.ALL, 0);
    private static final SubjectRules PUBLISHABLE = new SubjectRules(
            Stream.of("a.b", "mine", "$JS.>").map(SubjectRules.Entry::parse).toList(), List.of());
    private static final PublishingClient RESTRICTED =
            new StubSender("bob", new Permissions(PUBLISHABLE, SubjectRules.ALL, 0, 0), 0);
    private static final AuthorizedRecipient ONLY_RESTRICTED =
            AuthorizedRecipient.ofJetStream(RESTRICTED.login(), true);

    /** The streaming service asks the sender for its permissions. An exported subject must not open all channels. */
    @Test
    void shouldCarryNoPermissionsIntoAnotherAccount() throws Exception {
        Import definition = new Import(Kind.SERVICE, "NEWS", SubjectMapping.of("ask", "ask"), Responses.DEFAULT);
        List<Message> asked = new ArrayList<>();
        List<Message> answered = new ArrayList<>();
        news.subscribe(Subject.of("ask"), null, SubscriptionScope.CLUSTER, asked::add);
        shop.subscribe(Subject.of("in"), null, SubscriptionScope.CLUSTER, answered::add);

        try (ImportedService imported = new ImportedService(
                definition, "SHOP", shop, news, ImportedServiceTest::newCharge, System::nanoTime, null)) {
            assertThat(imported.deliver(request(Subject.of("ask"), Subject.of("in"))))
                    .isTrue();
            news.publish(request(asked.get(0).reply(), null));
        }

        assertThat(List.of(asked.get(0).sender(), answered.get(0).sender())).allSatisfy(sender -> {
            assertThat(sender.user()).isEqualTo("ann");
            assertThat(sender.permissions()).isEqualTo(Permissions.NONE);
            assertThat(sender.login()).isEqualTo(Login.FOREIGN);
        });
    }

    @Test
    void shouldNotTurnAResponseIntoARequestToJetStream() {
        Subject alias = Subject.of("purge");
        List<Import> imports = List.of(
                new Import(Kind.SERVICE, "NEWS", SubjectMapping.of("a.b", "a.b"), Responses.DEFAULT),
                new Import(
                        Kind.SERVICE, "NEWS", SubjectMapping.of("$JS.API.STREAM.PURGE.S", "purge"), Responses.DEFAULT));
        accounts.change("SHOP", new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, imports));
        List<Message> asked = listen("NEWS");
        List<Message> purges = new ArrayList<>();
        news.subscribe(Subject.of("$JS.API.>"), null, SubscriptionScope.CLUSTER, purges::add);
        var responder = new StubSender("service", new Permissions(SubjectRules.NONE, SubjectRules.ALL, 1, 1_000), 0);

        shop.publish(request(SUBJECT, alias));
        news.publish(request(asked.get(0).reply(), null));
        shop.publish(request(alias, Subject.of("in"), responder));
        assertThat(purges).isEmpty();

        shop.publish(request(alias, null));
        assertThat(purges).hasSize(1);
    }

    @Test
    void shouldNotPauseAResponderForABacklogOfTheImporter() {
        importAll("SHOP", "NEWS", List.of("a.b"));
        List<Message> asked = listen("NEWS");
        SendWindows windows = new SendWindows(64, 1, () -> false);
        shop.subscribe(Subject.of("in"), null, SubscriptionScope.CLUSTER, message -> {
            Backpressure.export(() -> {}); // a third account imports the reply
            windows.of("SHOP").plain().add(10);
            return true;
        });
        shop.publish(request(SUBJECT, Subject.of("in")));
        shop.publish(request(SUBJECT, Subject.of("in")));
        ResumableTaskQueue responder = new ResumableTaskQueue(
                new TimeSliceScheduler(new EmbeddedChannel().eventLoop(), () -> 0), Backpressure.Policy.CLIENT);

        List.copyOf(asked).forEach(each -> responder.execute(() -> news.publish(request(each.reply(), null))));

        assertThat(windows.bytes()).isEqualTo(20);
    }

    @Test
    void shouldFillOnlyTheWindowOfTheAccountThatHasSentARequest() {
        importAll("SHOP", "BETWEEN", List.of("a.b"));
        importAll("BETWEEN", "NEWS", List.of("a.b"));
        List<Message> asked = listen("NEWS");
        SendWindows.OfAccount windows = new SendWindows(64, 1, () -> false).of("NEWS");
        List.of("SHOP", "BETWEEN", "NEWS")
                .forEach(name -> accounts.named(name).router().publish(request(SUBJECT, null)));

        windows.windowOf(asked.get(0)).add(10);

        assertThat(asked).map(each -> windows.windowOf(each).isCongested()).containsExactly(true, false, false);
    }

    @Test
    void shouldNotRouteAReplyWithALargeFanOutOnTheThreadOfTheResponder() {
        importAll("SHOP", "NEWS", List.of("a.b"));
        List<Message> asked = listen("NEWS");
        CompletableFuture<Thread> routing = new CompletableFuture<>();
        for (int i = 0; i < 1_000; i++) {
            shop.subscribe(
                    Subject.of("in"),
                    null,
                    SubscriptionScope.CLUSTER,
                    message -> routing.complete(Thread.currentThread()));
        }
        shop.publish(request(SUBJECT, Subject.of("in")));

        news.publish(request(asked.get(0).reply(), null));

        assertThat(routing).succeedsWithin(Timeouts.TIMEOUT).isNotEqualTo(Thread.currentThread());
    }

    @Test
    void shouldPassNoImportTwiceWhenImportsFormACycle() {
        importAll("SHOP", "NEWS", List.of(">"));
        importAll("NEWS", "SHOP", OVERLAPPING);
        List<Message> inShop = listen("SHOP");
        List<Message> inNews = listen("NEWS");

        shop.publish(request(SUBJECT, null));

        assertThat(inShop).hasSize(1 + OVERLAPPING.size());
        assertThat(inNews).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"NEWS", "SHOP"})
    void shouldServeARequestThatReturnsToItsAccountThroughAnotherImport(String between) {
        Import first = new Import(Kind.SERVICE, between, SubjectMapping.of("second", "first"), Responses.DEFAULT);
        Import second = new Import(Kind.SERVICE, "SHOP", SubjectMapping.of("a.b", "second"), Responses.DEFAULT);
        List<Message> asked = listen("SHOP");
        List<Message> answered = new ArrayList<>();
        shop.subscribe(Subject.of("in"), null, SubscriptionScope.CLUSTER, answered::add);
        Router middle = accounts.named(between).router();

        try (ImportedService out = new ImportedService(
                        first, "SHOP", shop, middle, ImportedServiceTest::newCharge, System::nanoTime, null);
                ImportedService back = new ImportedService(
                        second, "MIDDLE", middle, shop, ImportedServiceTest::newCharge, System::nanoTime, null)) {
            shop.publish(request(Subject.of("first"), Subject.of("in")));
            assertThat(asked).hasSize(1);
            shop.publish(request(asked.get(0).reply(), null));
        }

        assertThat(answered).hasSize(1);
    }

    /** Without a limit there would be 4 to the power of 15 copies. */
    @Test
    void shouldBoundTheCopiesOfEachPublishWhenImportsOverlapAtEveryStep() {
        List<List<Message>> received = new ArrayList<>();
        for (int i = 1; i < 16; i++) {
            importAll("A" + (i - 1), "A" + i, OVERLAPPING);
            received.add(listen("A" + i));
        }

        accounts.named("A0").router().publish(request(SUBJECT, null));
        accounts.named("A0").router().publish(request(SUBJECT, null));

        assertThat(received.stream().mapToInt(List::size).sum()).isEqualTo(2 * ImportPath.HOPS_MAX);
    }

    @Test
    void shouldBringAnAnswerBackThroughAChainOfAccounts() {
        importAll("SHOP", "BETWEEN", List.of("a.b"));
        importAll("BETWEEN", "NEWS", List.of("a.b"));
        List<Message> asked = listen("NEWS");
        List<Message> answered = new ArrayList<>();
        shop.subscribe(Subject.of("in"), null, SubscriptionScope.CLUSTER, answered::add);

        shop.publish(request(SUBJECT, Subject.of("in")));
        news.publish(request(asked.get(0).reply(), null));

        assertThat(answered).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"mine, true", "orders, false", "$KV.B.key, false", "_INBOX.1, false", "$JS.API.STREAM.CREATE.S, false"})
    void shouldPassAReplyToServicesAndOtherUsersOnlyIfTheRequesterCouldPublishIt(String subject, boolean isPlain) {
        importAll("SHOP", "BETWEEN", List.of("a.b"));
        importAll("BETWEEN", "NEWS", List.of("a.b"));
        List<Message> asked = listen("NEWS");
        Subject reply = Subject.of(subject);
        List<SubscriptionScope> reached = new ArrayList<>();
        for (SubscriptionScope scope : SubscriptionScope.values()) {
            shop.subscribe(reply, null, scope, message -> reached.add(scope));
        }
        List<Message> answered = new ArrayList<>();
        shop.subscribe(reply, null, SubscriptionScope.CLUSTER, answered::add);

        shop.publish(request(SUBJECT, reply, RESTRICTED));
        news.publish(request(asked.get(0).reply(), null));

        assertThat(reached).hasSize(isPlain ? SubscriptionScope.values().length : 1);
        assertThat(answered.get(0).recipient()).isEqualTo(isPlain ? null : ONLY_RESTRICTED);
    }

    @ParameterizedTest
    @CsvSource({"mine, 0", "orders, 1"})
    void shouldReportAnAnswerThatIsKeptFromAStream(String reply, int reports) {
        importAll("SHOP", "NEWS", List.of("a.b"));
        List<Message> asked = listen("NEWS");
        shop.subscribe(Subject.of(reply), null, SubscriptionScope.STREAM, message -> true);

        shop.publish(request(SUBJECT, Subject.of(reply), RESTRICTED));
        news.publish(request(asked.get(0).reply(), null));

        assertThat(shop.limitCounters().count(Limit.FORBIDDEN_SUBJECT)).isEqualTo(reports);
    }

    @Test
    void shouldApplyThePermissionsOfTheResponderToTheReplyToItsReply() {
        importAll("SHOP", "NEWS", List.of("a.b"));
        List<Message> inNews = listen("NEWS");
        news.subscribe(Subject.of("orders"), null, SubscriptionScope.CLUSTER, inNews::add);
        shop.subscribe(
                Subject.of("in"),
                null,
                SubscriptionScope.CLUSTER,
                answer -> shop.publish(request(answer.reply(), null)));

        shop.publish(request(SUBJECT, Subject.of("in")));
        news.publish(request(inNews.get(0).reply(), Subject.of("orders"), RESTRICTED));

        assertThat(inNews.get(1).recipient()).isEqualTo(ONLY_RESTRICTED);
    }

    @ParameterizedTest
    @CsvSource({"_INBOX.1, true", "$JS.ACK.S.C, true", "orders, false"})
    void shouldShowClientsTheAnswerToAHubOnADeniedSubjectOnlyInAnInbox(String reply, boolean isReceived) {
        PublishingClient hub = new StubSender("", RESTRICTED.permissions(), 0, Login.ANONYMOUS);

        AuthorizedRecipient recipient = ReplyAuthorizer.exclusiveRecipient(shop, hub, Subject.of(reply));

        assertThat(recipient.includes(hub.login())).isEqualTo(isReceived);
    }

    @ParameterizedTest
    @CsvSource({"_INBOX.1, true", "$JS.API.STREAM.DELETE.S, false"})
    void shouldNotTakeTheReplyToAHubOnAnotherNodeForAnApiRequest(String reply, boolean isPlain) {
        AuthorizedRecipient recipient =
                ReplyAuthorizer.exclusiveRecipient(shop, PublishingClient.remote(""), Subject.of(reply));

        assertThat(recipient).isEqualTo(isPlain ? null : AuthorizedRecipient.ofJetStream(Login.ANONYMOUS, true));
    }

    private void importAll(String importer, String exporter, List<String> patterns) {
        List<Import> imports = patterns.stream()
                .map(pattern ->
                        new Import(Kind.SERVICE, exporter, SubjectMapping.of(pattern, pattern), Responses.DEFAULT))
                .toList();
        accounts.change(importer, new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, imports));
    }

    private List<Message> listen(String account) {
        List<Message> received = new ArrayList<>();
        accounts.named(account).router().subscribe(SUBJECT, null, SubscriptionScope.CLUSTER, received::add);
        return received;
    }

    private static Message request(Subject subject, Subject reply) {
        return request(subject, reply, FREE);
    }

    private static Message request(Subject subject, Subject reply, PublishingClient sender) {
        return new Message(subject, reply, 0, Unpooled.EMPTY_BUFFER, null, sender);
    }

    private static MemoryCharge newCharge() {
        return new MemoryCharge(
                ClientMemoryQuota.forEvictableEntries(MemoryPlan.ofWholeHeap()),
                ClientMemoryQuota.Owner.of("SHOP", "", 0));
    }
}
