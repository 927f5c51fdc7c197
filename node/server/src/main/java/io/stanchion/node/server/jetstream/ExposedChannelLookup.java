package io.stanchion.node.server.jetstream;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.service.JetStreamChannelView;
import io.stanchion.gateway.stan.ChannelNames;
import io.stanchion.proto.ChannelExposure;
import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the replica of this node has made of the channels of one account. Thread-safe. */
final class ExposedChannelLookup implements JetStreamChannelView {
    private final String account;
    private final StreamCatalog catalog;
    private final Supplier<ChannelExposure> exposure;

    ExposedChannelLookup(String account, StreamCatalog catalog, Supplier<ChannelExposure> exposure) {
        this.account = account;
        this.catalog = catalog;
        this.exposure = exposure;
    }

    /** A stream can outlast the pattern that has exposed its channel. */
    @Override
    public boolean isExposed(String channel) {
        return exposure.get().includes(account, channel) || catalog.hasChannel(account, channel);
    }

    @Override
    public List<Subject> exposedWithin(Subject pattern) {
        return exposure.get().patternsOf(account).stream()
                .map(exposed -> Subject.of(exposed).intersect(pattern))
                .filter(common -> common != null && ChannelExposure.canInclude(common.toString()))
                .toList();
    }

    @Override
    public @Nullable String viewedStream(String channel) {
        return catalog.hasChannel(account, channel) ? null : catalog.streamTaking(account, channel);
    }

    @Override
    public boolean mayBeChannel(String stream) {
        StreamConfig known = catalog.find(account, stream);
        if (known != null) {
            return !known.getChannel().isEmpty();
        }
        String channel = ExposedNames.channelOf(stream);
        return channel == null
                ? ExposedNames.isHashed(stream) && exposure.get().includesAnyOf(account)
                : exposure.get().includes(account, channel);
    }

    @Override
    public @Nullable String channelOf(String stream) {
        StreamConfig known = catalog.find(account, stream);
        return known == null ? ExposedNames.channelOf(stream) : known.getChannel();
    }

    @Override
    public @Nullable Subject patternThatCreates(Subject channel) {
        ChannelExposure present = exposure.get();
        if (!present.includesAnyOf(account)) {
            return null;
        }
        String name = channel.toString();
        if (!present.includes(account, name)
                || !ChannelNames.isValid(name)
                || !Subject.of(name).equals(channel)) {
            return null;
        }
        return present.patternsOf(account).stream()
                .map(Subject::of)
                .filter(pattern -> pattern.matches(channel))
                .findFirst()
                .orElse(null);
    }
}
