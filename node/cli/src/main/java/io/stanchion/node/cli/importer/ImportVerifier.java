package io.stanchion.node.cli.importer;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.ConsumerName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares the messages and durables of an old server with those of the cluster. It changes neither. */
public final class ImportVerifier {
    /** The number of differences listed for each channel. The rest is only counted. */
    static final int NAMED_MAX = 10;

    private final TargetReader target;
    private final String channel;
    private final MessageComparison messages;
    private final List<String> named = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private long differences;
    private int durables;

    /**
     * The outcome for one channel.
     *
     * @param messages that both sides have, and so for durables
     * @param named the first differences, in sentences
     * @param notes one for each durable whose position could not be compared
     */
    public record Result(
            String channel, long messages, int durables, long differences, List<String> named, List<String> notes) {}

    private ImportVerifier(TargetReader target, String channel) {
        this.target = target;
        this.channel = channel;
        this.messages = new MessageComparison(channel, target, this::differ);
    }

    /** @param results receives each channel's result as soon as the channel is compared */
    public static void compare(OldStore store, ReadOptions options, TargetReader target, Consumer<Result> results)
            throws IOException, InterruptedException {
        List<String> channels = store.channels();
        for (String channel : channels) {
            ImportVerifier importVerifier = new ImportVerifier(target, channel);
            if (importVerifier.find() != null) {
                importVerifier.compare(store, options);
            }
            results.accept(importVerifier.result());
        }
        findSurplus(channels, target, results);
    }

    /** @param results receives each channel's result as soon as the channel is compared */
    public static void compare(LiveSourceServer server, TargetReader target, Consumer<Result> results)
            throws IOException, InterruptedException {
        Set<String> channels =
                server.channels(server.channels(List.of()).keySet()).keySet();
        for (String channel : channels) {
            ImportVerifier importVerifier = new ImportVerifier(target, channel);
            if (importVerifier.find() != null) {
                importVerifier.compare(server);
            }
            results.accept(importVerifier.result());
        }
        findSurplus(channels, target, results);
    }

    private static void findSurplus(Collection<String> originals, TargetReader target, Consumer<Result> results)
            throws IOException {
        Set<String> known = Set.copyOf(originals);
        for (String channel : target.channels()) {
            if (!known.contains(channel)) {
                results.accept(new Result(channel, 0, 0, 1, List.of("the channel is only here"), List.of()));
            }
        }
    }

    private @Nullable ChannelInfo find() throws IOException {
        ChannelInfo here = target.channel(channel);
        if (here == null) {
            differ("the channel is missing here");
        }
        return here;
    }

    private void compare(OldStore store, ReadOptions options) throws IOException, InterruptedException {
        try (OldChannelMessages originals = store.messages(channel, options, note -> {})) {
            messages.run(originals::next);
            Map<ConsumerName, ConsumerInfo> copies = target.durables(channel);
            ChannelInfo here = find();
            if (here == null) {
                return;
            }
            messages.missingFrom(1).forEach(range -> differ(range + " missing here"));
            messages.surplusWithin(1, Long.MAX_VALUE).forEach(range -> differ(range + " only here"));
            long last = store.contents(channel, options).kept().last();
            compareLast(here, last);
            if (!store.leavesDurables()) {
                for (StoredDurable durable : store.durables(channel, last, options, note -> {})) {
                    ConsumerName name =
                            ConsumerName.of(durable.clientId(), durable.durableName(), durable.queueGroup());
                    ConsumerInfo copy = take(copies, name);
                    if (copy != null) {
                        comparePosition(durable, copy, firstOf(here));
                    }
                }
                copies.keySet().forEach(name -> differ(SourceDurable.describe(name) + " is only here"));
            }
        } catch (CorruptFileException e) {
            differ("cannot be compared: " + e.getMessage());
        }
    }

    /** Messages expire on both sides meanwhile. So a message that one side lacks only counts if the other side still has it afterwards. */
    private void compare(LiveSourceServer server) throws IOException, InterruptedException {
        SourceChannel before = server.channel(channel);
        messages.run(server.messages(before, 1)::next);
        Map<ConsumerName, ConsumerInfo> copies = target.durables(channel);
        ChannelInfo here = find();
        if (here == null) {
            return;
        }
        SourceChannel after = server.channel(channel);
        messages.missingFrom(after.first()).forEach(range -> differ(range + " missing here"));
        messages.surplusWithin(firstOf(here), before.first() - 1).forEach(range -> differ(range + " only here"));
        messages.surplusWithin(after.first(), Long.MAX_VALUE).forEach(range -> differ(range + " only here"));
        compareLast(here, after.last());
        long first = Math.max(firstOf(here), after.first());
        for (SourceDurable durable : after.durables()) {
            ConsumerInfo copy = take(copies, durable.name());
            if (copy != null && durable.pending() == 0) {
                comparePosition(AckFloor.of(durable).position(first, after.last()), copy, first);
            } else if (copy != null) {
                compareBound(durable, copy, first);
            }
        }
        copies.keySet().forEach(name -> differ(SourceDurable.describe(name) + " is only here"));
    }

    /** A channel without messages has a last sequence, too. */
    private void compareLast(ChannelInfo here, long last) {
        if (differences == 0 && here.getLastSequence() != last) {
            differ("the last sequence is " + here.getLastSequence() + " here, and " + last + " at the old server");
        }
    }

    private static long firstOf(ChannelInfo channel) {
        return channel.getMessages() == 0 ? channel.getLastSequence() + 1 : channel.getFirstSequence();
    }

    private @Nullable ConsumerInfo take(Map<ConsumerName, ConsumerInfo> copies, ConsumerName name) {
        ConsumerInfo copy = copies.remove(name);
        if (copy == null) {
            differ(SourceDurable.describe(name) + " is missing here");
        } else {
            durables++;
        }
        return copy;
    }

    /** Compares the first unacknowledged message, and how many later ones are acknowledged. Messages before {@code first} do not count. */
    private void comparePosition(StoredDurable original, ConsumerInfo copy, long first) {
        long lastSent = Math.max(first - 1, Math.min(original.lastSent(), copy.getLastSequence()));
        long resumesAt = lastSent + 1;
        long pending = 0;
        SequenceRanges ranges = original.pending();
        for (int i = 0; i < ranges.ranges(); i++) {
            long from = Math.max(ranges.first(i), first);
            long to = Math.min(ranges.last(i), lastSent);
            if (from <= to) {
                resumesAt = Math.min(resumesAt, from);
                pending += to - from + 1;
            }
        }
        long acknowledged = lastSent - resumesAt + 1 - pending;
        long resumesHereAt = Math.max(first, copy.getFirstUnacknowledged());
        long acknowledgedHere = copy.getLastSequence() - copy.getFirstUnacknowledged() + 1 - copy.getLag();
        if (resumesHereAt != resumesAt) {
            differ(original.name() + " continues with message " + resumesHereAt + " here, and with " + resumesAt
                    + " at the old server");
        } else if (acknowledgedHere != acknowledged) {
            differ(original.name() + " has acknowledged " + count(acknowledgedHere, "message") + " after message "
                    + resumesAt + " here, and " + acknowledged + " at the old server");
        }
    }

    /** A running server does not show which messages are pending. The oldest one is at least as old as their number says. */
    private void compareBound(SourceDurable original, ConsumerInfo copy, long first) {
        String name = SourceDurable.describe(original.name());
        long bound = Math.max(first, original.lastSent() - original.pending() + 1);
        long resumesHereAt = Math.max(first, copy.getFirstUnacknowledged());
        if (resumesHereAt > bound) {
            differ(name + " continues with message " + resumesHereAt + " here, and with " + bound
                    + " or an earlier one at the old server");
        } else {
            notes.add(name + " continues with message " + resumesHereAt + " here. The old server does not show which "
                    + count(original.pending(), "message") + " up to " + original.lastSent()
                    + (original.pending() == 1 ? " is" : " are") + " unacknowledged");
        }
    }

    private void differ(String sentence) {
        if (differences++ < NAMED_MAX) {
            named.add(sentence);
        }
    }

    private Result result() {
        return new Result(channel, messages.compared(), durables, differences, named, notes);
    }
}
