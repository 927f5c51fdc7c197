package io.stanchion.node.cli.importer;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.proto.GoDuration;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ImportLimitsRequest;
import io.stanchion.proto.admin.LimitsInfo;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The limits of the cluster that receives an import. They are compared with the old store before anything is changed. */
public final class TargetLimits {
    /** Keeps a request and its reply small. */
    private static final int CHANNELS_PER_REQUEST = 1_000;

    private final Map<String, ChannelInfo> channels = new TreeMap<>();
    private final boolean mayDrop;
    private long existingChannels;
    private long channelsMax;

    /** Asks the cluster. */
    @FunctionalInterface
    public interface Query {
        AdminReply ask(AdminRequest.Builder request) throws IOException;
    }

    private TargetLimits(boolean mayDrop) {
        this.mayDrop = mayDrop;
    }

    /**
     * @param account that gets the channels; empty for the home account
     * @param mayDrop whether the operator accepts that the limits drop messages, channels and durables
     */
    public static TargetLimits ask(OldStore store, String account, boolean mayDrop, Query cluster) throws IOException {
        TargetLimits limits = new TargetLimits(mayDrop);
        List<String> names = store.channels();
        for (int from = 0; from < names.size(); from += CHANNELS_PER_REQUEST) {
            ImportLimitsRequest.Builder request = ImportLimitsRequest.newBuilder()
                    .setAccount(account)
                    .addAllChannels(names.subList(from, Math.min(names.size(), from + CHANNELS_PER_REQUEST)));
            AdminReply reply = cluster.ask(AdminRequest.newBuilder().setImportLimits(request));
            reply.getChannelsList().forEach(channel -> limits.channels.put(channel.getName(), channel));
            limits.existingChannels = reply.getAccountChannels();
            limits.channelsMax = reply.getMaxChannels();
        }
        return limits;
    }

    /** @throws IOException with a line for each limit that would drop something, unless the operator accepts that */
    public void check(OldStore store, ReadOptions options) throws IOException {
        if (mayDrop) {
            return;
        }
        List<String> losses = new ArrayList<>();
        long needed = existingChannels
                + channels.values().stream()
                        .filter(channel -> channel.getChannelId() == 0)
                        .count();
        if (channelsMax > 0 && needed > channelsMax) {
            losses.add("the import needs " + needed + " channels, including the " + existingChannels
                    + (existingChannels == 1 ? " that exists" : " that exist") + " here; max_channels is "
                    + channelsMax);
        }
        for (ChannelInfo channel : channels.values()) {
            losses.addAll(lossesOf(channel, store, options));
        }
        if (!losses.isEmpty()) {
            throw new IOException("nothing was imported. The limits of this cluster would drop data:\n  "
                    + String.join("\n  ", losses)
                    + "\nRaise them in store_limits of the configuration, or with \"stanchion limit-channel\", and import again."
                    + " To accept the loss, use --drop-over-limits");
        }
    }

    private static List<String> lossesOf(ChannelInfo channel, OldStore store, ReadOptions options) throws IOException {
        List<String> losses = new ArrayList<>();
        try {
            OldMessageRange old = store.contents(channel.getName(), options).kept();
            checkMessages(store, channel, old, options).ifPresent(losses::add);
            int durables = store.durables(channel.getName(), old.last(), options, note -> {})
                    .size();
            long max = channel.getLimits().getMaxSubs();
            if (max > 0 && durables > max) {
                losses.add("channel " + channel.getName() + " has " + durables + " durables; max_subs is " + max);
            }
            return losses;
        } catch (CorruptFileException | NoSuchFileException e) {
            return losses; // the import reports this beside the channel, and moves the other channels
        }
    }

    private static Optional<String> checkMessages(
            OldStore store, ChannelInfo channel, OldMessageRange old, ReadOptions options) throws IOException {
        LimitsInfo limits = channel.getLimits();
        Retention retention = new Retention(
                limits.getMaxMsgs(), limits.getMaxBytes(), TimeUnit.MILLISECONDS.toNanos(limits.getMaxAgeMillis()));
        OldMessageRange kept = store.retained(channel.getName(), old, retention, OldMessageRange::bytes, options);
        if (kept.equals(old)) {
            return Optional.empty();
        }
        List<String> causes = new ArrayList<>();
        if (retention.messagesMax() > 0 && old.messages() > retention.messagesMax()) {
            causes.add("max_msgs is " + retention.messagesMax());
        }
        if (retention.bytesMax() > 0 && old.bytes() > retention.bytesMax()) {
            causes.add("max_bytes is " + retention.bytesMax() + ", and they have " + old.bytes() + " bytes");
        }
        if (retention.ageNanosMax() > 0) {
            causes.add("max_age is " + GoDuration.print(Duration.ofNanos(retention.ageNanosMax())));
        }
        return Optional.of("channel " + channel.getName() + " would lose " + (old.messages() - kept.messages())
                + " of its " + count(old.messages(), "message") + " (" + old.first() + " to " + (kept.first() - 1)
                + "); "
                + String.join("; ", causes));
    }

    boolean mayDrop() {
        return mayDrop;
    }

    /** Whether messages of a channel may be gone at the end of the import. With an age limit, some can expire after the check. */
    boolean mayDropMessages(String channel) {
        return mayDrop
                || channels.getOrDefault(channel, ChannelInfo.getDefaultInstance())
                                .getLimits()
                                .getMaxAgeMillis()
                        > 0;
    }
}
