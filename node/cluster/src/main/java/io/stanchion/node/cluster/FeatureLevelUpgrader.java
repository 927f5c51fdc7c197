package io.stanchion.node.cluster;

import io.stanchion.node.peer.PeerVersion;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.raftsm.command.RaiseFeatureLevel;
import io.stanchion.raftsm.model.version.FeatureLevel;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the {@link FeatureLevel} of the cluster when all members support a higher level. Until then, explains why a new feature is
 * unavailable. A disconnected member may run any version, so it blocks the upgrade too. Thread-safe, except {@link #poll}, which one thread
 * calls.
 */
public final class FeatureLevelUpgrader {
    private static final Logger log = LoggerFactory.getLogger(FeatureLevelUpgrader.class);

    private final Supplier<? extends Collection<String>> members;
    private final Function<String, PeerVersion> programs;
    private final IntSupplier present;
    private final BooleanSupplier isLeading;
    private final Proposals proposals;
    private volatile boolean isProposing;

    /** Appends a command to the log. */
    @FunctionalInterface
    public interface Proposals {
        /** @param onAnswer called when the command was applied or refused; may be called at once */
        void propose(CommandProto command, Runnable onAnswer);
    }

    /**
     * @param members node IDs of the group, this node's included. Empty while the log of this node does not name them yet
     * @param programs returns the version of a connected member
     * @param present the level of the cluster
     * @param isLeading whether this node leads, and every member answers. A member that cannot open its data must be able to return to its version
     */
    public FeatureLevelUpgrader(
            Supplier<? extends Collection<String>> members,
            Function<String, PeerVersion> programs,
            IntSupplier present,
            BooleanSupplier isLeading,
            Proposals proposals) {
        this.members = members;
        this.programs = programs;
        this.present = present;
        this.isLeading = isLeading;
        this.proposals = proposals;
    }

    /** To be called periodically. */
    public void poll() {
        if (present.getAsInt() >= FeatureLevel.known() || isProposing || !isLeading.getAsBoolean()) {
            return;
        }
        int common = members.get().stream()
                .mapToInt(member -> programs.apply(member).featureLevel())
                .min()
                .orElse(0);
        if (common > present.getAsInt()) {
            String version = FeatureLevel.versionOf(common);
            log.info("enabling feature level {}, which all nodes support", common);
            isProposing = true;
            proposals.propose(
                    new RaiseFeatureLevel(common, version).toProto(),
                    () -> isProposing = false); // if the proposal was refused, the next poll repeats it
        }
    }

    /** Why this command must not enter the log yet, in a sentence; empty if it may. */
    public String rejectionReason(CommandProto command) {
        int needed = FeatureLevel.neededBy(command);
        if (needed <= present.getAsInt()) {
            return "";
        }
        String demand = "all nodes must run version " + FeatureLevel.versionOf(needed) + " or a later one for this";
        Collection<String> all = members.get();
        if (all.isEmpty()) {
            return demand + ", and this node has not heard yet which nodes there are; try again in a moment";
        }
        List<String> lacking = all.stream()
                .filter(member -> programs.apply(member).featureLevel() < needed)
                .map(this::describe)
                .toList();
        return lacking.isEmpty()
                ? demand + ", and have begun to do so just now; try again in a moment"
                : demand + "; " + String.join(", ", lacking);
    }

    private String describe(String member) {
        PeerVersion program = programs.apply(member);
        return program.equals(PeerVersion.UNKNOWN)
                ? "node " + member + " does not answer"
                : "node " + member + " runs " + program.version();
    }
}
