package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.account.AccountSubscriptions;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.gateway.service.StreamLog;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Gives other protocols the paths of a {@link JetStreamService}. Thread-safe. */
record AccountStreams(JetStreamContext context, ApiResponseSender responses, Predicate<String> isKnown)
        implements StreamAccess {
    @Override
    public String account() {
        return context.account();
    }

    @Override
    public String domain() {
        return context.settings().get().getDomain();
    }

    @Override
    public Router router() {
        return context.router();
    }

    @Override
    public AccountSubscriptions subscriptions() {
        return context.subscriptions();
    }

    @Override
    public void answer(Message published, String stream, CompletableFuture<Long> sequence) {
        ReplyAddress to = ReplyAddress.of(published);
        if (to != null) {
            JetStreamPubAckEncoder acks = new JetStreamPubAckEncoder(stream, domain());
            var unused = sequence.whenComplete((stored, failure) -> responses.send(
                    to,
                    failure == null
                            ? acks.stored(stored, "")
                            : acks.refused(JetStreamError.STORE_FAILED.with(
                                    String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure)
                                            .getMessage())))));
        }
    }

    @Override
    public StreamLog log() {
        return context.log();
    }

    @Override
    public LeaderRpcClient leader() {
        return context.leader();
    }

    @Override
    public void append(CommandProto command, PublishingClient client, Consumer<ReplyProto> onReply) {
        JetStreamResources resources = context.resources();
        ApiCommandLimiter commands = resources.commands();
        ClientMemoryQuota.Owner user = ClientMemoryQuota.Owner.of(account(), client.user(), client.source());
        resources.execute(
                account(),
                user,
                () -> commands.add(
                        user,
                        release -> log().append(ReplicatedLog.NO_CHANNEL, command, reply -> {
                            resources.execute(account(), commands, release);
                            onReply.accept(reply);
                        })));
    }

    @Override
    public int payloadMaxBytes() {
        return context.payloadMaxBytes().getAsInt();
    }

    @Override
    public boolean hasClusterStorageLimit() {
        return context.settings().get().getMaxStorageBytes() > 0;
    }

    @Override
    public boolean hasStream(String name) {
        return isKnown.test(name);
    }

    @Override
    public String publisherOf(PublishingClient client) {
        return context.publishers().of(client).name();
    }

    @Override
    public void acknowledge(String stream, String consumer, long sequence, PublishingClient client) {
        AckBatch batch = AckBatch.of(context, responses, stream, consumer, client);
        batch.addPlain(sequence);
        if (batch.releaseNext(sequence)) {
            batch.sendLater();
        } else {
            AckBatch.sendAllSoon();
        }
    }

    @Override
    public MemoryCharge newCharge(PublishingClient client) {
        return context.newCharge(client);
    }
}
