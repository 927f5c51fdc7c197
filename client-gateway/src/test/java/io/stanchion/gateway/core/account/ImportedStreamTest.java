package io.stanchion.gateway.core.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Interest;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.Import.Responses;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.Login;
import io.stanchion.proto.Recipient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImportedStreamTest {
    @Test
    void shouldMapAPageToItsSubjectInThisAccount() throws Exception {
        Router news = new Accounts().named("NEWS").router();
        Import definition =
                new Import(Kind.STREAM, "NEWS", SubjectMapping.of("news.*", "from.news.*"), Responses.DEFAULT);
        List<String> received = new ArrayList<>();

        Interest interest = new ImportedStream(definition, news)
                .subscribe(
                        Subject.of("from.>"),
                        null,
                        message -> received.add(
                                message.subject() + " " + message.content().toString(StandardCharsets.UTF_8)));
        byte[] bytes = "onetwo".getBytes(StandardCharsets.UTF_8);
        news.publish(new MessagePage(Subject.of("news.today"), bytes, new int[] {3, 6}, Term.of(1), null));

        assertThat(interest).isNotNull();
        assertThat(received).containsExactly("from.news.today one", "from.news.today two");
    }

    @Test
    void shouldNotPassOnWhatTheStreamingServiceSendsToAUser() throws Exception {
        Router news = new Accounts().named("NEWS").router();
        Import definition = new Import(Kind.STREAM, "NEWS", SubjectMapping.of(">", "from.>"), Responses.DEFAULT);
        List<Message> received = new ArrayList<>();
        assertThat(new ImportedStream(definition, news).subscribe(Subject.of("from.>"), null, received::add))
                .isNotNull();
        Login ann = new Login("ann", false);
        Subject inbox = Subject.of("_INBOX.ann");

        news.publish(Message.to(ann, inbox, null, Unpooled.EMPTY_BUFFER));
        news.publish(new MessagePage(inbox, new byte[2], new int[] {1, 2}, Term.of(1), new Recipient(ann)));

        assertThat(received).isEmpty();
    }
}
