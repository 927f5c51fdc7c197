package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.limit.RateLimitedLogger;
import org.slf4j.LoggerFactory;

/** Tells the operator of links over which JetStream does not work as it does between two nats-servers. Thread-safe. */
public final class JetStreamWarnings {
    private static final Subject JETSTREAM = Subject.of("$JS.");

    /** A nats-server with JetStream subscribes to this in the system account. */
    private static final Subject API = Subject.of("$JS.API.>");

    private final RateLimitedLogger warnings =
            new RateLimitedLogger(LoggerFactory.getLogger(JetStreamWarnings.class)::warn);
    private final LinkContext context;

    JetStreamWarnings(LinkContext context) {
        this.context = context;
    }

    /** Two nats-servers with the same domain, or without one, share their JetStream over a leaf link of the system account. */
    public void onLeafLink(Link link, Account account, String otherDomain) {
        if (otherDomain.equals(context.jetStreamDomain()) && (!otherDomain.isEmpty() || isSystem(account))) {
            warnings.write(
                    "{} - JetStream is not extended over this link, so each side sees only its own streams;"
                            + " give the two sides different values of jetstream.domain, and let clients name the domain",
                    link);
        }
    }

    public void onGateway(Link link) {
        if ("".equals(context.jetStreamDomain())) {
            warnOfGateway(link);
        }
    }

    private void warnOfGateway(Link link) {
        warnings.write(
                "{} - JetStream does not span gateways, so each cluster sees only its own streams;"
                        + " give each cluster its own jetstream.domain, and let clients name the domain",
                link);
    }

    /** For the interest of a route or a gateway. */
    void onInterest(Link link, Account account, InterestLine line) {
        if (line.weight() == 0 || !line.pattern().startsWith(JETSTREAM)) {
            return;
        }
        Subject ownDomain = context.jetStreamDomainApi();
        if (ownDomain != null && line.pattern().startsWith(ownDomain)) {
            warnOfGateway(link);
        } else if (line.pattern().equals(API) && isSystem(account)) {
            warnings.write(
                    "{} - this node takes no part in the JetStream of that nats-server; {}",
                    link,
                    context.jetStreamDomain() == null
                            ? "clients can use it if their account imports $JS.API.> from the system account"
                            : "each side sees only its own streams");
        }
    }

    /** A leaf node with JetStream is not told of the inboxes behind other links. */
    public void onHiddenInboxes(Link link) {
        warnings.write(
                "{} - to protect NATS Streaming, this leaf node does not learn each _INBOX: push consumers there cannot deliver to one behind"
                        + " another link, and pulls can outlive their clients; set streaming.serve_links to false, or give clients another inbox prefix",
                link);
    }

    private boolean isSystem(Account account) {
        return account.equals(context.accounts().system());
    }
}
