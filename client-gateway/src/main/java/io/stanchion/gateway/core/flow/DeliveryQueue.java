package io.stanchion.gateway.core.flow;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries that wait for the event loop of one connection, in order. Any thread adds; the loop takes them in batches. Each has reserved
 * space in the connection's outbound buffer, whose limit bounds the queue.
 */
public final class DeliveryQueue<T> {
    /** Changed by the loop, with the lock. */
    private volatile AccountTimeShares account;

    /** Guarded by this. Null if empty, like the batch, so that an idle connection keeps no array. */
    private @Nullable ArrayDeque<T> added;

    /** The total weight of {@link #added}. Guarded by this. */
    private int addedSize;

    // Owned by the loop
    private @Nullable ArrayDeque<T> batch;

    /** The batch counts in the account until all of it is written. */
    private int batchSize;

    public DeliveryQueue(AccountTimeShares account) {
        this.account = account;
    }

    public AccountTimeShares account() {
        return account;
    }

    /** Returns true for the first delivery of a batch. The caller then wakes the loop. */
    public synchronized boolean add(T delivery, int weight) {
        if (added == null) {
            added = new ArrayDeque<>();
        }
        added.add(delivery);
        addedSize += weight;
        account.countDeliveries(weight);
        return added.size() == 1;
    }

    /** Makes the deliveries that were added so far available to {@link #poll}, which must have returned null before. */
    public synchronized void takeBatch() {
        batch = added;
        batchSize = addedSize;
        addedSize = 0;
        added = null;
    }

    /** Null at the end of the batch. */
    public @Nullable T poll() {
        if (batch == null) {
            return null;
        }
        T next = batch.remove();
        if (batch.isEmpty()) {
            account.countDeliveries(-batchSize);
            batch = null;
            batchSize = 0;
        }
        return next;
    }

    public synchronized void moveTo(AccountTimeShares other) {
        int count = batchSize + addedSize;
        account.countDeliveries(-count);
        other.countDeliveries(count);
        account = other;
    }
}
