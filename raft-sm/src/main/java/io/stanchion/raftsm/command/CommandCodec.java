package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.CloseSubscriptionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.CompareDigestsProto;
import io.stanchion.proto.command.DeleteChannelProto;
import io.stanchion.proto.command.DeleteDurableProto;
import io.stanchion.proto.command.ExpireChannelProto;
import io.stanchion.proto.command.HeartbeatProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.PurgeChannelProto;
import io.stanchion.proto.command.ReportDigestProto;
import io.stanchion.proto.command.SubscribeProto;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EndReason;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.SubscriptionOptions;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.model.row.Digest;
import java.util.ArrayList;
import java.util.List;

/** Decodes the commands of a log entry. */
final class CommandCodec {
    private CommandCodec() {}

    /** Decodes a command that has passed {@link BatchApplier#check}. */
    static Command decode(CommandProto proto) {
        return switch (proto.getCommandCase()) {
            case APPEND -> withUpload(proto, append(proto.getAppend()));
            case INVALID -> new Invalid(proto.getInvalid());
            case CHUNK -> AppendChunk.from(proto.getChunk());
            case ACK ->
                new Ack(
                        proto.getAck().getAckInbox(),
                        SequenceRanges.fromPairs(proto.getAck().getRangesList()));
            case OPEN_SESSION -> openSession(proto.getOpenSession());
            case CLOSE_SESSION -> new CloseSession(proto.getCloseSession().getClientId());
            case SUBSCRIBE -> subscribe(proto.getSubscribe());
            case START_DELIVERY ->
                new StartDelivery(
                        proto.getStartDelivery().getSubscription(),
                        proto.getStartDelivery().getAckInbox());
            case CLOSE_SUBSCRIPTION -> closeSubscription(proto.getCloseSubscription());
            case PROGRESS ->
                new ReportProgress(
                        proto.getProgress().getTerm(),
                        proto.getProgress().getConsumersList(),
                        proto.getProgress().getArrivedUntilNanos());
            case DEAD_LETTERS -> DeadLetter.from(proto.getDeadLetters());
            case RESEND -> new Resend(proto.getResend());
            case HEARTBEAT -> heartbeat(proto.getHeartbeat());
            case PING_SESSION -> ping(proto);
            case BEGIN_TERM -> new BeginTerm(proto.getBeginTerm().getTerm());
            case CONFIGURE ->
                new Configure(
                        ReplicatedSettings.from(proto.getConfigure().getSettings()),
                        proto.getConfigure().getTerm());
            case TICK -> new Tick();
            case CONFIRM_LOCATION ->
                new ConfirmLocation(proto.getConfirmLocation().getTerm());
            case OFFLOAD -> Offload.from(proto.getOffload());
            case RELEASE_OBJECTS -> ReleaseObjects.from(proto.getReleaseObjects());
            case ASSIGN_LINKS -> AssignLinks.from(proto.getAssignLinks());
            case EXPIRE_CHANNEL -> expireChannel(proto.getExpireChannel());
            case DELETE_CHANNEL -> deleteChannel(proto.getDeleteChannel());
            case PURGE_CHANNEL -> purgeChannel(proto.getPurgeChannel());
            case DELETE_DURABLE -> deleteDurable(proto.getDeleteDurable());
            case MOVE_DURABLE -> MoveDurable.from(proto.getMoveDurable());
            case PAUSE_DURABLE -> PauseDurable.from(proto.getPauseDurable());
            case CREATE_CHANNEL -> new CreateChannel(proto.getCreateChannel().getChannel());
            case SET_CHANNEL_LIMITS -> SetChannelLimits.from(proto.getSetChannelLimits());
            case SET_PATTERN_LIMITS -> SetPatternLimits.from(proto.getSetPatternLimits());
            case RAISE_FEATURE_LEVEL -> RaiseFeatureLevel.from(proto.getRaiseFeatureLevel());
            case COMPARE_DIGESTS -> compare(proto.getCompareDigests());
            case REPORT_DIGEST -> report(proto.getReportDigest());
            case AWAIT_IMPORT -> new AwaitImport();
            case END_IMPORT -> new EndImport();
            case IMPORT_MESSAGES -> withUpload(proto, ImportMessages.from(proto.getImportMessages()));
            case IMPORT_DURABLE -> ImportDurable.from(proto.getImportDurable());
            case STREAM -> StreamCommandCodec.decode(proto);
            case PUT_CONSUMER -> new PutConsumer(proto.getPutConsumer());
            case DELETE_CONSUMER -> new DeleteConsumer(proto.getDeleteConsumer());
            case COMMAND_NOT_SET ->
                throw new IllegalStateException("a command in the log that this version does not know");
        };
    }

    static <M extends Command & AppendLarge.Message> Command withUpload(CommandProto proto, M message) {
        return proto.hasUpload() ? new AppendLarge(proto.getUpload(), message) : message;
    }

    private static DeleteChannel deleteChannel(DeleteChannelProto proto) {
        return new DeleteChannel(proto.getChannel(), proto.getChannelId(), proto.getForce());
    }

    private static PurgeChannel purgeChannel(PurgeChannelProto proto) {
        return new PurgeChannel(proto.getChannel(), proto.getLast(), proto.getAgeNanos(), proto.getChannelId());
    }

    private static DeleteDurable deleteDurable(DeleteDurableProto proto) {
        return new DeleteDurable(
                proto.getChannel(),
                new ConsumerName(proto.getClientId(), proto.getDurableName(), proto.getQueueGroup()),
                proto.getConsumer(),
                proto.getForce());
    }

    private static ChannelAppend append(AppendProto proto) {
        List<ChannelAppend.Publisher> publishers = new ArrayList<>(proto.getPublishersCount());
        for (PublisherProto publisher : proto.getPublishersList()) {
            publishers.add(new ChannelAppend.Publisher(
                    publisher.getConnId(),
                    publisher.getClientId(),
                    publisher.getCount(),
                    publisher.getAdmin(),
                    Login.ofRestrictedUser(publisher.getRestrictedUser()),
                    publisher.getConnectedNanos(),
                    publisher.getInstance(),
                    publisher.getLinkEpoch()));
        }
        return new ChannelAppend(proto.getChannel(), publishers, proto.getRecords());
    }

    private static OpenSession openSession(OpenSessionProto proto) {
        SessionRecord session = SessionRecord.newBuilder()
                .setClientId(proto.getClientId())
                .setHeartbeatInbox(proto.getHeartbeatInbox())
                .setProtocol(proto.getProtocol())
                .setConnId(ByteString.copyFrom(
                        proto.getConnId().toByteArray())) // a slice would keep the whole entry in memory
                .setPingInterval(proto.getPingInterval())
                .setPingMaxOut(proto.getPingMaxOut())
                .setSource(proto.getSource())
                .setUser(proto.getUser())
                .setRestricted(proto.getRestricted())
                .setBehindLink(proto.getBehindLink())
                .addAllInboxPrefixes(proto.getInboxPrefixesList())
                .build();
        return new OpenSession(session, proto.getReplaces());
    }

    private static Subscribe subscribe(SubscribeProto proto) {
        return new Subscribe(
                proto.getClientId(),
                proto.getChannel(),
                proto.getQueueGroup(),
                proto.getDurableName(),
                new SubscriptionOptions(
                        proto.getInbox(), proto.getAckInbox(), proto.getMaxInFlight(), proto.getAckWaitSecs()),
                new StartPosition(proto.getStartPosition(), proto.getStartSequence(), proto.getStartTimeDelta()),
                proto.getReplaces());
    }

    private static CloseSubscription closeSubscription(CloseSubscriptionProto proto) {
        return new CloseSubscription(
                proto.getClientId(),
                proto.getChannel(),
                proto.getInbox(),
                proto.getUnsubscribe() ? EndReason.UNSUBSCRIBE : EndReason.CLOSE);
    }

    private static PingSession ping(CommandProto proto) {
        return new PingSession(proto.getPingSession().getConnId(), Login.ofRestrictedUser(proto.getRestrictedUser()));
    }

    private static Heartbeat heartbeat(HeartbeatProto proto) {
        return new Heartbeat(proto.getClientId(), proto.getSession(), proto.getAnswered());
    }

    private static ReportDigest report(ReportDigestProto proto) {
        return new ReportDigest(proto.getRound(), proto.getNodeId(), Digest.from(proto.getDigest()));
    }

    private static CompareDigests compare(CompareDigestsProto proto) {
        return new CompareDigests(proto.getVersion(), proto.getMembersList(), proto.getBegin());
    }

    private static ExpireChannel expireChannel(ExpireChannelProto proto) {
        return new ExpireChannel(proto.getChannel(), proto.getChannelId());
    }
}
