package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Relay;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * The service imports that a published message has passed. Imports can form cycles, and several can match one subject at each step.
 * So all copies of a message share one count of hops, which bounds the work for one publish. Owned by the thread that publishes the message.
 */
final class ImportPath {
    /** Maximum number of hops from the publisher to one subscriber. */
    static final int LENGTH_MAX = Relay.CHAIN_MAX;

    /** Maximum number of hops of all copies of one message together. */
    static final int HOPS_MAX = 64;

    /** The router delivers a message to the matching imports in sequence, and all of them need the same hop count. */
    private static final ThreadLocal<@Nullable Hops> LATEST = new ThreadLocal<>();

    private final Hops hops;
    private final @Nullable ImportPath before;
    private final @Nullable ImportedService service;
    private final int length;

    private static final class Hops {
        private final WeakReference<Message> published;
        private int count;

        Hops(Message published) {
            this.published = new WeakReference<>(published);
        }
    }

    private ImportPath(Hops hops, @Nullable ImportPath before, @Nullable ImportedService service) {
        this.hops = hops;
        this.before = before;
        this.service = service;
        this.length = before == null ? 0 : before.length + 1;
    }

    /** The path by which this message arrived; empty if the message is still in its publisher's account. */
    static ImportPath of(Message message) {
        if (message.sender() instanceof ImportedService.Requester requester) {
            return requester.path();
        }
        Hops hops = LATEST.get();
        if (hops == null || !hops.published.refersTo(message)) {
            hops = new Hops(message);
            LATEST.set(hops);
        }
        return new ImportPath(hops, null, null);
    }

    /** The pattern in the publisher's account that leads to this pattern along the path; null if there is none, as after the hop of a reply. */
    @Nullable
    Subject toPublisher(Subject pattern) {
        if (before == null) {
            return pattern;
        }
        Subject imported = service == null ? null : service.toImporter(pattern);
        return imported == null ? null : before.toPublisher(imported);
    }

    boolean contains(ImportedService other) {
        return other.equals(service) || (before != null && before.contains(other));
    }

    /**
     * Counts a hop. Returns the longer path, or null if the message has reached a limit.
     *
     * @param next null for the hop of a reply
     */
    @Nullable
    ImportPath tryExtend(@Nullable ImportedService next) {
        if (length == LENGTH_MAX || hops.count == HOPS_MAX) {
            return null;
        }
        hops.count++;
        return new ImportPath(hops, this, next);
    }
}
