package io.stanchion.node.resolver;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtVerifier;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.node.admin.HumanFormat;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets operators change accounts with {@code nsc push} while the cluster runs, like the NATS-based resolver of nats-server. Operators are
 * clients of the system account. Every node applies each change, and answers for itself. Thread-safe.
 *
 * <p>A node that was not running misses a change. So each node regularly asks another one for all accounts, and keeps the latest JWT of
 * each.
 */
final class NatsBasedResolver implements AccountResolver {
    private static final Logger log = LoggerFactory.getLogger(NatsBasedResolver.class);

    /** The retry interval until another node has answered for the first time. */
    private static final long FIRST_RETRY_MILLIS = 500;

    private static final Subject PACK = Subject.of("$SYS.REQ.CLAIMS.PACK");

    /** Marks the request of a node. {@code nsc pull} asks without it, and understands nothing but accounts. */
    private static final String WITH_DELETIONS = "with deletions";

    private static final Subject RESPONDERS = Subject.of("responder");

    /** Owned by the thread of the endpoints. */
    private final JwtDirectory directory;

    private final ClaimEndpoints endpoints;
    private final ClaimUpdates updates;
    private final ClaimReplies claimReplies;
    private final Subject inbox = Subject.of("_INBOX." + Nuid.next());

    /** Whether another node has sent all its accounts since the start. */
    private volatile boolean compared;

    private volatile long comparedNanos = System.nanoTime();

    /** @param system the system account */
    NatsBasedResolver(JwtDirectory dir, Router system, ClaimReplies claimReplies) {
        this.directory = dir;
        this.endpoints = new ClaimEndpoints(system);
        this.claimReplies = claimReplies;
        this.updates = new ClaimUpdates(endpoints, claimReplies, dir::save);
    }

    /** Serves operators, and compares the accounts with another node regularly. */
    @Override
    public void start(ScheduledExecutorService timers) {
        updates.serveEachAccount();
        endpoints.serve("$SYS.REQ.CLAIMS.UPDATE", (subject, body, reply) -> updates.update("", body, reply));
        endpoints.serve(
                "$SYS.REQ.ACCOUNT.*.CLAIMS.LOOKUP",
                (subject, body, reply) -> endpoints.reply(reply, tokenOf(ClaimEndpoints.accountIn(subject))));
        endpoints.serve(
                "$SYS.REQ.CLAIMS.LIST", (subject, body, reply) -> endpoints.reply(reply, claimReplies.keys(keys())));
        endpoints.serve("$SYS.REQ.CLAIMS.DELETE", (subject, body, reply) -> delete(body, reply));
        endpoints.subscribe(PACK, RESPONDERS, this::acceptPack);
        endpoints.subscribe(inbox, null, message -> endpoints.accept(message, this::merge));
        FailureLoggingTask.schedule(
                timers, "comparing accounts", this::compareInTime, FIRST_RETRY_MILLIS, FIRST_RETRY_MILLIS);
    }

    /** The router tries the next node if this one has asked itself. */
    private boolean acceptPack(Message message) {
        Subject reply = message.reply();
        boolean isOwn = reply != null && reply.equals(inbox);
        return !isOwn && endpoints.accept(message, (subject, body, to) -> pack(body, to));
    }

    /** Switches to other trusted operators, after loading the accounts for them. Any thread. */
    @Override
    public void change(@Nullable JwtVerifier reloaded) throws IOException {
        if (!(reloaded instanceof JwtAuthenticator changed)) {
            return;
        }
        try {
            endpoints
                    .submit(() -> {
                        directory.change(changed);
                        return null;
                    })
                    .get();
        } catch (ExecutionException e) {
            throw new IOException("the accounts cannot be read again: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the accounts were read again", e);
        }
    }

    private List<String> keys() {
        return directory.jwtAuthenticator().accounts().all().stream()
                .map(account -> account.head().subject())
                .sorted()
                .toList();
    }

    /** Empty if there is no such account. */
    private String tokenOf(String key) {
        AccountJwt account = directory.jwtAuthenticator().accounts().find(key);
        return account == null ? "" : account.token();
    }

    private void delete(String token, @Nullable Subject reply) {
        try {
            List<String> deleted = directory.delete(token);
            deleted.forEach(key -> log.info("the account {} was deleted", key));
            endpoints.reply(reply, claimReplies.done("", "deleted " + HumanFormat.count(deleted.size(), "account")));
        } catch (JwtException e) {
            updates.refuse(reply, "", "delete accounts request failed - the JWT " + e.getMessage());
        } catch (IOException e) {
            updates.refuse(reply, "", "delete accounts request failed - " + e.getMessage());
        }
    }

    /** One message for each account, and an empty one at the end. Deletions come first, so that the other node offers no deleted account. */
    private void pack(String question, @Nullable Subject reply) {
        if (question.equals(WITH_DELETIONS)) {
            directory.deletions().forEach(token -> endpoints.reply(reply, token));
        }
        for (AccountJwt account : directory.jwtAuthenticator().accounts().all()) {
            endpoints.reply(reply, account.head().subject() + "|" + account.token());
        }
        endpoints.reply(reply, "");
    }

    /** After a start, a node does not know the clients of accounts that it has missed. So it does not wait for the interval then. */
    private void compareInTime() {
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - comparedNanos);
        if (!compared || millis >= directory.config().compareInterval().toMillis()) {
            comparedNanos = System.nanoTime();
            compare();
        }
    }

    /** Asks another node for all accounts; any thread. */
    private void compare() {
        endpoints.publish(PACK, inbox, WITH_DELETIONS);
    }

    /** The key of an account precedes its JWT. A JWT without a key is a request to delete accounts. */
    private void merge(String subject, String line, @Nullable Subject reply) {
        if (line.isEmpty()) {
            compared = true; // end of the list
            return;
        }
        int keyEnd = line.indexOf('|');
        try {
            if (keyEnd < 0) {
                directory
                        .delete(line)
                        .forEach(key -> log.info("the account {} was deleted, as another node had noted", key));
            } else {
                mergeAccount(line.substring(keyEnd + 1));
            }
        } catch (JwtException e) {
            log.debug("a JWT from another node {}", e.getMessage());
        } catch (IOException e) {
            log.error("cannot store a JWT from another node: {}", e.getMessage());
        }
    }

    private void mergeAccount(String token) throws JwtException, IOException {
        AccountJwt offered = AccountJwt.decode(token);
        String key = offered.head().subject();
        AccountJwt known = directory.jwtAuthenticator().accounts().find(key);
        if (known == null || known.head().issuedAt() < offered.head().issuedAt()) {
            directory.save(token);
            log.info("another node had a later JWT of the account {}", key);
        }
    }

    @Override
    public void close() {
        endpoints.close();
    }
}
