package io.stanchion.raftsm.command;

import io.stanchion.raftsm.model.MachineState;

/** A command in the Raft log, with the logic that applies it. */
public sealed interface Command
        permits ChannelAppend,
                AdvanceSchedules,
                AppendChunk,
                AppendLarge,
                AppendUploadedBatch,
                CreateStream,
                UpdateStream,
                DeleteStream,
                LoadStream,
                PurgeStream,
                ExpectStream,
                DeleteMessage,
                StreamAppend,
                ConvertChannel,
                CopyMessages,
                Ack,
                OpenSession,
                CloseSession,
                Subscribe,
                StartDelivery,
                CloseSubscription,
                ReportProgress,
                DeadLetter,
                Resend,
                Heartbeat,
                Invalid,
                PingSession,
                BeginTerm,
                Configure,
                Tick,
                AssignLinks,
                Offload,
                ConfirmLocation,
                ReleaseObjects,
                ExpireChannel,
                DeleteChannel,
                PublishToNewChannel,
                PurgeChannel,
                DeleteDurable,
                MoveDurable,
                PauseDurable,
                CreateChannel,
                SetChannelLimits,
                SetPatternLimits,
                RaiseFeatureLevel,
                CompareDigests,
                ReportDigest,
                AwaitImport,
                EndImport,
                ImportMessages,
                ImportDurable,
                PutConsumer,
                MoveConsumer,
                PauseConsumer,
                RefuseInheritance,
                ResetConsumer,
                DeleteConsumer {

    /**
     * Applies the command. Deterministic: the result depends only on the arguments and the command. A refusal is a
     * reply, not an exception.
     */
    CommandResult apply(EntryMetadata context, MachineState state);

    /** Whether the command can change state that the replica digests cover. */
    default boolean mayChange() {
        return true;
    }
}
