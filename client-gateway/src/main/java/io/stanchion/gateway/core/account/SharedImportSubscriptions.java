package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.gateway.core.trace.TraceAware;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the subjects of an account's streams that have no memory for a subscription of their own in each import. They share one subscription to
 * the whole import, and are matched afterwards. The price is that the exporter's links also send the messages that no stream takes. Thread-safe.
 */
final class SharedImportSubscriptions {
    private static final Logger log = LoggerFactory.getLogger(SharedImportSubscriptions.class);

    private final String account;

    // Guarded by this
    private final Map<ImportedStream, SubscriptionHandle> byImport = new HashMap<>();
    private Set<ImportedStream> imports = Set.of();
    private int members;
    private boolean hasLogged;

    /** Only for matching the subjects of the members. Null while there are none. */
    private @Nullable Router subjects;

    /** Marks a subject in {@link #subjects}, where nobody publishes. */
    private record Member(Function<ImportedStream, @Nullable Subscriber> streamFor) implements Subscriber {
        @Override
        public boolean deliver(Message message) {
            return false;
        }
    }

    SharedImportSubscriptions(String account) {
        this.account = account;
    }

    /** @param streamFor gives the receiver for an import, or null if the subject has its own subscription there; called on the threads of publishers */
    synchronized SubscriptionHandle join(Subject pattern, Function<ImportedStream, @Nullable Subscriber> streamFor) {
        if (!hasLogged) {
            hasLogged = true;
            log.info(
                    "streams subscribe to whole imports for lack of memory; they miss nothing, but links of the exporters may send more messages account={}",
                    account);
        }
        subjects = subjects == null ? new Router() : subjects;
        members++;
        SubscriptionHandle member = subjects.subscribe(pattern, null, SubscriptionScope.STREAM, new Member(streamFor));
        return () -> leave(member);
    }

    private synchronized void leave(SubscriptionHandle member) {
        member.close();
        if (--members == 0) {
            subjects = null;
            byImport.values().forEach(SubscriptionHandle::close);
            byImport.clear();
        }
    }

    /** Subscribes to an import that a member needs, unless the import was removed meanwhile. */
    synchronized void cover(ImportedStream imported) {
        Router patterns = subjects;
        if (patterns != null && imports.contains(imported)) {
            byImport.computeIfAbsent(
                    imported,
                    first -> imported.subscribe(
                            imported.definition().mapping().target(),
                            null,
                            SubscriptionScope.STREAM,
                            new Matching(imported, patterns)));
        }
    }

    synchronized void setImports(List<ImportedStream> changed) {
        imports = Set.copyOf(changed);
        byImport.forEach((imported, subscription) -> {
            if (!imports.contains(imported)) {
                subscription.close();
            }
        });
        byImport.keySet().retainAll(imports);
    }

    private static final class Matching implements Subscriber, TraceAware {
        private final ImportedStream imported;
        private final Router patterns;

        /** All streams wait for the same log, so any of them tells whether it is saturated. */
        private volatile BooleanSupplier isLatestWritable = () -> true;

        Matching(ImportedStream imported, Router patterns) {
            this.imported = imported;
            this.patterns = patterns;
        }

        private List<Subscriber> streamsOf(Subject subject) {
            List<Subscriber> streams = new ArrayList<>(1);
            patterns.forEachPlain(subject, found -> {
                Subscriber stream = ((Member) found).streamFor.apply(imported);
                if (stream != null) {
                    streams.add(stream);
                }
            });
            return streams;
        }

        private boolean deliver(Subject subject, Predicate<Subscriber> delivery) {
            boolean isTaken = false;
            for (Subscriber stream : streamsOf(subject)) {
                isLatestWritable = stream::isWritable;
                isTaken |= delivery.test(stream);
            }
            return isTaken;
        }

        @Override
        public boolean deliver(Message message) {
            return deliver(message.subject(), stream -> stream.deliver(message));
        }

        @Override
        public boolean deliver(Message message, MessageTrace trace) {
            return deliver(message.subject(), stream -> trace.deliver(stream, message));
        }

        @Override
        public boolean storesDeliveriesTo(Subject subject) {
            return streamsOf(subject).stream().anyMatch(stream -> stream.storesDeliveriesTo(subject));
        }

        @Override
        public boolean isWritable() {
            return isLatestWritable.getAsBoolean();
        }
    }
}
