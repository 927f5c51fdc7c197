package io.stanchion.raftsm.command;

import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.AwaitImportProto;
import io.stanchion.proto.command.BeginTermProto;
import io.stanchion.proto.command.CloseSessionProto;
import io.stanchion.proto.command.CloseSubscriptionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ConfigureProto;
import io.stanchion.proto.command.CreateChannelProto;
import io.stanchion.proto.command.DeadLetterProto;
import io.stanchion.proto.command.DeadLettersProto;
import io.stanchion.proto.command.DeleteChannelProto;
import io.stanchion.proto.command.DeleteDurableProto;
import io.stanchion.proto.command.EndImportProto;
import io.stanchion.proto.command.ExpireChannelProto;
import io.stanchion.proto.command.HeartbeatProto;
import io.stanchion.proto.command.ImportDurableProto;
import io.stanchion.proto.command.ImportMessagesProto;
import io.stanchion.proto.command.MoveDurableProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.command.PauseDurableProto;
import io.stanchion.proto.command.PingSessionProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.PurgeChannelProto;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.proto.command.SetChannelLimitsProto;
import io.stanchion.proto.command.SetPatternLimitsProto;
import io.stanchion.proto.command.StartDeliveryProto;
import io.stanchion.proto.command.SubscribeProto;
import io.stanchion.proto.command.TickProto;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.model.EndReason;

/** Writes commands as gateways and the leader write them into a log entry. */
final class Commands {
    private Commands() {}

    static CommandProto encode(Command command) {
        CommandProto.Builder proto = CommandProto.newBuilder();
        if (command instanceof ChannelAppend append) {
            proto.setAppend(encode(append));
        } else if (command instanceof Ack ack) {
            proto.setAck(AckProto.newBuilder()
                    .setAckInbox(ack.ackInbox())
                    .addAllRanges(ack.done().toPairs()));
        } else if (command instanceof OpenSession open) {
            proto.setOpenSession(encode(open));
        } else if (command instanceof CloseSession close) {
            proto.setCloseSession(CloseSessionProto.newBuilder().setClientId(close.clientId()));
        } else if (command instanceof Subscribe subscribe) {
            proto.setSubscribe(encode(subscribe));
        } else if (command instanceof StartDelivery start) {
            proto.setStartDelivery(StartDeliveryProto.newBuilder()
                    .setSubscription(start.subscription())
                    .setAckInbox(start.ackInbox()));
        } else if (command instanceof CloseSubscription close) {
            proto.setCloseSubscription(encode(close));
        } else if (command instanceof ReportProgress progress) {
            proto.setProgress(encode(progress));
        } else if (command instanceof DeadLetter deadLetter) {
            proto.setDeadLetters(encode(deadLetter));
        } else if (command instanceof Resend resend) {
            proto.setResend(resend.proto());
        } else if (command instanceof Heartbeat heartbeat) {
            proto.setHeartbeat(encode(heartbeat));
        } else if (command instanceof PingSession ping) {
            proto.setPingSession(PingSessionProto.newBuilder().setConnId(ping.connId()));
        } else if (command instanceof BeginTerm beginTerm) {
            proto.setBeginTerm(BeginTermProto.newBuilder().setTerm(beginTerm.term()));
        } else if (command instanceof Configure configure) {
            proto.setConfigure(encode(configure));
        } else if (command instanceof AwaitImport) {
            proto.setAwaitImport(AwaitImportProto.getDefaultInstance());
        } else if (command instanceof EndImport) {
            proto.setEndImport(EndImportProto.getDefaultInstance());
        } else if (command instanceof Tick) {
            proto.setTick(TickProto.getDefaultInstance());
        } else if (command instanceof ExpireChannel delete) {
            proto.setExpireChannel(
                    ExpireChannelProto.newBuilder().setChannel(delete.channel()).setChannelId(delete.channelId()));
        } else if (command instanceof CompareDigests compare) {
            return compare.toProto();
        } else if (command instanceof RaiseFeatureLevel raise) {
            return raise.toProto();
        } else if (command instanceof AssignLinks assign) {
            return assign.toProto();
        } else if (command instanceof ReportDigest report) {
            return report.toProto();
        } else if (command instanceof ImportMessages restore) {
            proto.setImportMessages(encode(restore));
        } else if (command instanceof ImportDurable restore) {
            proto.setImportDurable(encode(restore));
        } else {
            encodeChange(command, proto);
        }
        return proto.build();
    }

    private static ConfigureProto.Builder encode(Configure configure) {
        return ConfigureProto.newBuilder()
                .setSettings(configure.settings().toProto())
                .setTerm(configure.term());
    }

    /** Encodes the commands of an administrator and of tiered storage. */
    private static void encodeChange(Command command, CommandProto.Builder proto) {
        if (command instanceof DeleteChannel remove) {
            proto.setDeleteChannel(DeleteChannelProto.newBuilder()
                    .setChannel(remove.channel())
                    .setChannelId(remove.channelId())
                    .setForce(remove.force()));
        } else if (command instanceof Offload offload) { proto.mergeFrom(offload.toProto()); } else if (command instanceof ReleaseObjects release) { proto.mergeFrom(release.toProto()); } else if (command instanceof PurgeChannel purge) {
            proto.setPurgeChannel(PurgeChannelProto.newBuilder()
                    .setChannel(purge.channel())
                    .setLast(purge.last())
                    .setAgeNanos(purge.ageNanos())
                    .setChannelId(purge.channelId()));
        } else if (command instanceof DeleteDurable remove) {
            proto.setDeleteDurable(encode(remove));
        } else if (command instanceof MoveDurable move) {
            proto.setMoveDurable(encode(move));
        } else if (command instanceof PauseDurable pause) {
            proto.setPauseDurable(encode(pause));
        } else if (command instanceof CreateChannel create) {
            proto.setCreateChannel(CreateChannelProto.newBuilder().setChannel(create.channel()));
        } else if (command instanceof SetChannelLimits limit) {
            proto.setSetChannelLimits(SetChannelLimitsProto.newBuilder()
                    .setChannel(limit.channel())
                    .setChannelId(limit.channelId())
                    .setLimits(limit.limits())
                    .setReset(limit.reset()));
        } else if (command instanceof SetPatternLimits limit) {
            proto.setSetPatternLimits(SetPatternLimitsProto.newBuilder()
                    .setPattern(limit.pattern())
                    .setLimits(limit.limits())
                    .setReset(limit.reset()));
        }
    }

    private static ReportProgressProto encode(ReportProgress progress) {
        return ReportProgressProto.newBuilder()
                .setTerm(progress.term())
                .addAllConsumers(progress.consumers())
                .build();
    }

    private static AppendProto encode(ChannelAppend append) {
        AppendProto.Builder proto =
                AppendProto.newBuilder().setChannel(append.channel()).setRecords(append.records());
        append.publishers()
                .forEach(publisher -> proto.addPublishers(PublisherProto.newBuilder()
                        .setConnId(publisher.connId())
                        .setClientId(publisher.clientId())
                        .setCount(publisher.count())
                        .setConnectedNanos(publisher.connectedNanos())
                        .setInstance(publisher.instance())
                        .setLinkEpoch(publisher.linkEpoch())
                        .setAdmin(publisher.isAdmin())));
        return proto.build();
    }

    private static DeadLettersProto encode(DeadLetter deadLetter) {
        DeadLettersProto.Builder proto = DeadLettersProto.newBuilder().setTerm(deadLetter.term());
        deadLetter
                .letters()
                .forEach(letter -> proto.addLetters(DeadLetterProto.newBuilder()
                        .setConsumer(letter.consumer())
                        .setSequence(letter.sequence())
                        .setChannel(letter.channel())
                        .setRecord(letter.record())));
        return proto.build();
    }

    private static DeleteDurableProto encode(DeleteDurable remove) {
        return DeleteDurableProto.newBuilder()
                .setChannel(remove.channel())
                .setClientId(remove.name().clientId())
                .setDurableName(remove.name().durableName())
                .setQueueGroup(remove.name().queueGroup())
                .setConsumer(remove.consumerId())
                .setForce(remove.force())
                .build();
    }

    private static MoveDurableProto encode(MoveDurable move) {
        return MoveDurableProto.newBuilder()
                .setChannel(move.channel())
                .setClientId(move.name().clientId())
                .setDurableName(move.name().durableName())
                .setQueueGroup(move.name().queueGroup())
                .setConsumer(move.consumerId())
                .setPosition(move.position())
                .setSequence(move.sequence())
                .setTimeNanos(move.timeNanos())
                .build();
    }

    private static ImportMessagesProto encode(ImportMessages restore) {
        return ImportMessagesProto.newBuilder()
                .setChannel(restore.channel())
                .setFirstSequence(restore.firstSequence())
                .setPreviousTimestampNanos(restore.previousTimestampNanos())
                .addAllTimestamps(restore.timestamps())
                .setRecords(restore.records())
                .setDeletedBefore(restore.deletedBefore())
                .build();
    }

    private static ImportDurableProto encode(ImportDurable restore) {
        return ImportDurableProto.newBuilder()
                .setChannel(restore.channel())
                .setClientId(restore.member().getClientId())
                .setDurableName(restore.name().durableName())
                .setQueueGroup(restore.name().queueGroup())
                .setLastSent(restore.lastSent())
                .addAllPending(restore.pending().toPairs())
                .build();
    }

    private static OpenSessionProto encode(OpenSession open) {
        SessionRecord session = open.session();
        return OpenSessionProto.newBuilder()
                .setClientId(session.getClientId())
                .setHeartbeatInbox(session.getHeartbeatInbox())
                .setProtocol(session.getProtocol())
                .setConnId(session.getConnId())
                .setPingInterval(session.getPingInterval())
                .setPingMaxOut(session.getPingMaxOut())
                .setSource(session.getSource())
                .setUser(session.getUser())
                .setBehindLink(session.getBehindLink())
                .setReplaces(open.replaces())
                .build();
    }

    private static SubscribeProto encode(Subscribe subscribe) {
        return SubscribeProto.newBuilder()
                .setClientId(subscribe.clientId())
                .setChannel(subscribe.channel())
                .setQueueGroup(subscribe.queueGroup())
                .setDurableName(subscribe.durableName())
                .setInbox(subscribe.options().inbox())
                .setAckInbox(subscribe.options().ackInbox())
                .setMaxInFlight(subscribe.options().maxInFlight())
                .setAckWaitSecs(subscribe.options().ackWaitSecs())
                .setStartPosition(subscribe.start().position())
                .setStartSequence(subscribe.start().sequence())
                .setStartTimeDelta(subscribe.start().timeDelta())
                .setReplaces(subscribe.replaces())
                .build();
    }

    private static CloseSubscriptionProto encode(CloseSubscription close) {
        return CloseSubscriptionProto.newBuilder()
                .setClientId(close.clientId())
                .setChannel(close.channel())
                .setInbox(close.inbox())
                .setUnsubscribe(close.reason() == EndReason.UNSUBSCRIBE)
                .build();
    }

    private static HeartbeatProto encode(Heartbeat heartbeat) {
        return HeartbeatProto.newBuilder()
                .setClientId(heartbeat.clientId())
                .setSession(heartbeat.session())
                .setAnswered(heartbeat.answered())
                .build();
    }

    private static PauseDurableProto.Builder encode(PauseDurable pause) {
        return PauseDurableProto.newBuilder()
                .setChannel(pause.channel())
                .setClientId(pause.name().clientId())
                .setDurableName(pause.name().durableName())
                .setQueueGroup(pause.name().queueGroup())
                .setConsumer(pause.consumerId())
                .setPaused(pause.isPaused());
    }
}
