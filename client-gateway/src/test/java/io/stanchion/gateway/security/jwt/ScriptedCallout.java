package io.stanchion.gateway.security.jwt;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.ConfiguredCallout;
import io.stanchion.gateway.security.User;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An auth callout service in the account AUTH, whose requests a test answers one by one. */
public final class ScriptedCallout {
    private final Issuer issuer = Issuer.account();
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();

    /** The claims are JSON with ' in place of ". */
    public record Request(Router router, Subject inbox, String claims) {
        public String field(String name) {
            return claims.replaceFirst(".*'" + name + "':'([^']*)'.*", "$1");
        }

        public String response(Issuer signer, String userJwt) {
            return signer.issue(
                    field("user_nkey"),
                    "'aud':'" + field("iss") + "'",
                    "'type':'authorization_response','version':2,'jwt':'" + userJwt + "'");
        }

        public String user(Issuer signer, String head) {
            return signer.issue(field("user_nkey"), head, "'type':'user','version':2,'subs':-1,'payload':-1");
        }

        /** Returns whether the server still waits for it. */
        public boolean reply(String response) {
            return router.publish(new Message(inbox, null, 0, Unpooled.copiedBuffer(response, UTF_8)));
        }
    }

    public Issuer issuer() {
        return issuer;
    }

    /** The user {@code auth} is the service. Clients can be placed in AUTH and APP. */
    public Authenticator authenticator(long timeoutMillis, User... users) {
        CalloutService service = new CalloutService(issuer.id(), "AUTH", List.of("auth"), "", List.of("APP"));
        return new Authenticator(List.of(users), "", TIMEOUT_MILLIS)
                .withCallout(new ConfiguredCallout(service, Set.of("AUTH", "APP"), List.of(), timeoutMillis, false));
    }

    public void listen(Router router) {
        router.subscribe(Subject.of(CalloutService.REQUEST_SUBJECT), null, SubscriptionScope.CLUSTER, message -> {
            byte[] claims = Base64.getUrlDecoder()
                    .decode(message.content().toString(UTF_8).split("[.]", -1)[1]);
            return requests.add(new Request(router, message.reply(), new String(claims, UTF_8).replace('"', '\'')));
        });
    }

    public Request next() throws InterruptedException {
        Request request = requests.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        assertThat(request).as("an auth callout request").isNotNull();
        return request;
    }

    /** A response that admits a user with the standard claims in {@code head}. */
    public String grant(Request request, String head) {
        return request.response(issuer, request.user(issuer, head));
    }

    public Request acceptNext(String head) throws InterruptedException {
        Request request = next();
        request.reply(grant(request, head));
        return request;
    }
}
