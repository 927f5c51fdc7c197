package io.stanchion.node.resolver;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Asks the linked servers that have a full resolver for JWTs, through the system account. */
record ClaimLookupClient(Router system, String systemKey, Duration timeout) implements JwtSource {
    /** After one server has answered that it lacks the account, the others still have this time. */
    private static final long GRACE_MILLIS = 500;

    @Override
    public void probe() throws IOException {
        var unused = tryGet(systemKey);
    }

    @Override
    public @Nullable String tryGet(String key) throws IOException {
        Subject subject = Subject.of("$SYS.REQ.ACCOUNT." + key + ".CLAIMS.LOOKUP");
        Subject inbox = Subject.of("$SYS._INBOX.lookup." + Nuid.next());
        CompletableFuture<String> answer = new CompletableFuture<>();
        SubscriptionHandle replies =
                system.subscribe(inbox, null, SubscriptionScope.CLUSTER, reply -> onReply(reply, answer));
        try {
            if (!system.publish(new Message(subject, inbox, 0, Unpooled.EMPTY_BUFFER))) {
                throw new IOException("no linked server serves " + subject);
            }
            String token =
                    answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
            return token.isEmpty() ? null : token;
        } catch (CompletionException e) {
            throw new IOException("no server has answered " + subject + " within resolver.timeout", e);
        } finally {
            replies.close();
        }
    }

    private static boolean onReply(Message reply, CompletableFuture<String> answer) {
        String token = ClaimEndpoints.bodyOf(reply);
        if (!token.isEmpty()) {
            answer.complete(token);
        } else if (reply.headerBytes() == 0) { // the status "no responders" says nothing of the account
            var unused = answer.completeOnTimeout("", GRACE_MILLIS, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    @Override
    public String remedy() {
        return "Link the system account to a server with a resolver of type full";
    }

    @Override
    public String toString() {
        return "$SYS.REQ.ACCOUNT.*.CLAIMS.LOOKUP";
    }
}
