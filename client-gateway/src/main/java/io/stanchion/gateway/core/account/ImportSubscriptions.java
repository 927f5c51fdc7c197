package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.Interest;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.flow.FanOutQueue;
import io.stanchion.gateway.core.memory.ShrinkingMap;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one account to imported streams. They are in the router of the exporter, whose publishers spend time on each match. So
 * about 512 plain subscriptions and 512 queue groups may match one subject there. Further plain subscriptions share a relay, which serves them
 * from the importer's {@link FanOutQueue}. Further queue groups are refused, because the publisher's node must choose a member of each.
 * Thread-safe; its lock is taken before those of the routers.
 */
final class ImportSubscriptions {
    private final FanOutQueue fanOut;

    // Guarded by this.
    private final OverlapLimit plain = new OverlapLimit();
    private final OverlapLimit groups = new OverlapLimit();
    private final Map<Group, Integer> groupSizes = new ShrinkingMap<>();
    private final Map<Source, Relay> relays = new ShrinkingMap<>();

    private record Group(Subject exported, Subject name) {}

    private record Source(ImportedStream stream, Subject exported) {}

    private record Member(Subject pattern, Subscriber subscriber) {}

    ImportSubscriptions(FanOutQueue fanOut) {
        this.fanOut = fanOut;
    }

    synchronized boolean hasRoomForGroup(Subject exported, Subject name) {
        return groupSizes.containsKey(new Group(exported, name)) || groups.hasRoomFor(exported);
    }

    /** Subscribes to the part of an import that a client's pattern covers. Returns null if there is no overlap. */
    @Nullable
    Interest subscribe(ImportedStream stream, Subject pattern, @Nullable Subject queueGroup, Subscriber subscriber) {
        Subject exported = stream.exportedPattern(pattern);
        if (exported == null) {
            return null;
        }
        if (queueGroup != null) {
            Group group = new Group(exported, queueGroup);
            join(group);
            return whenClosed(stream.subscribe(exported, queueGroup, subscriber), () -> leave(group));
        }
        if (tryAddPlain(exported)) {
            return whenClosed(stream.subscribe(exported, null, subscriber), () -> removePlain(exported));
        }
        Source source = new Source(stream, Objects.requireNonNull(stream.exportedPattern(widened(pattern))));
        return addToRelay(source, new Member(pattern, subscriber));
    }

    private static Interest whenClosed(Interest interest, Runnable release) {
        AtomicBoolean isClosed = new AtomicBoolean();
        return () -> {
            if (!isClosed.getAndSet(true)) {
                interest.close();
                release.run();
            }
        };
    }

    private synchronized void join(Group group) {
        if (OverlapLimit.count(groupSizes, group, 1) == 1) {
            groups.add(group.exported);
        }
    }

    private synchronized void leave(Group group) {
        if (OverlapLimit.count(groupSizes, group, -1) == 0) {
            groups.remove(group.exported);
        }
    }

    private synchronized boolean tryAddPlain(Subject exported) {
        boolean hasRoom = plain.hasRoomFor(exported);
        if (hasRoom) {
            plain.add(exported);
        }
        return hasRoom;
    }

    private synchronized void removePlain(Subject exported) {
        plain.remove(exported);
    }

    /** Makes {@code a.>} of {@code a.*.c}, so that a subject matches about one relay for each of its tokens. */
    private static Subject widened(Subject pattern) {
        for (int from = 0; from < pattern.length(); from = pattern.tokenEnd(from) + 1) {
            if (pattern.isToken('*', from, pattern.tokenEnd(from))) {
                byte[] wide = Arrays.copyOf(pattern.array(), from + 1);
                wide[from] = '>';
                return Subject.ofBytes(wide);
            }
        }
        return pattern;
    }

    private synchronized Interest addToRelay(Source source, Member member) {
        Relay relay = relays.computeIfAbsent(source, Relay::new);
        Object key = new Object();
        relay.members.put(key, member);
        return () -> relay.remove(key);
    }

    /** One subscription in the exporting account for many in this account. */
    private final class Relay implements Subscriber {
        /** Guarded by the lock of the outer class. */
        private final Map<Object, Member> members = new ShrinkingMap<>();

        private final Source source;
        private final Interest interest;

        Relay(Source source) {
            this.source = source;
            this.interest = source.stream.subscribe(source.exported, null, this);
        }

        @Override
        public boolean deliver(Message message) {
            fanOut.add(message, this::deliverToMembers);
            return true;
        }

        @Override
        public boolean isWritable() {
            return fanOut.isWritable();
        }

        private void deliverToMembers(Message message) {
            List<Member> present;
            synchronized (ImportSubscriptions.this) {
                present = List.copyOf(members.values());
            }
            for (Member member : present) {
                if (member.pattern.matches(message.subject())) {
                    member.subscriber.deliver(message);
                }
            }
        }

        void remove(Object key) {
            synchronized (ImportSubscriptions.this) {
                if (members.remove(key) != null && members.isEmpty()) {
                    relays.remove(source);
                    interest.close();
                }
            }
        }
    }
}
