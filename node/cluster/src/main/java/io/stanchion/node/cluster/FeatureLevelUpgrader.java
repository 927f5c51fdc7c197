package io.stanchion.node.cluster;

import io.stanchion.node.peer.PeerVersion;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.raftsm.command.RaiseFeatureLevel;
import io.stanchion.raftsm.model.version.FeatureLevel;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private final BooleanSupplier isNewCluster;
    private final Proposals proposals;
    private volatile boolean isProposing;

    /** The members that ran an earlier version when they were last connected. */
    private final Set<String> outdated = ConcurrentHashMap.newKeySet();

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
     * @param isLeading whether this node leads, and every member answers
     * @param isNewCluster whether a member that is not connected may be left out, unless it was seen with an earlier version
     */
    public FeatureLevelUpgrader(
            Supplier<? extends Collection<String>> members,
            Function<String, PeerVersion> programs,
            IntSupplier present,
            BooleanSupplier isLeading,
            BooleanSupplier isNewCluster,
            Proposals proposals) {
        this.members = members;
        this.programs = programs;
        this.present = present;
        this.isLeading = isLeading;
        this.isNewCluster = isNewCluster;
        this.proposals = proposals;
    }

    /** To be called several times a second, because the links of a new cluster wait for the level. */
    public void poll() {
        if (present.getAsInt() >= FeatureLevel.known()) {
            return;
        }
        members.get().forEach(this::observe); // on followers too, because they may lead later
        if (isProposing || !isLeading.getAsBoolean()) {
            return;
        }
        int common = requiredMembers().stream()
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

    private void observe(String member) {
        PeerVersion program = programs.apply(member);
        if (program.featureLevel() >= FeatureLevel.known()) {
            outdated.remove(member);
        } else if (!program.equals(PeerVersion.UNKNOWN)) {
            outdated.add(member);
        }
    }

    private List<String> requiredMembers() {
        boolean isNew = isNewCluster.getAsBoolean();
        return members.get().stream()
                .filter(member -> !isNew
                        || outdated.contains(member)
                        || !programs.apply(member).equals(PeerVersion.UNKNOWN))
                .toList();
    }

    /** Why this command must not enter the log yet, in a sentence; empty if it may. */
    public String rejectionReason(CommandProto command) {
        return rejectionReason(FeatureLevel.neededBy(command));
    }

    /** Why the features of this level must not be used yet, in a sentence; empty if they may. */
    public String rejectionReason(int needed) {
        if (needed <= present.getAsInt()) {
            return "";
        }
        String demand = "all nodes must run version " + FeatureLevel.versionOf(needed) + " or a later one for this";
        List<String> all = requiredMembers();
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
