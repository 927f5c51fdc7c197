package io.stanchion.node.admin;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.stan.ChannelNames;
import io.stanchion.node.audit.AuditLog;
import io.stanchion.node.cluster.FeatureLevelUpgrader;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ConvertChannelRequest;
import io.stanchion.proto.admin.DeleteChannelRequest;
import io.stanchion.proto.admin.DeleteDurableRequest;
import io.stanchion.proto.admin.DisconnectRequest;
import io.stanchion.proto.admin.ImportRequest;
import io.stanchion.proto.admin.LimitChannelRequest;
import io.stanchion.proto.admin.MoveDurableRequest;
import io.stanchion.proto.admin.PauseDurableRequest;
import io.stanchion.proto.admin.PublishRequest;
import io.stanchion.proto.admin.PurgeRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.admin.ResendRequest;
import io.stanchion.proto.admin.SkipDurableRequest;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.CloseSessionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.CreateChannelProto;
import io.stanchion.proto.command.DeleteChannelProto;
import io.stanchion.proto.command.DeleteDurableProto;
import io.stanchion.proto.command.EndImportProto;
import io.stanchion.proto.command.MoveDurableProto;
import io.stanchion.proto.command.PauseDurableProto;
import io.stanchion.proto.command.PurgeChannelProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.RemovalReply;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.model.view.SessionStatus;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import io.stanchion.raftsm.store.MessageReader;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The admin operations that change state. Each operation is a command in the replicated log, which any node can append. An operation
 * returns a sentence that says what was done, or throws the reason why nothing was done. Each writes one line that begins with
 * {@code AUDIT} into the log of this node.
 */
public final class AdminCommands {
    /** How long one request purges. Together with the last answer, it is less than a caller waits. */
    private static final long PURGE_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** The log refuses work that has waited 25 s for a leader. That answer is certain, so it is worth waiting for. */
    private static final long ANSWER_SECONDS = 28;

    /** Each pattern is checked when a channel is created, and the row that holds them is written very often. */
    private static final int PATTERNS_MAX = 100;

    private final ReplicatedLog replicated;
    private final OldServerStoppedCheck opening;
    private final FeatureLevelUpgrader level;
    private final ReplicaView replica;
    private final StreamCommands streams;
    private final StreamRequests streamRequests;
    private final StreamInventory inventory;
    private final StoredMessageReader storedMessages;
    private final Supplier<Refusal.Code> publishRefusal;
    private final IntSupplier payloadBytesMax;
    private final Supplier<Set<String>> accounts;

    /**
     * @param level the feature level of the cluster; some operations need a minimum level
     * @param publishRefusal why nothing can be published at present
     * @param payloadBytesMax the limit for a message with its names
     * @param accounts names of those that have channels, without the home account
     */
    public AdminCommands(
            ReplicatedLog replicated,
            OldServerStoppedCheck opening,
            FeatureLevelUpgrader level,
            ReplicaView replica,
            StreamInventory streams,
            StoredMessageReader storedMessages,
            Supplier<Refusal.Code> publishRefusal,
            IntSupplier payloadBytesMax,
            Supplier<Set<String>> accounts) {
        this.replicated = replicated;
        this.opening = opening;
        this.level = level;
        this.replica = replica;
        this.streams = new StreamCommands(streams, this::appendForStream);
        this.streamRequests = new StreamRequests(streams);
        this.inventory = streams;
        this.storedMessages = storedMessages;
        this.publishRefusal = publishRefusal;
        this.payloadBytesMax = payloadBytesMax;
        this.accounts = accounts;
    }

    /** Whether a request changes something. */
    static boolean isCommand(AdminRequest request) {
        return switch (request.getRequestCase()) {
            case PUBLISH,
                    CREATE_CHANNEL,
                    LIMIT_CHANNEL,
                    CONVERT_CHANNEL,
                    DELETE_CHANNEL,
                    PURGE,
                    MOVE_DURABLE,
                    DELETE_DURABLE,
                    PURGE_STREAM,
                    DELETE_STREAM,
                    DELETE_CONSUMER,
                    LIMIT_STREAM,
                    MOVE_CONSUMER,
                    CREATE_STREAM,
                    EDIT_STREAM,
                    PUBLISH_STREAM,
                    PAUSE_CONSUMER,
                    SKIP_CONSUMER,
                    SKIP_DURABLE,
                    RESEND,
                    PAUSE_DURABLE,
                    DISCONNECT,
                    OPEN,
                    IMPORT -> true;
            default -> false;
        };
    }

    /** Blocks until the operation is done. */
    AdminReply perform(AdminRequest request) throws AdminException, InterruptedException {
        AdminReply.Builder answer = AdminReply.newBuilder();
        String who = request.getCaller() + " (" + request.getAddress() + ")";
        try {
            String done = make(request, answer);
            if (!done.isEmpty()) {
                AuditLog.note(who, done);
            }
            return answer.addParagraphs(done).build();
        } catch (AdminException e) {
            AuditLog.note(who, request.getRequestCase() + " was refused: " + e.getMessage());
            throw e;
        }
    }

    /** Returns what was done; empty for a part of a message that is not complete yet. */
    private String make(AdminRequest request, AdminReply.Builder answer) throws AdminException, InterruptedException {
        return switch (request.getRequestCase()) {
            case PUBLISH -> publish(request.getPublish());
            case CREATE_CHANNEL -> createChannel(request.getCreateChannel().getChannel());
            case LIMIT_CHANNEL -> limitChannel(request.getLimitChannel());
            case DELETE_CHANNEL -> deleteChannel(request.getDeleteChannel());
            case CONVERT_CHANNEL -> convertChannel(request.getConvertChannel(), answer);
            case PURGE -> purge(request.getPurge(), answer);
            case MOVE_DURABLE -> moveDurable(request.getMoveDurable());
            case DELETE_DURABLE -> deleteDurable(request.getDeleteDurable());
            case DISCONNECT -> disconnect(request.getDisconnect());
            case PURGE_STREAM -> streams.purge(request.getPurgeStream(), PURGE_NANOS, answer);
            case DELETE_STREAM -> streams.deleteStream(request.getDeleteStream());
            case DELETE_CONSUMER -> streams.deleteConsumer(request.getDeleteConsumer());
            case LIMIT_STREAM -> streams.limit(request.getLimitStream());
            case MOVE_CONSUMER -> streams.moveConsumer(request.getMoveConsumer());
            case PAUSE_CONSUMER -> streams.pauseConsumer(request.getPauseConsumer());
            case SKIP_CONSUMER -> streamRequests.skip(request.getSkipConsumer());
            case PAUSE_DURABLE -> pauseDurable(request.getPauseDurable());
            case SKIP_DURABLE -> skipDurable(request.getSkipDurable());
            case RESEND -> resend(request.getResend(), answer);
            case CREATE_STREAM -> streamRequests.create(request.getCreateStream());
            case EDIT_STREAM -> streamRequests.edit(request.getEditStream());
            case PUBLISH_STREAM -> {
                checkPublishing();
                yield streamRequests.publish(request.getPublishStream());
            }
            case OPEN -> open();
            case IMPORT -> beginImport(request.getImport());
            default ->
                throw new IllegalArgumentException(request.getRequestCase().name());
        };
    }

    private String beginImport(ImportRequest request) throws AdminException {
        String account = request.getAccount();
        if (!request.getJetstream() && !account.isEmpty() && !accounts.get().contains(account)) {
            throw new AdminException(
                    Refused.INVALID, "\"" + account + "\" is not among the \"more_accounts\" of the configuration");
        }
        return "began to import " + request.getStore() + (account.isEmpty() ? "" : " into account " + account);
    }

    private String open() throws AdminException, InterruptedException {
        opening.check();
        CommandProto.Builder end = CommandProto.newBuilder().setEndImport(EndImportProto.getDefaultInstance());
        refuse(append(ReplicatedLog.NO_CHANNEL, end), "", "");
        return "the cluster serves clients, and does not wait for an import any more";
    }

    // Channels

    private String createChannel(String channel) throws AdminException, InterruptedException {
        checkName(channel);
        CreateChannelProto create =
                CreateChannelProto.newBuilder().setChannel(channel).build();
        ReplyProto reply = append(channel, CommandProto.newBuilder().setCreateChannel(create));
        refuse(reply, channel, "");
        return reply.getCreate().getExisted()
                ? "channel " + channel + " existed already, so nothing was changed"
                : "created channel " + channel + ", with the limits that are set for this name";
    }

    private String limitChannel(LimitChannelRequest request) throws AdminException, InterruptedException {
        String channel = request.getChannel();
        if (QualifiedPattern.of(channel).isWildcard()) {
            return limitPattern(request);
        }
        checkName(channel);
        ReplyProto reply = append(channel, CommandProto.newBuilder().setSetChannelLimits(LimitsChange.of(request)));
        refuse(reply, channel, "");
        return LimitsChange.describe(request, reply.getLimit());
    }

    private String limitPattern(LimitChannelRequest request) throws AdminException, InterruptedException {
        String pattern = request.getChannel();
        if (!QualifiedPattern.isValid(pattern) || pattern.length() > ChannelNames.LENGTH_MAX) {
            throw new AdminException(
                    Refused.INVALID,
                    "\"" + pattern + "\" stands for no channel: write * for one word between dots, and > at the end for"
                            + " one or more");
        }
        Set<QualifiedPattern> limited = replica.patternLimits().byPattern().keySet();
        if (!limited.contains(QualifiedPattern.of(pattern)) && !request.getReset()) {
            checkAccount(pattern, "stands for no channel");
            if (limited.size() >= PATTERNS_MAX) {
                throw new AdminException(
                        Refused.INVALID,
                        "there are limits for " + PATTERNS_MAX + " patterns already; reset one of them first");
            }
        }
        CommandProto.Builder command = CommandProto.newBuilder().setSetPatternLimits(LimitsChange.ofPattern(request));
        ReplyProto reply = append(ReplicatedLog.NO_CHANNEL, command);
        refuse(reply, pattern, "");
        return LimitsChange.describePattern(request, reply.getLimit());
    }

    /** The name of a channel in another account than the home account begins with that account, as in {@code BILLING/orders}. */
    private void checkName(String channel) throws AdminException {
        QualifiedName name = QualifiedName.of(channel);
        if (!ChannelNames.isValid(name.name()) || channel.startsWith("/")) {
            throw new AdminException(Refused.INVALID, "\"" + channel + "\" cannot be the name of a channel");
        }
        checkAccount(channel, "cannot be the name of a channel");
    }

    private void checkAccount(String channel, String consequence) throws AdminException {
        String account = QualifiedName.of(channel).account();
        if (!account.isEmpty() && !accounts.get().contains(account)) {
            throw new AdminException(
                    Refused.INVALID,
                    "\"" + channel + "\" " + consequence + ": \"" + account
                            + "\" is not among the \"more_accounts\" of the configuration");
        }
    }

    private String deleteChannel(DeleteChannelRequest request) throws AdminException, InterruptedException {
        String channel = request.getChannel();
        DeleteChannelProto remove = DeleteChannelProto.newBuilder()
                .setChannel(channel)
                .setChannelId(request.getChannelId())
                .setForce(request.getForce())
                .build();
        ReplyProto reply = append(channel, CommandProto.newBuilder().setDeleteChannel(remove));
        refuse(reply, channel, "channel " + channel);
        return "deleted channel " + channel + " with "
                + count(reply.getRemoval().getMessages(), "message") + forgotten(reply.getRemoval());
    }

    private String convertChannel(ConvertChannelRequest request, AdminReply.Builder answer)
            throws AdminException, InterruptedException {
        ChannelStatus channel = replica.channel(request.getChannel());
        if (channel == null) {
            throw NameSuggestions.unknownChannel(replica, request.getChannel());
        } else if (request.getChannelId() != 0 && request.getChannelId() != channel.id()) {
            throw gone("channel " + channel.name() + " was deleted");
        }
        String account = replica.settings().jetStream().exposure().accountOf(QualifiedName.of(channel.name()));
        return streams.convert(channel, account, PURGE_NANOS, answer);
    }

    /** Stops after some seconds, so that the reply arrives before the caller times out. */
    private String purge(PurgeRequest request, AdminReply.Builder answer) throws AdminException, InterruptedException {
        String channel = request.getChannel();
        if (!request.getAll() && request.getUpTo() == 0 && request.getOlderThanMillis() == 0) {
            throw new AdminException(
                    Refused.INVALID,
                    "specify which messages to delete: all, up to a sequence, or older than some time");
        }
        PurgeChannelProto purge = PurgeChannelProto.newBuilder()
                .setChannel(channel)
                .setChannelId(request.getChannelId())
                .setLast(request.getUpTo())
                .setAgeNanos(TimeUnit.MILLISECONDS.toNanos(request.getOlderThanMillis()))
                .build();
        long end = System.nanoTime() + PURGE_NANOS;
        long messages = 0;
        while (true) {
            ReplyProto reply = append(channel, CommandProto.newBuilder().setPurgeChannel(purge));
            if (messages > 0 && reply.getRefusal().getCode() == Refusal.Code.UNKNOWN_CHANNEL) {
                return deleted(messages, channel) + "; then the channel itself was deleted";
            }
            if (messages > 0 && reply.getRefusal().getCode() == Refusal.Code.NO_LEADER) {
                throw new AdminException(
                        Refused.UNAVAILABLE,
                        deleted(messages, channel)
                                + "; then the cluster lost its leader, so repeat the command for the rest");
            }
            refuse(reply, channel, "channel " + channel);
            RemovalReply removed = reply.getRemoval();
            messages += removed.getMessages();
            if (!removed.getUnfinished()) {
                return deleted(messages, channel);
            }
            if (System.nanoTime() - end > 0) {
                answer.setUnfinished(true).setLastSequence(removed.getLast()).setChannelId(removed.getChannelId());
                return deleted(messages, channel) + ", and more are to follow";
            }
            // The rest of the same messages, whatever is published meanwhile.
            purge = purge.toBuilder()
                    .setChannelId(removed.getChannelId())
                    .setLast(removed.getLast())
                    .clearAgeNanos()
                    .build();
        }
    }

    private static String deleted(long messages, String channel) {
        return "deleted " + count(messages, "message") + " of channel " + channel;
    }

    private String publish(PublishRequest request) throws AdminException, InterruptedException {
        String channel = request.getChannel();
        checkName(channel);
        checkPublishing();
        PublishCommands publish = PublishCommands.of(request, payloadBytesMax.getAsInt());
        for (CommandProto command : publish.commands()) {
            ReplyProto reply = append(channel, command.toBuilder());
            refuse(reply, channel, "");
            if (reply.getAppend().getRefusedCount() > 0) {
                throw new AdminException(
                        Refused.OTHER,
                        StanErrors.of(reply.getAppend().getRefused(0).getRefusal()));
            }
        }
        return publish.messages() == 0
                ? ""
                : "published " + count(publish.messages(), "message") + " to channel " + channel;
    }

    private void checkPublishing() throws AdminException {
        if (publishRefusal.get() != Refusal.Code.NONE) {
            throw new AdminException(
                    Refused.UNAVAILABLE,
                    StanErrors.of(
                            Refusal.newBuilder().setCode(publishRefusal.get()).build()));
        }
    }

    // Durables and clients

    private String deleteDurable(DeleteDurableRequest request) throws AdminException, InterruptedException {
        String channel = request.getChannel();
        DurableName durable = find(channel, request.getName(), request.getClientId());
        DeleteDurableProto remove = DeleteDurableProto.newBuilder()
                .setChannel(channel)
                .setClientId(durable.clientId())
                .setDurableName(durable.durableName())
                .setQueueGroup(durable.queueGroup())
                .setConsumer(request.getConsumerId())
                .setForce(request.getForce())
                .build();
        ReplyProto reply = append(channel, CommandProto.newBuilder().setDeleteDurable(remove));
        refuse(reply, channel, durable.toString());
        return "deleted " + durable + " of channel " + channel + forgotten(reply.getRemoval());
    }

    private DurableName find(String channel, String name, String clientId) throws AdminException {
        if (replica.channel(channel) == null) {
            throw NameSuggestions.unknownChannel(replica, channel);
        }
        List<DurableName> subscribed =
                replica.subscriptionsOn(channel).stream().map(DurableName::of).toList();
        return DurableName.find(subscribed, channel, name, clientId);
    }

    private String moveDurable(MoveDurableRequest request) throws AdminException, InterruptedException {
        String channel = request.getChannel();
        MoveDurableProto.Builder position = PositionChange.of(request);
        DurableName durable = find(channel, request.getName(), request.getClientId());
        MoveDurableProto move = position.setChannel(channel)
                .setClientId(durable.clientId())
                .setDurableName(durable.durableName())
                .setQueueGroup(durable.queueGroup())
                .setConsumer(request.getConsumerId())
                .build();
        ReplyProto reply = append(channel, CommandProto.newBuilder().setMoveDurable(move));
        refuse(reply, channel, durable.toString());
        return PositionChange.describe(durable, channel, reply.getMove());
    }

    private String pauseDurable(PauseDurableRequest request) throws AdminException, InterruptedException {
        String channel = request.getChannel();
        DurableName durable = find(channel, request.getName(), request.getClientId());
        PauseDurableProto.Builder pause = PauseDurableProto.newBuilder()
                .setChannel(channel)
                .setClientId(durable.clientId())
                .setDurableName(durable.durableName())
                .setQueueGroup(durable.queueGroup())
                .setConsumer(request.getConsumerId())
                .setPaused(!request.getResume());
        refuse(append(channel, CommandProto.newBuilder().setPauseDurable(pause)), channel, durable.toString());
        return (request.getResume() ? "resumed " : "paused ") + durable + " of channel " + channel;
    }

    /** Acknowledges in the name of a subscriber. In a queue group, the ack of any member counts. */
    private String skipDurable(SkipDurableRequest request) throws AdminException, InterruptedException {
        String channel = request.getChannel();
        long sequence = request.getSequence();
        DurableName durable = find(channel, request.getName(), request.getClientId());
        SubscriptionStatus member = replica.subscriptionsOn(channel).stream()
                .filter(each -> !each.isOffline() && DurableName.of(each).equals(durable))
                .filter(each -> sequence > 0 && sequence <= each.lastSent())
                .findFirst()
                .orElseThrow(() -> new AdminException(
                        Refused.INVALID,
                        durable + " is offline, or has not received message " + sequence + "; move it instead"));
        ChannelStatus present = replica.channel(channel);
        if (present == null || (request.getChannelId() != 0 && request.getChannelId() != present.id())) {
            throw gone("channel " + channel + " was deleted");
        }
        if (replica.isSettled(member.id(), sequence)) {
            return StreamRequests.nothingToSkip(durable + " of channel " + channel, sequence);
        }
        AckProto.Builder ack = AckProto.newBuilder()
                .setAckInbox(member.ackInbox())
                .addRanges(sequence)
                .addRanges(0);
        refuse(append(channel, CommandProto.newBuilder().setAck(ack)), channel, durable.toString());
        return "skipped message " + sequence + " for " + durable + " of channel " + channel;
    }

    private String resend(ResendRequest request, AdminReply.Builder answer)
            throws AdminException, InterruptedException {
        String channel = request.getChannel();
        // An exposed channel and its stream may have the same name, and each has consumers of its own.
        boolean isStream = channel.isEmpty()
                || (new StreamQueries(inventory).exists(channel)
                        && replica.subscriptionsOn(channel).stream()
                                .noneMatch(each -> DurableName.of(each).isCalled(request.getName())));
        if (!isStream && replica.channel(channel) == null) {
            throw NameSuggestions.unknownChannel(replica, channel);
        }
        MessageReader reader = storedMessages.newReader();
        ResendPlan plan =
                isStream ? ResendPlan.ofStream(request, inventory) : ResendPlan.ofChannel(request, replica, reader);
        DeadLetterResender.Log log = command -> {
            checkPublishing();
            ReplyProto reply = append(
                    isStream ? ReplicatedLog.NO_CHANNEL : channel,
                    CommandProto.newBuilder().setResend(command));
            refuse(reply, channel, plan.title());
            return reply.getResend();
        };
        return new DeadLetterResender(plan, reader, log, PURGE_NANOS).run(request, answer);
    }

    private String disconnect(DisconnectRequest request) throws AdminException, InterruptedException {
        String client = request.getClientId();
        SessionStatus session = replica.session(client);
        if (session == null) {
            throw NameSuggestions.unknownClient(replica, client);
        }
        CloseSessionProto close = CloseSessionProto.newBuilder()
                .setClientId(client)
                .setSession(session.number())
                .setOnlyThis(true)
                .build();
        ReplyProto reply =
                append(ReplicatedLog.NO_CHANNEL, CommandProto.newBuilder().setCloseSession(close));
        if (reply.getRefusal().getCode() == Refusal.Code.UNKNOWN_CLIENT) {
            throw new AdminException(Refused.UNKNOWN, "client " + client + " has left just now");
        }
        refuse(reply, "", "");
        return "disconnected client " + client + ", which had " + count(session.subscriptions(), "subscription")
                + "; its durables keep their positions";
    }

    // The log

    private ReplyProto append(String channel, CommandProto.Builder command)
            throws AdminException, InterruptedException {
        String objection = level.rejectionReason(command.build());
        if (!objection.isEmpty()) {
            throw new AdminException(Refused.UNAVAILABLE, objection);
        }
        CompletableFuture<ReplyProto> reply = new CompletableFuture<>();
        replicated.append(channel, command.build(), reply::complete);
        try {
            return reply.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (TimeoutException e) {
            throw new AdminException(
                    Refused.UNAVAILABLE,
                    "the cluster did not answer within " + ANSWER_SECONDS
                            + " s, and may still do it; \"stanchion cluster status\" shows which nodes are missing");
        }
    }

    private ReplyProto appendForStream(CommandProto.Builder command) throws AdminException, InterruptedException {
        ReplyProto reply = append(ReplicatedLog.NO_CHANNEL, command);
        refuse(reply, "", "");
        return reply;
    }

    /** @param what is to be deleted */
    private void refuse(ReplyProto reply, String channel, String what) throws AdminException {
        Refusal refusal = reply.getRefusal();
        switch (refusal.getCode()) {
            case NONE -> {}
            case UNKNOWN_CHANNEL ->
                throw replica.channel(channel) == null
                        ? NameSuggestions.unknownChannel(replica, channel)
                        : gone("channel " + channel + " was deleted");
            case UNKNOWN_SUBSCRIPTION -> throw gone(what + " was deleted or moved");
            case NO_LEADER ->
                throw new AdminException(
                        Refused.UNAVAILABLE,
                        "the cluster has no leader, so nothing was changed; \"stanchion cluster status\" shows which"
                                + " nodes are missing");
            case IN_USE -> throw new AdminException(Refused.IN_USE, inUse(refusal.getArgumentsList(), what));
            default -> throw new AdminException(Refused.OTHER, StanErrors.of(refusal));
        }
    }

    private static AdminException gone(String what) {
        return new AdminException(
                Refused.UNKNOWN, what + " in the meantime, so nothing was changed; check the current state");
    }

    private static String inUse(List<String> clients, String what) {
        if (clients.isEmpty()) {
            return "JetStream uses " + what
                    + ", and its clients would lose their position. Delete their consumer first, or delete by force";
        }
        String who = HumanFormat.list(clients);
        return clients.size() == 1
                ? who + " uses " + what + ", and would get nothing more until it subscribes again. Stop the client"
                        + " first, or delete by force"
                : who + " use " + what + ", and would get nothing more until they subscribe again. Stop these clients"
                        + " first, or delete by force";
    }

    /** Clients do not notice that their subscription is gone. */
    private static String forgotten(RemovalReply removed) {
        List<String> clients = removed.getClientIdsList();
        return clients.isEmpty()
                ? ""
                : "; " + HumanFormat.list(clients) + (clients.size() == 1 ? " gets" : " get")
                        + " nothing more from it until " + (clients.size() == 1 ? "it subscribes" : "they subscribe")
                        + " again";
    }
}
