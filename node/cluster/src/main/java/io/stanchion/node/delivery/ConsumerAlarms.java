package io.stanchion.node.delivery;

import io.stanchion.limit.IsolatedFaults;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.raftsm.delivery.ConsumerIsolation;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.store.Store;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Tells the operator about the consumers that one term has suspended. Owned by the thread {@code leader-term}. */
final class ConsumerAlarms implements ConsumerIsolation.Listener {
    private final IsolatedFaults faults;
    private final BooleanSupplier isTermOver;
    private final LongConsumer release;
    private final LongFunction<String> jetStreamNames;
    /** The keys of the warnings, by consumer. The next term may suspend the same consumer before this one is closed. */
    private final Map<Long, Object> keys = new HashMap<>();

    ConsumerAlarms(
            IsolatedFaults faults,
            BooleanSupplier isTermOver,
            LongConsumer release,
            LongFunction<String> jetStreamNames) {
        this.jetStreamNames = jetStreamNames;
        this.faults = faults;
        this.isTermOver = isTermOver;
        this.release = release;
    }

    /** If this node cannot read its store, another one should lead. After the term, a failure comes from the shutdown of a dependency. */
    @Override
    public boolean isFatal(RuntimeException cause) {
        return isTermOver.getAsBoolean()
                || Store.isDatabaseFailure(cause)
                || !CorruptDataException.reasonIn(cause).isEmpty();
    }

    @Override
    public void onFault(@Nullable ConsumerState suspended, RuntimeException cause) {
        if (suspended == null) {
            faults.record(Unit.CONSUMER, "work for a deleted or suspended consumer has failed", cause);
            return;
        }
        String warning = titleOf(suspended)
                + " is suspended, and keeps its messages; it continues after 'stanchion cluster transfer' or a restart of this node";
        faults.onSuspended(keys.computeIfAbsent(suspended.id(), id -> new Object()), warning);
        faults.record(Unit.CONSUMER, warning, cause);
    }

    String titleOf(ConsumerState consumer) {
        String name =
                (jetStreamNames.apply(consumer.id()) + consumer.durableName() + " " + consumer.queueGroup()).strip();
        return "consumer " + (name.isEmpty() ? "#" + consumer.id() : name) + " of " + consumer.channel();
    }

    /** For an exception outside the work of any single consumer, as in a list. The gateway answers after its timeout. */
    void onRequestFault(String account, RuntimeException cause) {
        if (isFatal(cause)) {
            throw cause;
        }
        faults.record(Unit.REQUEST, "a request for JetStream consumers has failed account=" + account, cause);
    }

    @Override
    public void release(long member) {
        release.accept(member);
    }

    @Override
    public void onGone(long consumer) {
        Object key = keys.remove(consumer);
        if (key != null) {
            faults.onSuspensionEnded(key);
        }
    }

    void close() {
        keys.values().forEach(faults::onSuspensionEnded);
    }
}
