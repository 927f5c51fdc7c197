package io.stanchion.proto;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.JetStreamSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Which channels JetStream shows as streams, by the setting {@code jetstream.expose}. Immutable. */
public final class ChannelExposure {
    private final String homeAccount;

    /** By the name of the account. */
    private final Map<String, List<String>> patterns;

    private final Map<String, SubjectFilter> filters = new TreeMap<>();

    public ChannelExposure(JetStreamSettings settings) {
        homeAccount = settings.getHomeAccount();
        patterns = settings.getExposeList().stream()
                .map(QualifiedName::of)
                .collect(Collectors.groupingBy(
                        this::accountOf, Collectors.mapping(QualifiedName::name, Collectors.toList())));
        patterns.forEach((account, ofAccount) -> filters.put(account, SubjectFilter.of(ofAccount)));
    }

    /** The name under which JetStream knows the account of a channel. */
    public String accountOf(QualifiedName channel) {
        return channel.account().equals(QualifiedName.HOME) ? homeAccount : channel.account();
    }

    /** The name in the log of a channel of this account. */
    public QualifiedName qualify(String account, String channel) {
        return new QualifiedName(account.equals(homeAccount) ? QualifiedName.HOME : account, channel);
    }

    /** Whether any channel of this account is exposed. */
    public boolean includesAnyOf(String account) {
        return filters.containsKey(account);
    }

    public List<String> patternsOf(String account) {
        return patterns.getOrDefault(account, List.of());
    }

    public boolean includes(String account, String channel) {
        SubjectFilter filter = filters.get(account);
        return filter != null && canInclude(channel) && filter.matches(ByteString.copyFromUtf8(channel));
    }

    public boolean includes(QualifiedName channel) {
        return includes(accountOf(channel), channel.name());
    }

    /**
     * Whether a channel of this name may capture the subject of this name. Any client can create a channel, so no channel may capture
     * inboxes or the requests to a service.
     */
    public static boolean canInclude(String channel) {
        return !channel.startsWith("_")
                && !channel.startsWith("$")
                && channel.chars().allMatch(c -> c > ' ');
    }
}
