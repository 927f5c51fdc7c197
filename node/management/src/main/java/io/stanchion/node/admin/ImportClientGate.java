package io.stanchion.node.admin;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.command.AwaitImportProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.raftsm.model.ImportPhase;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this node keeps clients out until an import has ended. The setting {@code wait_for_import} only begins the wait. From then on the wait
 * is replicated state, so it holds on all nodes, and after a restart without the setting. Thread-safe.
 */
public final class ImportClientGate {
    /** The text for health checks, the log and the web UI. */
    public static final String REASON =
            "waiting for an import; run \"stanchion import\", or \"stanchion open\" to serve clients without it";

    private static final Logger log = LoggerFactory.getLogger(ImportClientGate.class);

    private final boolean isConfigured;
    private final BooleanSupplier isRequestedByPeer;
    private final Supplier<ImportPhase> phase;
    private final ReplicatedLog replicated;
    private final AtomicBoolean isProposing = new AtomicBoolean();

    /**
     * @param isRequestedByPeer counts like the setting, because a client that this node admits before the wait is in the log would cancel
     *     it
     * @param phase according to the local replica
     */
    public ImportClientGate(
            boolean isConfigured,
            BooleanSupplier isRequestedByPeer,
            Supplier<ImportPhase> phase,
            ReplicatedLog replicated) {
        this.isConfigured = isConfigured;
        this.isRequestedByPeer = isRequestedByPeer;
        this.phase = phase;
        this.replicated = replicated;
    }

    /** The answer is reliable once the replica has caught up. */
    public boolean isWaiting() {
        return switch (phase.get()) {
            case UNDECIDED -> isConfigured || isRequestedByPeer.getAsBoolean();
            case AWAITED -> true;
            case ENDED, SKIPPED -> false;
        };
    }

    /** Proposes the wait to the log, unless it is already stored or in flight. Does not block. */
    public void replicate() {
        if (phase.get() == ImportPhase.UNDECIDED && isProposing.compareAndSet(false, true)) {
            CommandProto await = CommandProto.newBuilder()
                    .setAwaitImport(AwaitImportProto.getDefaultInstance())
                    .build();
            replicated.append(ReplicatedLog.NO_CHANNEL, await, reply -> isProposing.set(!reply.hasRefusal()));
        }
    }

    /** Logs why a node with the setting accepts clients. */
    public void logEnd() {
        if (isConfigured && phase.get() == ImportPhase.SKIPPED) {
            log.warn("wait_for_import has no effect, because this cluster has served clients already;"
                    + " to wait for an import, start all nodes with empty data directories");
        } else if (isConfigured) {
            log.info("the wait for an import has ended, so wait_for_import has no effect any more");
        }
    }
}
