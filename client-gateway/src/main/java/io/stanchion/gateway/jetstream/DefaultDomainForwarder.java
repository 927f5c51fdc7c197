package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.Router;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Adds the default domain of an account to the JetStream requests that name none, so that they cross links. Thread-safe. */
public final class DefaultDomainForwarder {
    private final Router router;
    private final String domainPrefix;
    private final BooleanSupplier hasOwnJetStream;

    private DefaultDomainForwarder(Router router, String domain, BooleanSupplier hasOwnJetStream) {
        this.router = router;
        this.domainPrefix = "$JS." + domain + ".API.";
        this.hasOwnJetStream = hasOwnJetStream;
    }

    /**
     * Lasts as long as the account.
     *
     * @param hasOwnJetStream suspends the forwarding; a reload or a new JWT can change it
     */
    public static void install(Account account, String domain, BooleanSupplier hasOwnJetStream) {
        account.setDefaultJetStreamDomain(domain);
        if (!domain.isEmpty()) {
            DefaultDomainForwarder forwarder = new DefaultDomainForwarder(account.router(), domain, hasOwnJetStream);
            forwarder.subscribe(ApiDispatcher.PREFIX, ApiDispatcher.PREFIX.length());
            forwarder.subscribe("$KV.", 0);
            forwarder.subscribe("$OBJ.", 0);
        }
    }

    /** As with imports, a server behind a route or a gateway applies its own setting. */
    private void subscribe(String prefix, int replacedChars) {
        var unused = router.subscribe(
                ApiDispatcher.patternOf(prefix),
                null,
                SubscriptionScope.IMPORT,
                request -> !hasOwnJetStream.getAsBoolean() && forward(request, replacedChars));
    }

    /** The default must not be a way around a denial of the domain. */
    private boolean forward(Message request, int replacedChars) {
        Subject subject = Subject.of(domainPrefix + request.subject().toString().substring(replacedChars));
        Permissions user = SubjectAuthorizer.permissionsOf(Objects.requireNonNull(request.sender()));
        return !user.publish().denies(subject, null) && router.publish(request.withSubjects(subject, request.reply()));
    }
}
