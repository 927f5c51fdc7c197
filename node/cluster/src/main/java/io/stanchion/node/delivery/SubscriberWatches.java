package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.SortedSubjectIndex;
import io.stanchion.proto.SortedSubjectIndex.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a member when the subscribers of a subject may have changed. A member has one watch, which ends with its notification. So a client
 * that subscribes to {@code >} in a loop causes no more work than the members ask for. Owned by the thread {@code leader-term}.
 */
final class SubscriberWatches {
    /** With more unread changes, all members of the account are notified. */
    private static final int CHANGES_MAX = 1_024;

    private static final int MEMBERS_PER_TASK_MAX = 256;

    private final Function<String, Router> routers;
    private final BiConsumer<String, Runnable> tasks;
    private final LongConsumer onChanged;
    private final Map<String, AccountWatches> byAccount = new HashMap<>();
    private final Map<Long, Watch> byMember = new HashMap<>();

    private record Watch(AccountWatches watches, String key) {}

    /** @param tasks runs a task later on the owner's thread, in the time of an account; called on any thread */
    SubscriberWatches(Function<String, Router> routers, BiConsumer<String, Runnable> tasks, LongConsumer onChanged) {
        this.routers = routers;
        this.tasks = tasks;
        this.onChanged = onChanged;
    }

    /** Replaces the watch of a member. The subject has no wildcard. */
    void add(long member, String account, ByteString subject) {
        remove(member);
        Watch watch =
                new Watch(byAccount.computeIfAbsent(account, AccountWatches::new), SortedSubjectIndex.keyOf(subject));
        byMember.put(member, watch);
        watch.watches.add(watch.key, member);
    }

    void remove(long member) {
        Watch watch = byMember.remove(member);
        if (watch != null) {
            watch.watches.remove(watch.key, member);
        }
    }

    void close() {
        byAccount.values().forEach(watches -> watches.registration.close());
    }

    /** Shared with the threads that change subscriptions. Most changes concern no member, and do not reach the leader's thread. */
    private final class AccountWatches {
        private final SortedSubjectIndex members = new SortedSubjectIndex();
        private final Set<String> changedKeys = new LinkedHashSet<>();
        private final String account;
        private final ListenerRegistration registration;
        private boolean isScheduled;

        // The change whose members are being notified, and the last of them; null between two changes.
        private String prefix = "";
        private @Nullable Position cursor;

        AccountWatches(String account) {
            this.account = account;
            registration = routers.apply(account).observe(this::onInterest);
        }

        synchronized void add(String key, long member) {
            members.add(key, member);
        }

        synchronized void remove(String key, long member) {
            members.remove(key, member);
        }

        private synchronized void onInterest(Subject pattern) {
            String key = SortedSubjectIndex.keyOf(UnsafeByteOperations.unsafeWrap(pattern.array()));
            if (!members.within(key, Position.before(key)).isEmpty()) {
                changedKeys.add(changedKeys.size() < CHANGES_MAX ? key : "");
                schedule();
            }
        }

        private void schedule() {
            if (!isScheduled && (cursor != null || !changedKeys.isEmpty())) {
                isScheduled = true;
                tasks.accept(account, this::notifyMembers);
            }
        }

        private void notifyMembers() {
            for (long member : takeChanged()) {
                byMember.remove(member);
                onChanged.accept(member);
            }
        }

        private synchronized List<Long> takeChanged() {
            List<Long> taken = new ArrayList<>();
            while (taken.size() < MEMBERS_PER_TASK_MAX && (cursor != null || !changedKeys.isEmpty())) {
                if (cursor == null) {
                    Iterator<String> oldest = changedKeys.iterator();
                    prefix = oldest.next();
                    oldest.remove();
                    cursor = Position.before(prefix);
                }
                cursor = members.within(prefix, cursor).pollFirst();
                if (cursor != null) {
                    taken.add(cursor.id());
                }
            }
            isScheduled = false;
            schedule();
            return taken;
        }
    }
}
