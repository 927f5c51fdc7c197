package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.FieldBounds;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.ChannelLimitsProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;

/**
 * Checks an entry before the leader appends it. An entry that passes can be applied. A gateway may refuse more for its protocol, but the log relies
 * only on this check.
 */
public final class BatchValidator {
    private BatchValidator() {}

    /**
     * Returns the first problem of an entry; empty if it has none.
     *
     * @param bytes the serialized entry
     */
    public static String check(Batch entry, ByteString bytes) {
        String problem = FieldBounds.ENTRY.check(bytes);
        if (!problem.isEmpty()) {
            return problem;
        }
        return entry.getMergedCount() == 0 ? validate(entry) : validateMerged(entry);
    }

    /** Returns the first problem of a command; empty if it has none. */
    public static String check(CommandProto command) {
        String problem = FieldBounds.COMMAND.check(command.toByteString());
        return problem.isEmpty() ? validate(command) : problem;
    }

    /** Replaces each invalid command with {@link Invalid}. The other commands and the numbers of the batches stay, so nothing else fails. */
    public static Batch withoutInvalidCommands(Batch entry) {
        Batch.Builder valid = entry.toBuilder();
        for (int i = 0; i < entry.getMergedCount(); i++) {
            valid.setMerged(i, withoutInvalidCommands(entry.getMerged(i)));
        }
        for (int i = 0; i < entry.getCommandsCount(); i++) {
            CommandProto command = entry.getCommands(i);
            String problem = check(command);
            if (!problem.isEmpty()) {
                valid.setCommands(
                        i, CommandProto.newBuilder().setInvalid(problem).setLinkEpoch(command.getLinkEpoch()));
            }
        }
        return valid.build();
    }

    private static String validateMerged(Batch entry) {
        if (!entry.getGateway().isEmpty() || entry.getCommandsCount() > 0) {
            return "a merged entry that is also a batch";
        }
        for (Batch batch : entry.getMergedList()) {
            String problem = batch.getMergedCount() > 0 ? "a merged entry inside another" : validate(batch);
            if (!problem.isEmpty()) {
                return problem;
            }
        }
        return "";
    }

    private static String validate(Batch batch) {
        if (batch.getGateway().isEmpty()) {
            return "a batch without a gateway";
        }
        if (batch.getNumber() <= 0 || batch.getIncarnation() < 0) {
            return "batch number " + batch.getNumber() + " of incarnation " + batch.getIncarnation();
        }
        for (int i = 0; i < batch.getCommandsCount(); i++) {
            String problem = validate(batch.getCommands(i));
            if (!problem.isEmpty()) {
                return "command " + i + " of batch " + batch.getNumber() + " of " + batch.getGateway() + ": " + problem;
            }
        }
        return "";
    }

    /** An exception would fail the whole entry, and again with each retry. */
    private static String validate(CommandProto command) {
        try {
            return validateContent(command);
        } catch (RuntimeException e) {
            return "a command " + command.getCommandCase() + " whose check fails with "
                    + e.getClass().getName();
        }
    }

    private static String validateContent(CommandProto command) {
        String ofUpload =
                command.hasUpload() && !LargeMessageUpload.isOfBatch(command) ? AppendLarge.check(command) : "";
        if (!ofUpload.isEmpty()) {
            return ofUpload;
        }
        return switch (command.getCommandCase()) {
            case APPEND -> validate(command.getAppend());
            case STREAM -> StreamCommandCodec.check(command);
            case CHUNK -> AppendChunk.check(command.getChunk());
            case ACK -> SequenceRanges.checkPairs(command.getAck().getRangesList());
            case OPEN_SESSION ->
                command.getOpenSession().getClientId().isEmpty() ? "a session without a client ID" : "";
            case SUBSCRIBE ->
                command.getSubscribe().getAckInbox().isEmpty() ? "a subscription without an ack inbox" : "";
            case PROGRESS -> ReportProgress.check(command.getProgress());
            case DEAD_LETTERS -> DeadLetter.check(command.getDeadLetters());
            case RESEND -> Resend.check(command.getResend());
            case CONFIGURE -> validate(command.getConfigure().getSettings());
            case OFFLOAD -> Offload.check(command.getOffload());
            case RELEASE_OBJECTS -> ReleaseObjects.check(command.getReleaseObjects());
            case ASSIGN_LINKS -> AssignLinks.check(command.getAssignLinks());
            case MOVE_DURABLE -> MoveDurable.check(command.getMoveDurable());
            case CREATE_CHANNEL -> command.getCreateChannel().getChannel().isEmpty() ? "a channel without a name" : "";
            case SET_CHANNEL_LIMITS ->
                SetChannelLimits.check(command.getSetChannelLimits().getLimits());
            case SET_PATTERN_LIMITS -> SetPatternLimits.check(command.getSetPatternLimits());
            case RAISE_FEATURE_LEVEL -> RaiseFeatureLevel.check(command.getRaiseFeatureLevel());
            case IMPORT_MESSAGES -> ImportMessages.check(command.getImportMessages());
            case IMPORT_DURABLE -> ImportDurable.check(command.getImportDurable());
            case PUT_CONSUMER -> PutConsumer.check(command.getPutConsumer());
            case COMMAND_NOT_SET -> "a command that this version does not know";
            default -> "";
        };
    }

    private static String validate(AppendProto append) {
        if (append.getChannel().isEmpty()) {
            return "a run without a channel";
        }
        int announced = 0;
        int left = RunRecordCursor.count(append.getRecords());
        if (left <= 0) {
            return "a run with malformed records";
        }
        for (PublisherProto publisher : append.getPublishersList()) {
            int count = publisher.getCount();
            if (count <= 0 || count > left) {
                return "a publisher of " + count + " records where " + left + " are left";
            }
            announced += count;
            left -= count;
        }
        return left == 0 ? "" : left + " records more than the " + announced + " announced";
    }

    private static boolean isOutOfRange(ChannelLimitsProto limits) {
        return limits.getMaxSubscriptions() < 0
                || limits.getMaxMessages() < 0
                || limits.getMaxBytes() < 0
                || limits.getMaxAgeNanos() < 0
                || limits.getMaxInactivityNanos() < 0;
    }

    private static String validate(SettingsProto settings) {
        return settings.getMaxChannels() < 0
                        || settings.getMaxSubscriptions() < 0
                        || settings.getMaxMessages() < 0
                        || settings.getMaxBytes() < 0
                        || settings.getMaxAgeNanos() < 0
                        || settings.getMaxInactivityNanos() < 0
                        || settings.getHeartbeatFailCount() < 0
                        || settings.getMaxMemoryBytes() < 0
                        || settings.getChannelLimitsList().stream().anyMatch(BatchValidator::isOutOfRange)
                ? "a limit that is out of range"
                : "";
    }
}
