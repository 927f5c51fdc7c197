package io.stanchion.raftsm.command;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.stanchion.platform.Platform;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.Subscription;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The kind of a command, and what it names. Uses the field names of the schema, so it covers new commands too. Too slow for each command.
 *
 * @param noun stream, channel or client; empty if the command names none
 * @param name with its account, as in {@link QualifiedName}
 */
record CommandTarget(String kind, String noun, String name) {
    private static final int PRINTED_CHARS_MAX = 300;

    static CommandTarget of(CommandProto command) {
        FieldDescriptor field = CommandProto.getDescriptor()
                .findFieldByNumber(command.getCommandCase().getNumber());
        if (field == null || !(command.getField(field) instanceof Message body)) {
            return new CommandTarget("unknown", "", "");
        }
        String kind = command.hasStream()
                ? "stream " + command.getStream().getActionCase().name().toLowerCase(Locale.ROOT)
                : field.getName();
        String stream = text(body, command.hasStream() ? "name" : "stream");
        String channel = text(body, "channel");
        String client = text(body, "client_id");
        if (!stream.isEmpty()) {
            return new CommandTarget(kind, "stream", new QualifiedName(text(body, "account"), stream).toString());
        }
        return channel.isEmpty()
                ? new CommandTarget(kind, client.isEmpty() ? "" : "client", client)
                : new CommandTarget(kind, "channel", channel);
    }

    private static String text(Message body, String name) {
        FieldDescriptor field = body.getDescriptorForType().findFieldByName(name);
        return field != null && body.getField(field) instanceof String value ? value : "";
    }

    /** A hash, because marks are stored without encryption. */
    long signature() {
        // Both enforce the limits of all streams, and each new leader proposes both.
        String work = kind.equals("configure") ? "tick" : kind;
        return ByteBuffer.wrap(Platform.sha256().digest((work + " " + name).getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    /** Finds the stream or channel of the command, also if the command has only an ID. */
    @Nullable
    Channel find(CommandProto command, MachineState state) {
        if (noun.equals("stream")) {
            QualifiedName qualified = QualifiedName.of(name);
            Stream stream = state.streams().get(qualified.account(), qualified.name());
            return stream == null ? null : stream.channel();
        } else if (noun.equals("channel")) {
            return state.channel(name);
        }
        return switch (command.getCommandCase()) {
            case OFFLOAD -> state.channelById(command.getOffload().getChannelId());
            case RESEND -> state.channelById(command.getResend().getStreamId());
            case ACK -> channelOf(state.subscriptionByAckInbox(command.getAck().getAckInbox()));
            case START_DELIVERY ->
                channelOf(state.subscription(command.getStartDelivery().getSubscription()));
            default -> null;
        };
    }

    private static @Nullable Channel channelOf(@Nullable Subscription subscription) {
        return subscription == null ? null : subscription.channel();
    }

    CommandTarget at(Channel channel) {
        return new CommandTarget(kind, channel.isOfJetStream() ? "stream" : "channel", channel.name());
    }

    String describe() {
        if (noun.isEmpty()) {
            return kind + ", for no single account or stream";
        }
        QualifiedName qualified = QualifiedName.of(name);
        String account =
                qualified.account().isEmpty() ? ApplyException.HOME_ACCOUNT : "account " + quoted(qualified.account());
        return kind + ", " + account + ", " + noun + " " + quoted(qualified.name());
    }

    /** Clients choose names. */
    private static String quoted(String name) {
        String shown = name.length() > PRINTED_CHARS_MAX ? name.substring(0, PRINTED_CHARS_MAX) + "..." : name;
        return "\"" + shown.replaceAll("[\\p{C}\"]", "?") + "\"";
    }
}
