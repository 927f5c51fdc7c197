package io.stanchion.gateway.mqtt;

import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.mqtt.SessionSubscriptions.Fit;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.Login;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.WillRecord;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the session of a client ID for one connection, and releases it in the end. Owned by the connection's event loop.
 *
 * <p>A connection that holds the session is first asked to release it, because it may have read acks or a DISCONNECT that are not stored. If it does
 * not, a new version of the record fences it off.
 */
public final class SessionClaim {
    private static final Logger log = LoggerFactory.getLogger(SessionClaim.class);
    private static final RateLimitedLogger notices = new RateLimitedLogger(log::info);

    /** A linked server that has sessions subscribes to this pattern. */
    private static final Subject ALL_COPIES = Subject.of(MqttLinkSubjects.MESSAGES + ">");

    /** The waits double, so the holder has about a second in total. */
    private static final long WAIT_MILLIS_MAX = 512;

    /** A request to release is lost while nodes cannot reach each other, so the holder also reads the record now and then. */
    private static final long VERIFY_MILLIS = 60_000;

    /** The largest will with which a client can connect while the storage is full. */
    private static final int RESERVE_WILL_BYTES_MAX = 4 << 10;

    /** The objects of a session without subscriptions. */
    private static final int SESSION_BYTES = 3 << 10;

    private final MqttService service;
    private final SessionContext context;
    private final Request request;
    private final String connection = Nuid.next();
    private @Nullable SubscriptionHandle interest;
    private Timers.@Nullable Timer verification;
    private @Nullable MqttSession session;
    private long waitMillis = 4;

    /** The read or write that is under way before there is a session. */
    private CompletableFuture<?> opening = OrderedActions.NOW;

    /** What CONNECT asks for. */
    public record Request(
            String clientId, boolean isClean, @Nullable ApplicationMessage will) {}

    SessionClaim(MqttService service, SessionContext context, Request request) {
        this.service = service;
        this.context = context;
        this.request = request;
    }

    /** Ends with {@link MqttTransport#accept} or {@link MqttTransport#close}. */
    public void open() {
        if (!context.tryGrow(SESSION_BYTES
                + 2L * request.clientId.length()
                + (request.will == null ? 0 : request.will.heapBytes()))) {
            context.client.close(SessionException.outOfMemory());
            return;
        }
        interest = context.listen(
                StoredSession.subjectOf(connection),
                "",
                request -> context.execute(this::onReplaced),
                lostBytes -> verify());
        opening = context.store.prepare(context.options.streamReplicas());
        context.after(opening, done -> read());
    }

    /** Whether the cluster has given the session to this connection. Its subscriptions may not be restored yet. */
    public boolean isGranted() {
        return session != null;
    }

    private void onReplaced() {
        context.client.close(SessionException.replaced());
    }

    private void read() {
        read(request.clientId, shared -> {
            Login login = context.client.publisher().login();
            boolean isOwn = shared.exists() && shared.record().getUser().equals(login.user());
            if (isOwn || login.equals(Login.ANONYMOUS)) {
                onFound(shared);
            } else {
                read(StoredSession.keyOf(request.clientId, login.user()), separate -> choose(shared, separate));
            }
        });
    }

    private void read(String key, Consumer<StoredSession> next) {
        CompletableFuture<StoredSession> found = context.store.readSession(key);
        opening = found;
        context.after(found, next);
    }

    /**
     * Knowing a client ID gives no right to the session of another user. But a refusal would let the first user of an ID lock all others out. So
     * a user without that right gets a separate session, and so does a user whose limits the session exceeds. That choice is permanent, so a
     * node that is short of memory refuses the connection instead.
     */
    private void choose(StoredSession shared, StoredSession separate) {
        if (separate.exists() || !mayUseClientId()) {
            onFound(separate);
            return;
        }
        switch (!shared.exists() || mayTakeOver() || mayAdopt(shared.record()) ? fitOf(shared) : Fit.NEVER) {
            case NOW -> onFound(shared);
            case LATER -> context.client.close(SessionException.outOfMemory());
            case NEVER -> {
                context.client.warn(
                        shared.record().getImported()
                                ? "the imported session of the client ID " + GoQuote.quote(request.clientId)
                                        + " has subscriptions beyond the permissions or limits of this user, who gets a separate session; if the user is its owner, first end the separate session by connecting once with a clean session, and then allow the subscriptions"
                                : "another user has a session with the client ID " + GoQuote.quote(request.clientId)
                                        + ", so this user gets a separate one; to take a session over, a user needs its ID in client_ids, and limits that allow its subscriptions");
                onFound(separate);
            }
        }
    }

    /** A user whose {@code client_ids} exclude the ID must not prepare a session that the rightful device would take over. */
    private boolean mayUseClientId() {
        ChannelPermissions channels = context.client.publisher().permissions().channels();
        return channels == null || channels.allowsClientId(request.clientId);
    }

    /** The same rule as for the durables of NATS Streaming. */
    private boolean mayTakeOver() {
        PublishingClient client = context.client.publisher();
        ChannelPermissions assigned = client.permissions().channels();
        return !client.login().isRestricted() || (assigned != null && assigned.assignClientId(request.clientId));
    }

    /** An imported session has no user yet. A user who may not have all its subscriptions is unlikely to have made them, and would lock out their owner. */
    private boolean mayAdopt(SessionRecord record) {
        SubjectRules rules = context.client.publisher().permissions().subscribe();
        return record.getImported()
                && record.getFiltersList().stream()
                        .allMatch(filter -> rules.permits(
                                Subject.ofBytes(filter.getPattern().toByteArray())));
    }

    private Fit fitOf(StoredSession found) {
        return resumes(found) ? SessionSubscriptions.fit(context, found.record()) : Fit.NOW;
    }

    private boolean resumes(StoredSession found) {
        return found.exists() && !found.record().getClean() && !request.isClean;
    }

    private void onFound(StoredSession found) {
        if (!found.isHeld()) {
            take(found);
            return;
        }
        context.after(context.store.askToRelease(found.record().getConnection()), isReachable -> {
            if (isReachable && waitMillis <= WAIT_MILLIS_MAX) {
                context.schedule(waitMillis, this::read);
                waitMillis *= 2;
            } else {
                take(found);
            }
        });
    }

    private void take(StoredSession found) {
        if (!found.exists()
                && !request.isClean
                && !context.store.isRemote()
                && context.store.router().isAnnouncedByLink(ALL_COPIES)) {
            notices.write(
                    "an MQTT client starts a new session; if it has one in a linked cluster, its subscriptions and its backlog stay there account={} client={}",
                    context.store.account(),
                    GoQuote.quote(request.clientId));
        }
        if (found.record().getImported()) {
            log.info(
                    "an imported MQTT session gets its user account={} client={} user={}",
                    context.store.account(),
                    GoQuote.quote(request.clientId),
                    GoQuote.quote(context.client.publisher().login().user()));
        }
        boolean isResumed = resumes(found);
        int lastPacketId = OutboundMessages.lastPacketIdAfter(found);
        SessionRecord record =
                claimed(isResumed ? found.record().toBuilder().setLastPacketId(lastPacketId) : newRecord());
        long bytes = MqttSession.heapBytes(record);
        if (!context.tryGrow(bytes)) {
            context.client.close(SessionException.outOfMemory());
            return;
        }
        boolean mayUseReserve = found.exists() && record.getWill().getSerializedSize() <= RESERVE_WILL_BYTES_MAX;
        var former = new MqttStore.Replaced(found.sequence(), found.record().getSerializedSize(), mayUseReserve);
        opening = (isResumed ? OrderedActions.NOW : context.store.deleteConsumers(found.record()))
                .thenCompose(done -> context.store.takeOver(found, former, record))
                .whenCompleteAsync(
                        (sequence, failure) -> {
                            if (failure == null) {
                                MqttSession taken =
                                        new MqttSession(context, new StoredSession(found.key(), sequence, record));
                                session = taken;
                                context.execute(() -> resume(taken, Packets.accepted(isResumed)));
                            } else if (SessionException.of(failure).kind() == SessionException.Kind.REPLACED) {
                                context.shrink(bytes);
                                context.execute(this::read);
                            } else {
                                context.client.close(SessionException.of(failure));
                            }
                        },
                        context.client::execute);
    }

    private SessionRecord.Builder newRecord() {
        return SessionRecord.newBuilder()
                .setId(connection)
                .setCreator(context.client.publisher().login().user())
                .setClean(request.isClean);
    }

    private SessionRecord claimed(SessionRecord.Builder record) {
        Login login = context.client.publisher().login();
        if (!record.getImported() && !record.getUser().equals(login.user())) {
            // Otherwise the former user could make new QoS 2 messages pass as repeats.
            record.clearReceived().clearReceivedChecksums();
        }
        record.setConnection(connection).setUser(login.user()).clearWill().clearImported();
        ApplicationMessage will = request.will;
        if (will != null) {
            record.setWill(WillRecord.newBuilder()
                    .setSubject(UnsafeByteOperations.unsafeWrap(will.subject().array()))
                    .setPayload(will.payload())
                    .setQos(will.qos())
                    .setRetain(will.retain())
                    .setUser(login.user())
                    .setRestricted(login.isRestricted()));
        }
        return record.build();
    }

    private void resume(MqttSession taken, byte[] connAck) {
        taken.subscriptions().resume(() -> {
            verifyLater();
            context.client.accept(taken, connAck);
        });
    }

    private void verifyLater() {
        verification =
                context.schedule(VERIFY_MILLIS + ThreadLocalRandom.current().nextLong(VERIFY_MILLIS), () -> {
                    verifyLater();
                    verify();
                });
    }

    private void verify() {
        if (session != null) {
            var unused = context.store.readSession(session.key()).thenAccept(found -> {
                if (!found.record().getConnection().equals(connection)) {
                    context.execute(this::onReplaced);
                }
            });
        }
    }

    /** The connection has ended. Its memory stays charged until the session is released, and its queued commands are answered. */
    public void close() {
        context.close();
        service.onReleasing();
        if (verification != null) {
            verification.cancel();
        }
        var unused = opening.thenComposeAsync(done -> release(), context.client::execute)
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (interest != null) {
                                interest.close();
                            }
                            var unusedToo =
                                    context.store.drain().thenRunAsync(context::releaseMemory, context.client::execute);
                            service.onReleased(context.store, failure);
                        },
                        context.client::execute);
    }

    private CompletableFuture<?> release() {
        if (session == null) {
            return OrderedActions.NOW;
        } else if (verification == null) {
            session.discardWill(); // the client was never accepted
        }
        return session.release();
    }
}
