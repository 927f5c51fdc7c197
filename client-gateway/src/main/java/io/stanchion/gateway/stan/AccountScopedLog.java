package io.stanchion.gateway.stan;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.CloseSessionProto;
import io.stanchion.proto.command.CloseSubscriptionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.command.PingSessionProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SubscribeProto;
import java.util.function.Consumer;

/**
 * The log as the clients of one account use it. Qualifies the channels, client IDs and connection IDs in commands with the account, see
 * {@link QualifiedName}. So the rest of the service sees only unqualified names, and no client can refer to another account. A
 * {@link ChannelPublication} already has qualified names.
 *
 * @param account empty for the home account
 */
record AccountScopedLog(String account, ReplicatedLog log) implements ReplicatedLog {
    @Override
    public void append(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        log.append(fullName(channel), inAccount(command), onReply);
    }

    @Override
    public void appendWithNextBatch(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        log.appendWithNextBatch(fullName(channel), inAccount(command), onReply);
    }

    @Override
    public void flush() {
        log.flush();
    }

    private String fullName(String name) {
        return new QualifiedName(account, name).toString();
    }

    /** The same connection ID in two accounts means two sessions. As with {@link QualifiedName}, a slash in an ID names no other account. */
    static ByteString fullConnId(String account, ByteString connId) {
        boolean isFull = connId.isEmpty() || (account.isEmpty() && !hasSlash(connId));
        return isFull ? connId : ByteString.copyFromUtf8(account + '/').concat(connId);
    }

    private static boolean hasSlash(ByteString text) {
        for (int i = 0; i < text.size(); i++) {
            if (text.byteAt(i) == '/') {
                return true;
            }
        }
        return false;
    }

    /** Lists every command that a client can cause, so that a new command cannot stay unqualified by accident. */
    private CommandProto inAccount(CommandProto command) {
        CommandProto.Builder full = command.toBuilder();
        return switch (command.getCommandCase()) {
            case ACK, START_DELIVERY ->
                command; // they name a subscription, and ack inboxes are different in each account
            case TICK -> command;
            case OPEN_SESSION -> {
                OpenSessionProto open = command.getOpenSession();
                yield full.setOpenSession(open.toBuilder()
                                .setClientId(fullName(open.getClientId()))
                                .setConnId(fullConnId(account, open.getConnId())))
                        .build();
            }
            case CLOSE_SESSION -> {
                CloseSessionProto close = command.getCloseSession();
                yield full.setCloseSession(close.toBuilder().setClientId(fullName(close.getClientId())))
                        .build();
            }
            case PING_SESSION -> {
                PingSessionProto ping = command.getPingSession();
                yield full.setPingSession(ping.toBuilder().setConnId(fullConnId(account, ping.getConnId())))
                        .build();
            }
            case SUBSCRIBE -> {
                SubscribeProto subscribe = command.getSubscribe();
                yield full.setSubscribe(subscribe.toBuilder()
                                .setClientId(fullName(subscribe.getClientId()))
                                .setChannel(fullName(subscribe.getChannel())))
                        .build();
            }
            case CLOSE_SUBSCRIPTION -> {
                CloseSubscriptionProto close = command.getCloseSubscription();
                yield full.setCloseSubscription(close.toBuilder()
                                .setClientId(fullName(close.getClientId()))
                                .setChannel(fullName(close.getChannel())))
                        .build();
            }
            default -> throw new IllegalArgumentException("no client causes " + command.getCommandCase());
        };
    }

    /** Every message has names, so {@link StanPublishHandler} caches them already qualified. */
    @Override
    public void publish(ChannelPublication publication) {
        log.publish(publication);
    }

    @Override
    public Refusal.Code publishRefusal() {
        return log.publishRefusal();
    }

    @Override
    public boolean isSaturated() {
        return log.isSaturated();
    }
}
