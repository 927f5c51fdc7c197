package io.stanchion.gateway.mqtt;

import io.stanchion.proto.mqtt.SessionRecord;
import java.util.concurrent.CompletableFuture;

/** The state of a session while a connection holds it. Owned by the connection's event loop. */
public final class MqttSession {
    private final SessionContext context;
    private final String key;
    private final SessionWriter writer;
    private final InboundMessages inbound;
    private final OutboundMessages outbound;
    private final SessionSubscriptions subscriptions;
    private SessionRecord identity;

    MqttSession(SessionContext context, StoredSession stored) {
        this.context = context;
        this.key = stored.key();
        this.identity = identityOf(stored.record());
        this.writer = new SessionWriter(context, stored, this::toRecord);
        this.inbound = new InboundMessages(context, writer, stored.record());
        this.outbound = new OutboundMessages(context, writer, stored.record());
        this.subscriptions = new SessionSubscriptions(context, writer, outbound, stored);
    }

    /** The record without the lists, which the parts of the session keep. */
    static SessionRecord identityOf(SessionRecord record) {
        return record.toBuilder()
                .clearFilters()
                .clearReceived()
                .clearReceivedChecksums()
                .clearInFlight()
                .build();
    }

    /** What the lists of a record take in a session. */
    static long heapBytes(SessionRecord record) {
        return (long) InboundMessages.PACKET_ID_BYTES * record.getReceivedCount()
                + (long) OutboundMessages.IN_FLIGHT_BYTES * record.getInFlightCount()
                + filterBytes(record);
    }

    static long filterBytes(SessionRecord record) {
        return record.getFiltersList().stream()
                .mapToLong(SessionSubscriptions::heapBytes)
                .sum();
    }

    String key() {
        return key;
    }

    public InboundMessages inbound() {
        return inbound;
    }

    public OutboundMessages outbound() {
        return outbound;
    }

    public SessionSubscriptions subscriptions() {
        return subscriptions;
    }

    /** Precedes {@link #release}. Deleting a clean session can take longer than a successor waits, so its will is removed first. */
    public void discardWill() {
        boolean mustWrite = identity.getClean() && identity.hasWill();
        identity = identity.toBuilder().clearWill().build();
        if (mustWrite) {
            var unused = writer.commit();
        }
    }

    private SessionRecord toRecord() {
        SessionRecord.Builder record = identity.toBuilder();
        subscriptions.addTo(record);
        if (!identity.getClean()) {
            inbound.addTo(record);
            outbound.addTo(record);
        }
        return record.build();
    }

    /** Fails after a failed write. The next connection or the {@link SessionReaper} then releases the last version that was stored. */
    CompletableFuture<?> release() {
        subscriptions.close();
        return writer.release().exceptionallyComposeAsync(this::cleanUpAfter, context.client::execute);
    }

    private CompletableFuture<Void> cleanUpAfter(Throwable failure) {
        return context.store
                .cleanUp(key, toRecord())
                .thenCompose(done -> CompletableFuture.<Void>failedFuture(failure));
    }
}
