package io.stanchion.node.cli.command;

import io.stanchion.node.cli.command.AdminCommand.OutputOptions;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ConvertChannelRequest;
import io.stanchion.proto.admin.DeleteConsumerRequest;
import io.stanchion.proto.admin.DeleteStreamRequest;
import io.stanchion.proto.admin.LimitStreamRequest;
import io.stanchion.proto.admin.MoveConsumerRequest;
import io.stanchion.proto.admin.MoveDurableRequest;
import io.stanchion.proto.admin.PurgeStreamRequest;
import io.stanchion.proto.admin.ResendRequest;
import io.stanchion.proto.admin.StreamConsumersRequest;
import io.stanchion.proto.admin.StreamsRequest;
import java.io.IOException;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the streams and consumers of JetStream. {@link AdminCommand} inherits them, because picocli calls all on one object. */
@Command
abstract class StreamAdminCommand extends BaseCommand {
    private static final String STREAM = "STREAM";
    private static final String CONSUMER = "CONSUMER";
    private static final String STREAM_NAME = "NAME or ACCOUNT/NAME; all if it is left out.";

    abstract AdminClient adminClient();

    /** Turns the {@link IllegalArgumentException} for a wrong option into a usage error. */
    final <T> T parsed(Supplier<T> options) {
        try {
            return options.get();
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    @Command(description = "Lists the streams of JetStream, buckets included.", mixinStandardHelpOptions = true)
    int streams(
            @Mixin OutputOptions outputOptions,
            @Parameters(paramLabel = STREAM, arity = "0..1", defaultValue = "", description = STREAM_NAME)
                    String stream) {
        return adminClient().show(streamsCalled(stream), outputOptions, "streams", StreamTables::printStreams);
    }

    @Command(
            description = {
                "Lists the consumers of JetStream.",
                "Shows how far they are behind, what they have not acknowledged, and whether clients use them."
            },
            mixinStandardHelpOptions = true)
    int consumers(
            @Mixin OutputOptions outputOptions,
            @Parameters(paramLabel = STREAM, arity = "0..1", defaultValue = "", description = STREAM_NAME)
                    String stream) {
        return adminClient()
                .show(
                        AdminRequest.newBuilder()
                                .setStreamConsumers(
                                        StreamConsumersRequest.newBuilder().setStream(stream)),
                        outputOptions,
                        "stream_consumers",
                        StreamTables::printConsumers);
    }

    private static AdminRequest.Builder streamsCalled(String name) {
        return AdminRequest.newBuilder().setStreams(StreamsRequest.newBuilder().setStream(name));
    }

    @Command(
            name = "limit-stream",
            description = {
                "Sets limits in the configuration of a stream.",
                "They apply at once, also to stored messages. Without options, it shows which limits apply."
            },
            mixinStandardHelpOptions = true)
    int limitStream(
            @Parameters(paramLabel = STREAM) String stream,
            @Mixin MessageLimitOptions limits,
            @Mixin ConfirmationOptions confirmation) {
        if (limits.areMissing()) {
            return adminClient().show(streamsCalled(stream), new OutputOptions(), "streams", StreamTables::printLimits);
        }
        LimitStreamRequest change = parsed(() -> limits.forStream(stream));
        AdminRequest.Builder request = AdminRequest.newBuilder().setLimitStream(change);
        boolean canDelete = change.getMaxMsgs() > 0 || change.getMaxBytes() > 0 || change.getMaxAgeMillis() > 0;
        return canDelete || confirmation.isDryRun()
                ? adminClient().change(request, confirmation)
                : adminClient().change(request);
    }

    @Command(
            name = "move-consumer",
            description = {
                "Lets a consumer of a stream continue at another message.",
                "Messages from there on are delivered, again if need be. All earlier ones count as acknowledged."
            },
            mixinStandardHelpOptions = true)
    int moveConsumer(
            @Parameters(paramLabel = STREAM) String stream,
            @Parameters(paramLabel = CONSUMER) String name,
            @Mixin PositionOptions position,
            @Mixin ConfirmationOptions confirmation) {
        MoveDurableRequest.Builder to = position.toRequest(commandLine());
        MoveConsumerRequest.Builder move = MoveConsumerRequest.newBuilder()
                .setStream(stream)
                .setName(name)
                .setToSequence(to.getToSequence())
                .setToTimeMillis(to.getToTimeMillis())
                .setToAgeMillis(to.getToAgeMillis())
                .setToStart(to.getToStart())
                .setToEnd(to.getToEnd());
        return adminClient().change(AdminRequest.newBuilder().setMoveConsumer(move), confirmation);
    }

    @Command(
            description = {
                "Sends dead letters back to the consumer that has failed on them.",
                "No other consumer gets them. It continues after the letters that were sent back before."
            },
            mixinStandardHelpOptions = true)
    int resend(
            @Parameters(paramLabel = "CHANNEL|STREAM", description = "Where the consumer is.") String origin,
            @Parameters(paramLabel = CONSUMER, description = "A durable, a queue group or a consumer of a stream.")
                    String name,
            @Option(
                            names = "--client",
                            paramLabel = "ID",
                            defaultValue = "",
                            description = "The client, if several have such a durable.")
                    String clientId,
            @Option(
                            names = "--letters",
                            paramLabel = "NAME",
                            defaultValue = "",
                            description =
                                    "The channel or stream with the dead letters, if not where the last one went.")
                    String letters,
            @Option(
                            names = "--from",
                            paramLabel = "SEQUENCE",
                            description = "Letters from this one on, even if they were sent back before.")
                    long from,
            @Option(names = "--up-to", paramLabel = "SEQUENCE", description = "Letters up to this one.") long upTo) {
        if (from < 0 || upTo < 0) {
            throw usage("a sequence cannot be negative");
        }
        ResendRequest.Builder resend = ResendRequest.newBuilder()
                .setChannel(origin)
                .setName(name)
                .setClientId(clientId)
                .setLetters(letters)
                .setFrom(from)
                .setUpTo(upTo);
        AdminClient client = adminClient();
        return client.run(() -> {
            AdminConnector connection = client.connection();
            AdminReply reply;
            long skipped = 0;
            do {
                reply = client.change(connection, AdminRequest.newBuilder().setResend(resend));
                resend.setUpTo(reply.getLastSequence()).setFrom(from == 0 ? 0 : reply.getNextSequence());
                skipped += reply.getLeftOut();
            } while (reply.getUnfinished());
            if (skipped > 0) {
                throw new IOException("dead letters that could not be sent back: " + skipped);
            }
        });
    }

    @Command(
            name = "purge-stream",
            description = "Deletes messages of a stream, the oldest first.",
            mixinStandardHelpOptions = true)
    int purgeStream(
            @Parameters(paramLabel = STREAM) String stream,
            @Option(names = "--all", description = "All messages.") boolean isAll,
            @Option(names = "--up-to", paramLabel = "SEQUENCE", description = "Messages up to this one.") long upTo,
            @Option(
                            names = "--subject",
                            paramLabel = "PATTERN",
                            defaultValue = "",
                            description = "Only those with a matching subject.")
                    String subject,
            @Mixin ConfirmationOptions confirmation) {
        if (isAll == (upTo > 0)) {
            throw usage("specify what to delete: --all or --up-to SEQUENCE");
        }
        PurgeStreamRequest.Builder purge = PurgeStreamRequest.newBuilder()
                .setStream(stream)
                .setAll(isAll)
                .setUpTo(upTo)
                .setSubject(subject);
        return adminClient().change(AdminRequest.newBuilder().setPurgeStream(purge), confirmation);
    }

    @Command(
            name = "delete-stream",
            description = "Deletes a stream with its messages and consumers.",
            mixinStandardHelpOptions = true)
    int deleteStream(@Parameters(paramLabel = STREAM) String stream, @Mixin ConfirmationOptions confirmation) {
        DeleteStreamRequest.Builder delete = DeleteStreamRequest.newBuilder().setStream(stream);
        return adminClient().change(AdminRequest.newBuilder().setDeleteStream(delete), confirmation);
    }

    @Command(
            name = "delete-consumer",
            description = "Deletes a consumer of a stream with its position.",
            mixinStandardHelpOptions = true)
    int deleteConsumer(
            @Parameters(paramLabel = STREAM) String stream,
            @Parameters(paramLabel = CONSUMER) String name,
            @Mixin ConfirmationOptions confirmation) {
        DeleteConsumerRequest.Builder delete =
                DeleteConsumerRequest.newBuilder().setStream(stream).setName(name);
        return adminClient().change(AdminRequest.newBuilder().setDeleteConsumer(delete), confirmation);
    }

    @Command(
            name = "convert-channel",
            description = {
                "Turns an exposed channel into an ordinary stream.",
                "Messages, sequences and positions stay. Its durables become consumers of JetStream alone."
            },
            mixinStandardHelpOptions = true)
    int convertChannel(@Parameters(paramLabel = "CHANNEL") String channel, @Mixin ConfirmationOptions confirmation) {
        ConvertChannelRequest.Builder convert =
                ConvertChannelRequest.newBuilder().setChannel(channel);
        return adminClient().change(AdminRequest.newBuilder().setConvertChannel(convert), confirmation);
    }
}
