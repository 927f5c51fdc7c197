package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.account.AccountSubscriptions;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.JetStreamChannelView;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.gateway.service.PrefetchedDeliveries;
import io.stanchion.gateway.service.StreamLog;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.LeaderRequest;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The dependencies of the JetStream service of one account. The suppliers are called on any thread, and must not block.
 *
 * @param hasStrictPermissions whether streams and consumers may read and publish only what their creator may
 * @param payloadMaxBytes the lower {@code max_payload} of the node and of the account
 * @param cluster the Raft group as this node knows it, with all members
 */
public record JetStreamContext(
        String account,
        AccountSubscriptions subscriptions,
        StreamLog log,
        LeaderRpcClient leader,
        PrefetchedDeliveries prefetched,
        Timers timers,
        Supplier<JetStreamSettings> settings,
        BooleanSupplier hasStrictPermissions,
        IntSupplier payloadMaxBytes,
        Supplier<ClusterInfo> cluster,
        JetStreamChannelView exposed,
        SystemAdvisories system,
        JetStreamResources resources) {

    public Router router() {
        return subscriptions.router();
    }

    PublisherIds publishers() {
        return resources.publishers(account);
    }

    ChannelAuthorizer channelAccess() {
        return new ChannelAuthorizer(router(), exposed);
    }

    LeaderRequest.Builder newRequest(Login login) {
        return LeaderRequest.newBuilder().setAccount(account).setUser(login.user());
    }

    MemoryCharge newCharge(PublishingClient sender) {
        return resources.newCharge(ClientMemoryQuota.Owner.of(account, sender.user(), sender.source()));
    }
}
