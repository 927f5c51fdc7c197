package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.JetStreamFixture.INBOX;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A link to a hub has the permissions of {@code deny_imports}, but an unrestricted login. */
class HubPermissionsTest {
    private final JetStreamFixture js = new JetStreamFixture();

    static PublishingClient hubWithout(String denied) {
        SubjectRules imports = new SubjectRules(null, List.of(SubjectRules.Entry.parse(denied)));
        return new StubSender("", new Permissions(imports, SubjectRules.ALL, 0, 0), 2, Login.ANONYMOUS);
    }

    @Test
    void shouldDenyASubjectInTheDomainToo() {
        js.onStream("KV_b", "$KV.b.>");

        for (String key : List.of("secret", "open")) {
            js.send(hubWithout("$KV.b.secret"), "$JS.hub.API.$KV.b." + key, INBOX, "", "v");
            js.send(hubWithout("$JS.API.STREAM.DELETE.secret"), "$JS.hub.API.STREAM.DELETE." + key, INBOX, "", "");
        }

        assertThat(js.log.streamPublications).hasSize(1);
        assertThat(js.log.commands)
                .extracting(command -> command.getStream().getName())
                .containsExactly("open");
    }

    @Test
    void shouldDenyAnAckInTheLongFormToo() {
        js.onStream("S", "s.*");

        for (String consumer : List.of("secret", "open")) {
            js.send(hubWithout("$JS.ACK.S.secret.>"), "$JS.ACK.hub.hash.S." + consumer + ".1.1.1.1.0", null, "", "");
        }

        assertThat(js.calls)
                .extracting(call -> call.getConsumer().getConsumer())
                .containsExactly("open");
    }

    @Test
    void shouldLetNoClientReceiveDeliveriesOnADeniedSubject() {
        for (String inbox : List.of("admin.reboot", INBOX)) {
            js.send(hubWithout("admin.>"), "$JS.hub.API.CONSUMER.MSG.NEXT.S.C", inbox, "", "");
        }

        assertThat(js.calls)
                .extracting(call -> AuthorizedRecipient.ofJetStream(
                                call.getConsumer().getPull().getRequester())
                        .includes(Login.ANONYMOUS))
                .containsExactly(false, true);
    }
}
