package io.stanchion.gateway.core.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.ImporterResubscribeLimit;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.Import.Responses;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImportedStreamTest {
    @Test
    void shouldMapAPageToItsSubjectInThisAccount() throws Exception {
        Account account = new Accounts().named("NEWS");
        Router news = account.router();
        Import definition =
                new Import(Kind.STREAM, "NEWS", SubjectMapping.of("news.*", "from.news.*"), Responses.DEFAULT);
        List<String> received = new ArrayList<>();

        SubscriptionHandle interest = new ImportedStream(definition, new Accounts().named("SHOP"), account)
                .subscribe(
                        Subject.of("from.>"),
                        null,
                        SubscriptionScope.CLUSTER,
                        message -> received.add(
                                message.subject() + " " + message.content().toString(StandardCharsets.UTF_8)));
        byte[] bytes = "onetwo".getBytes(StandardCharsets.UTF_8);
        news.publish(new MessagePage(Subject.of("news.today"), bytes, new int[] {3, 6}, Term.of(1), null));

        assertThat(interest).isNotNull();
        assertThat(received).containsExactly("from.news.today one", "from.news.today two");
    }

    @Test
    void shouldNotPassOnWhatTheStreamingServiceSendsToAUser() throws Exception {
        Account account = new Accounts().named("NEWS");
        Router news = account.router();
        Import definition = new Import(Kind.STREAM, "NEWS", SubjectMapping.of(">", "from.>"), Responses.DEFAULT);
        List<Message> received = new ArrayList<>();
        assertThat(new ImportedStream(definition, new Accounts().named("SHOP"), account)
                        .subscribe(Subject.of("from.>"), null, SubscriptionScope.CLUSTER, received::add))
                .isNotNull();
        Login ann = new Login("ann", false);
        Subject inbox = Subject.of("_INBOX.ann");

        news.publish(Message.to(ann, inbox, null, Unpooled.EMPTY_BUFFER));
        news.publish(new MessagePage(inbox, new byte[2], new int[] {1, 2}, Term.of(1), new AuthorizedRecipient(ann)));

        assertThat(received).isEmpty();
    }

    /** Each delivery takes 10 microseconds of a manual clock. */
    private static final class Client implements Subscriber, SubscriptionOwner {
        final ImporterResubscribeLimit probation = new ImporterResubscribeLimit(() -> 0);
        long nanos;
        boolean isDisconnected;

        @Override
        public boolean deliver(Message message) {
            nanos += 10_000;
            return true;
        }

        @Override
        public SubscriptionOwner receiver() {
            return this;
        }

        @Override
        public ImporterResubscribeLimit probation() {
            return probation;
        }

        @Override
        public void disconnectForFanOut() {
            isDisconnected = true;
        }

        @Override
        public boolean isDisconnected() {
            return isDisconnected;
        }
    }

    @Test
    void shouldStopServingAClientWhoseSubscriptionsHoldUpTheExporter() {
        Account account = new Accounts().named("NEWS");
        Router news = account.router();
        Import definition = new Import(Kind.STREAM, "NEWS", SubjectMapping.of("a", "a"), Responses.DEFAULT);
        ImportedStream stream = new ImportedStream(definition, new Accounts().named("SHOP"), account);
        Client client = new Client();
        for (int i = 0; i < 1_000; i++) {
            assertThat(stream.subscribe(Subject.of("a"), null, SubscriptionScope.CLUSTER, client))
                    .isNotNull();
        }
        EmbeddedChannel loop = new EmbeddedChannel();
        ResumableTaskQueue exporter = new ResumableTaskQueue(
                new TimeSliceScheduler(loop.eventLoop(), () -> client.nanos), Backpressure.Policy.CLIENT);
        Message message =
                new Message(Subject.of("a"), null, 0, Unpooled.EMPTY_BUFFER, null, PublishingClient.remote(""));

        for (int i = 0; i < 200; i++) {
            exporter.execute(() -> news.publish(message));
            loop.runPendingTasks();
        }

        assertThat(client.isDisconnected).isTrue();
        assertThat(client.nanos).isBetween(1_000_000_000L, 1_050_000_000L);
    }
}
