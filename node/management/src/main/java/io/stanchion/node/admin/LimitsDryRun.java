package io.stanchion.node.admin;

import static io.stanchion.node.admin.DryRunQueries.firstSequence;
import static io.stanchion.node.admin.HumanFormat.count;
import static io.stanchion.node.admin.HumanFormat.duration;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.LimitChannelRequest;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Says what new limits would delete. */
final class LimitsDryRun {
    private final LimitChannelRequest.Builder limits;
    private final List<String> sentences = new ArrayList<>();

    private LimitsDryRun(LimitChannelRequest.Builder limits) {
        this.limits = limits;
    }

    /** Also binds the request to the channel that is described. */
    static String describe(LimitChannelRequest.Builder limits, DryRunQueries queries) throws IOException {
        LimitsDryRun preview = new LimitsDryRun(limits);
        if (QualifiedPattern.of(limits.getChannel()).isWildcard()) {
            preview.describePattern(queries.channels(limits.getChannel()));
        } else {
            preview.describeChannel(queries.channel(limits.getChannel()), queries);
        }
        return String.join(" ", preview.sentences);
    }

    private void describeChannel(ChannelInfo channel, DryRunQueries queries) throws IOException {
        limits.setChannelId(channel.getChannelId());
        sentences.add("This changes the limits of channel %s, which stores %s."
                .formatted(channel.getName(), count(channel.getMessages(), "message")));
        if (limits.getMaxAgeMillis() > 0) {
            long expired = queries.firstYoungerThan(channel, limits.getMaxAgeMillis()) - firstSequence(channel);
            sentences.add(
                    "max_age deletes " + count(Math.min(expired, channel.getMessages()), "message") + " at once.");
        }
        describeLosses(List.of(channel));
    }

    private void describePattern(AdminReply found) {
        List<ChannelInfo> channels = found.getChannelsList();
        sentences.add("This changes the limits for %s, which matches %s with %s%s."
                .formatted(
                        limits.getChannel(),
                        count(channels.size(), "channel"),
                        count(
                                channels.stream()
                                        .mapToLong(ChannelInfo::getMessages)
                                        .sum(),
                                "message"),
                        found.getLeftOut() == 0
                                ? ""
                                : ", and " + found.getLeftOut() + " more that are not counted here"));
        if (limits.getMaxAgeMillis() > 0) {
            sentences.add(ofAge(limits.getMaxAgeMillis()));
        }
        describeLosses(channels);
        sentences.add("Channels with a more specific limit keep that limit, and may lose less.");
    }

    private void describeLosses(List<ChannelInfo> channels) {
        if (limits.getMaxMsgs() > 0) {
            sentences.add(ofMessages(excess(channels, ChannelInfo::getMessages, limits.getMaxMsgs())));
        }
        if (limits.getMaxBytes() > 0) {
            sentences.add(ofBytes(excess(channels, ChannelInfo::getBytes, limits.getMaxBytes())));
        }
        if (limits.getMaxInactivityMillis() > 0) {
            sentences.add("max_inactivity deletes a channel with its messages and durables when it is unused for "
                    + duration(limits.getMaxInactivityMillis()) + ".");
        }
        if (limits.getReset()) {
            sentences.add("The limits of the configuration and of patterns apply again. If they are lower, they delete"
                    + " messages at once.");
        }
    }

    static String ofAge(long limitMillis) {
        return "max_age deletes all messages that are older than " + duration(limitMillis) + ".";
    }

    static String ofMessages(long excess) {
        return "max_msgs deletes " + count(excess, "message") + " at once.";
    }

    static String ofBytes(long excess) {
        return "max_bytes deletes about " + count(excess, "byte") + " of the oldest messages at once.";
    }

    private static long excess(List<ChannelInfo> channels, ToLongFunction<ChannelInfo> amount, long limit) {
        return channels.stream()
                .mapToLong(channel -> Math.max(0, amount.applyAsLong(channel) - limit))
                .sum();
    }
}
