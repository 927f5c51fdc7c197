package io.stanchion.raftsm.model.limits;

import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.ChannelExposure;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The replicated settings of JetStream, with an index of the limits of accounts. Immutable. */
public final class JetStreamLimits {
    public static final JetStreamLimits OFF = new JetStreamLimits(JetStreamSettings.getDefaultInstance());

    private final JetStreamSettings settings;
    private final ChannelExposure exposure;
    private final Map<String, JetStreamAccountLimits> byAccount = new TreeMap<>();

    public JetStreamLimits(JetStreamSettings settings) {
        this.settings = settings;
        exposure = new ChannelExposure(settings);
        settings.getAccountsList().forEach(limits -> byAccount.put(limits.getAccount(), limits));
    }

    public JetStreamSettings settings() {
        return settings;
    }

    public ChannelExposure exposure() {
        return exposure;
    }

    /** The limits of an account; {@link AccountLimits#UNLIMITED} if it has none of its own. */
    public JetStreamAccountLimits of(String account) {
        return byAccount.getOrDefault(account, AccountLimits.UNLIMITED);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JetStreamLimits limits && settings.equals(limits.settings);
    }

    @Override
    public int hashCode() {
        return settings.hashCode();
    }
}
