package io.stanchion.node.cli.command;

import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.CreateChannelRequest;
import io.stanchion.proto.admin.DeleteChannelRequest;
import io.stanchion.proto.admin.DeleteDurableRequest;
import io.stanchion.proto.admin.DisconnectRequest;
import io.stanchion.proto.admin.ExplainRequest;
import io.stanchion.proto.admin.LimitChannelRequest;
import io.stanchion.proto.admin.ListRequest;
import io.stanchion.proto.admin.MoveDurableRequest;
import io.stanchion.proto.admin.OpenRequest;
import io.stanchion.proto.admin.PeekRequest;
import io.stanchion.proto.admin.PurgeRequest;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands for what is in a running cluster: {@code stanchion channels} and its neighbours. Any node can be asked. {@link ClusterCommand} is
 * about the nodes themselves.
 */
@Command(
        name = "stanchion",
        description = "Shows and changes what is in a running cluster.",
        sortOptions = false,
        modelTransformer = ConnectionOptions.Inherited.class)
public final class AdminCommand extends StreamAdminCommand {
    private static final String CHANNEL = "CHANNEL";
    private static final String CHANNEL_OR_STREAM = "A channel or a stream.";

    @Mixin
    private ConnectionOptions connectionOptions = new ConnectionOptions();

    /** How a list is shown. */
    static final class OutputOptions {
        @Option(names = "--json", description = "Prints JSON, for scripts.")
        boolean isJson;

        @Option(names = "--watch", description = "Shows the list again every two seconds, until you press Ctrl-C.")
        boolean isWatched;
    }

    // What is there

    @Command(description = "Lists the channels.", mixinStandardHelpOptions = true)
    int channels(
            @Mixin OutputOptions outputOptions,
            @Parameters(paramLabel = CHANNEL, arity = "0..1", defaultValue = "") String channel) {
        return adminClient()
                .show(
                        AdminRequest.newBuilder().setChannels(list(channel)),
                        outputOptions,
                        "channels",
                        ChannelTables::printChannels);
    }

    @Command(
            description = {
                "Lists durables, queue groups and other subscriptions.",
                "Shows how far they are behind, what they have not acknowledged, and which clients use them at which"
                        + " node."
            },
            mixinStandardHelpOptions = true)
    int durables(
            @Mixin OutputOptions outputOptions,
            @Parameters(paramLabel = CHANNEL, arity = "0..1", defaultValue = "") String channel) {
        return adminClient()
                .show(
                        AdminRequest.newBuilder().setConsumers(list(channel)),
                        outputOptions,
                        "consumers",
                        ChannelTables::printConsumers);
    }

    @Command(description = "Lists the streaming clients.", mixinStandardHelpOptions = true)
    int clients(@Mixin OutputOptions outputOptions) {
        return adminClient()
                .show(
                        AdminRequest.newBuilder().setClients(list("")),
                        outputOptions,
                        "clients",
                        ChannelTables::printClients);
    }

    private static ListRequest list(String channel) {
        return ListRequest.newBuilder().setChannel(channel).build();
    }

    @Command(description = "Says why a consumer gets no messages.", mixinStandardHelpOptions = true)
    int explain(
            @Parameters(paramLabel = CHANNEL, description = CHANNEL_OR_STREAM) String channel,
            @Parameters(
                            paramLabel = "DURABLE",
                            arity = "0..1",
                            defaultValue = "",
                            description =
                                    "A durable name, a queue group, a client ID or a consumer of JetStream; all if it is left out.")
                    String consumer) {
        return adminClient()
                .printAnswer(AdminRequest.newBuilder()
                        .setExplain(
                                ExplainRequest.newBuilder().setChannel(channel).setConsumer(consumer)));
    }

    // Messages

    @Command(description = "Shows stored messages. No consumer notices.", mixinStandardHelpOptions = true)
    int peek(
            @Mixin OutputOptions outputOptions,
            @Parameters(paramLabel = CHANNEL, description = CHANNEL_OR_STREAM) String channel,
            @Option(
                            names = "--from",
                            paramLabel = "SEQUENCE",
                            description = "The first message to show; the latest are shown if it is left out.")
                    long from,
            @Option(
                            names = "--count",
                            defaultValue = "10",
                            paramLabel = "NUMBER",
                            description = "How many; 10 if it is left out.")
                    int count) {
        PeekRequest peek = PeekRequest.newBuilder()
                .setChannel(channel)
                .setFrom(from)
                .setCount(count)
                .build();
        return adminClient()
                .show(AdminRequest.newBuilder().setPeek(peek), outputOptions, "messages", MessageCommands::print);
    }

    @Command(description = "Publishes a message, or each line of the standard input.", mixinStandardHelpOptions = true)
    int publish(
            @Parameters(paramLabel = CHANNEL) String channel,
            @Parameters(paramLabel = "TEXT", arity = "0..1") @Nullable String text) {
        MessageCommands messageCommands = new MessageCommands(adminClient());
        return text != null
                ? messageCommands.publish(channel, text)
                : messageCommands.publish(
                        channel, new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)));
    }

    @Command(
            description = "Shows messages as they are published, until you press Ctrl-C.",
            mixinStandardHelpOptions = true)
    int subscribe(
            @Parameters(paramLabel = CHANNEL, description = CHANNEL_OR_STREAM) String channel,
            @Option(names = "--all", description = "Begins with the oldest message that is stored.") boolean isAll,
            @Option(names = "--from", paramLabel = "SEQUENCE", description = "Begins with this message.") long from) {
        return new MessageCommands(adminClient()).follow(channel, isAll ? 1 : from);
    }

    // Changes

    @Command(
            name = "create-channel",
            description = {
                "Creates a channel without messages. It has the limits that are set for its name.",
                "This is not necessary: the first message or subscription creates a channel, too."
            },
            mixinStandardHelpOptions = true)
    int createChannel(@Parameters(paramLabel = CHANNEL) String channel) {
        return adminClient()
                .change(AdminRequest.newBuilder()
                        .setCreateChannel(CreateChannelRequest.newBuilder().setChannel(channel)));
    }

    @Command(
            name = "limit-channel",
            description = {
                "Sets limits for a channel or a pattern, on all nodes.",
                "They apply at once, also to stored messages. Without options, it shows which limits apply.",
                "A pattern such as 'orders.*' stands for all these channels, those included that are created later.",
                "If you limit a single channel, that limit applies. Otherwise the most specific pattern applies,",
                "whether it is set with this command or in the configuration."
            },
            mixinStandardHelpOptions = true)
    int limitChannel(
            @Parameters(paramLabel = CHANNEL) String channel,
            @Mixin ChannelLimitOptions limits,
            @Mixin ConfirmationOptions confirmation) {
        if (limits.areMissing()) {
            AdminRequest.Builder question = AdminRequest.newBuilder().setChannels(list(channel));
            boolean isPattern = QualifiedPattern.of(channel).isWildcard();
            return adminClient()
                    .show(
                            question,
                            new OutputOptions(),
                            "channels",
                            isPattern ? ChannelLimitOptions::printPatterns : ChannelLimitOptions::print);
        }
        LimitChannelRequest change = parsed(() -> limits.request(channel));
        AdminRequest.Builder request = AdminRequest.newBuilder().setLimitChannel(change);
        return ChannelLimitOptions.canDelete(change) || confirmation.isDryRun()
                ? adminClient().change(request, confirmation)
                : adminClient().change(request);
    }

    @Command(
            name = "delete-channel",
            description = "Deletes a channel with its messages and durables.",
            mixinStandardHelpOptions = true)
    int deleteChannel(
            @Parameters(paramLabel = CHANNEL) String channel,
            @Option(names = "--force", description = "Even if clients subscribe to it.") boolean isForced,
            @Mixin ConfirmationOptions confirmation) {
        return adminClient()
                .change(
                        AdminRequest.newBuilder()
                                .setDeleteChannel(DeleteChannelRequest.newBuilder()
                                        .setChannel(channel)
                                        .setForce(isForced)),
                        confirmation);
    }

    @Command(description = "Deletes messages of a channel, the oldest first.", mixinStandardHelpOptions = true)
    int purge(
            @Parameters(paramLabel = CHANNEL) String channel,
            @Option(names = "--all", description = "All messages.") boolean isAll,
            @Option(names = "--up-to", paramLabel = "SEQUENCE", description = "Messages up to this one.") long upTo,
            @Option(
                            names = "--older-than",
                            paramLabel = "DURATION",
                            description = "Messages that are at least this old: 90s, 15m, 12h, 7d.")
                    @Nullable
                    String olderThan,
            @Mixin ConfirmationOptions confirmation) {
        if (!isAll && upTo <= 0 && olderThan == null) {
            throw usage("specify what to delete: --all, --up-to SEQUENCE or --older-than DURATION");
        }
        PurgeRequest.Builder purge = PurgeRequest.newBuilder()
                .setChannel(channel)
                .setUpTo(upTo)
                .setAll(isAll)
                .setOlderThanMillis(olderThan == null ? 0 : new TimeArguments(commandLine()).millis(olderThan));
        return adminClient().change(AdminRequest.newBuilder().setPurge(purge), confirmation);
    }

    @Command(
            name = "move-durable",
            description = {
                "Lets a durable or a queue group continue at another message.",
                "Messages from there on are delivered, again if need be. All earlier ones count as acknowledged."
            },
            mixinStandardHelpOptions = true)
    int moveDurable(
            @Parameters(paramLabel = CHANNEL) String channel,
            @Parameters(paramLabel = "DURABLE", description = "As \"stanchion durables\" shows it.") String name,
            @Mixin PositionOptions position,
            @Option(
                            names = "--client",
                            paramLabel = "ID",
                            defaultValue = "",
                            description = "Needed if several clients have a durable of that name.")
                    String clientId,
            @Mixin ConfirmationOptions confirmation) {
        MoveDurableRequest.Builder move = position.toRequest(commandLine())
                .setChannel(channel)
                .setName(name)
                .setClientId(clientId);
        return adminClient().change(AdminRequest.newBuilder().setMoveDurable(move), confirmation);
    }

    @Command(
            name = "delete-durable",
            description = "Deletes a durable or a queue group with its position.",
            mixinStandardHelpOptions = true)
    int deleteDurable(
            @Parameters(paramLabel = CHANNEL) String channel,
            @Parameters(paramLabel = "DURABLE", description = "As \"stanchion durables\" shows it.") String name,
            @Option(
                            names = "--client",
                            paramLabel = "ID",
                            defaultValue = "",
                            description = "Needed if several clients have a durable of that name.")
                    String clientId,
            @Option(names = "--force", description = "Even if a client uses it.") boolean isForced,
            @Mixin ConfirmationOptions confirmation) {
        return adminClient()
                .change(
                        AdminRequest.newBuilder()
                                .setDeleteDurable(DeleteDurableRequest.newBuilder()
                                        .setChannel(channel)
                                        .setName(name)
                                        .setClientId(clientId)
                                        .setForce(isForced)),
                        confirmation);
    }

    @Command(
            description = {
                "Ends the session of a streaming client.",
                "Its subscriptions end, too; its durables keep their positions.",
                "The client notices it with its next ping, and may connect again."
            },
            mixinStandardHelpOptions = true)
    int disconnect(@Parameters(paramLabel = "CLIENT") String clientId, @Mixin ConfirmationOptions confirmation) {
        return adminClient()
                .change(
                        AdminRequest.newBuilder()
                                .setDisconnect(DisconnectRequest.newBuilder().setClientId(clientId)),
                        confirmation);
    }

    @Command(
            description = {
                "Accepts clients although no import has finished.",
                "Only a cluster that was started with wait_for_import needs this."
            },
            mixinStandardHelpOptions = true)
    int open(@Mixin ConfirmationOptions confirmation) {
        return adminClient().change(AdminRequest.newBuilder().setOpen(OpenRequest.getDefaultInstance()), confirmation);
    }

    @Override
    AdminClient adminClient() {
        return new AdminClient(commandLine(), this::adminConnection);
    }

    private AdminConnector adminConnection() throws IOException {
        return connectionOptions.connect(commandLine(), AdminConnector::localOrStandalone);
    }
}
