package io.stanchion.node.storage;

/**
 * Why a node cannot prove that its Raft log is complete.
 *
 * @param reason completes "because"; empty if the log is complete
 * @param isDamage whether the disk has certainly lost or changed something. A reboot, a copy and an interrupted write are no evidence of that
 */
public record Doubt(String reason, boolean isDamage) {
    static final Doubt NONE = new Doubt("", false);

    static Doubt unproven(String reason) {
        return new Doubt(reason, false);
    }

    static Doubt damage(String reason) {
        return new Doubt(reason, true);
    }

    /** Whether there is no doubt. */
    public boolean isEmpty() {
        return reason.isEmpty();
    }
}
