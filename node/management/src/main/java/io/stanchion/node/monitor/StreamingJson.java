package io.stanchion.node.monitor;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.stanchion.raftsm.budget.MemoryStatus;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of the pages below {@code /streaming}, for {@link RecordJsonWriter}. Clients and channels are iterators, so that their subscriptions are
 * read only while the page is below its size limit.
 */
final class StreamingJson {
    private StreamingJson() {}

    record Head(String clusterId, String serverId, Instant now) {}

    record Range(long offset, long limit, long count, long total) {}

    record Storez(@JsonUnwrapped Head head, String type, StoreLimits limits, long totalMsgs, long totalBytes) {}

    record StoreLimits(
            long maxChannels,
            @JsonUnwrapped Limits defaults,
            @JsonInclude(NON_EMPTY) Map<String, Limits> channels) {
        static StoreLimits of(ReplicatedSettings settings) {
            Map<String, Limits> byPattern = new TreeMap<>();
            settings.limitsByPattern().forEach((pattern, limits) -> byPattern.put(pattern.text(), Limits.of(limits)));
            return new StoreLimits(settings.maxChannels(), Limits.of(settings.defaultLimits()), byPattern);
        }
    }

    record Limits(long maxMsgs, long maxBytes, long maxAge, long maxSubscriptions, long maxInactivity) {
        static Limits of(ChannelLimits limits) {
            return new Limits(
                    limits.maxMessages(),
                    limits.maxBytes(),
                    limits.maxAgeNanos(),
                    limits.maxSubscriptions(),
                    limits.maxInactivityNanos());
        }
    }

    record Memoryz(@JsonUnwrapped Head head, long maxMemory, MemoryPart state, MemoryPart pending) {}

    record MemoryPart(long bytes, long maxBytes, List<MemoryUser> users) {
        static MemoryPart of(MemoryStatus.Part part) {
            return new MemoryPart(
                    part.bytes(),
                    part.maxBytes(),
                    part.largestOwners().stream().map(MemoryUser::of).toList());
        }
    }

    @JsonInclude(NON_EMPTY)
    record MemoryUser(String account, String user, String source, long bytes) {
        static MemoryUser of(MemoryStatus.Holder holder) {
            long source = holder.owner().source();
            return new MemoryUser(
                    holder.owner().account(),
                    holder.owner().user(),
                    source == 0 ? "" : Long.toHexString(source),
                    holder.bytes());
        }
    }

    record Clientsz(@JsonUnwrapped Head head, @JsonUnwrapped Range range, Iterator<Client> clients) {}

    record Client(
            String id,
            String hbInbox,
            long subsCount,
            @JsonInclude(NON_EMPTY) Map<String, List<Subscription>> subscriptions) {}

    record ChannelNames(
            @JsonUnwrapped Head head,
            @JsonUnwrapped Range range,
            @JsonInclude(NON_EMPTY) List<String> names) {}

    record Channelsz(
            @JsonUnwrapped Head head,
            @JsonUnwrapped Range range,
            @JsonInclude(NON_EMPTY) Iterator<Channel> channels) {}

    /** @param limits null if the channel has those of {@code storez} */
    record Channel(
            String name,
            long msgs,
            long bytes,
            long firstSeq,
            long lastSeq,
            long subsCount,
            @JsonInclude(NON_EMPTY) List<Subscription> subscriptions,
            @Nullable Limits limits) {}

    record Subscription(
            String clientId,
            String inbox,
            String ackInbox,
            @JsonInclude(NON_EMPTY) String durableName,
            @JsonInclude(NON_EMPTY) String queueName,
            boolean isDurable,
            boolean isOffline,
            long maxInflight,
            long ackWait,
            long lastSent,
            long pendingCount,
            boolean isStalled) {}
}
