package io.stanchion.node.cluster.discovery;

import io.stanchion.proto.peer.NodeReport;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cluster of this node, with the present addresses of its members. Each change is on disk before it takes effect. The caller
 * synchronizes.
 */
final class KnownCluster {
    private static final int RANDOM_CHARACTERS = 8;
    private static final String RESTORED = "-restored";
    private static final Pattern EPOCH_SECONDS = Pattern.compile("\\d{1,12}");

    private final Path directory;
    private final Consumer<List<GroupMember>> onChange;
    private DiscoveryFile present = DiscoveryFile.EMPTY;
    private boolean isChosen;

    /** @param onChange receives the members after each change */
    KnownCluster(Path directory, Consumer<List<GroupMember>> onChange) {
        this.directory = directory;
        this.onChange = onChange;
    }

    /** Continues with the cluster of an earlier start. */
    void resume() throws IOException {
        take(DiscoveryFile.read(directory));
    }

    /** Begins a cluster of one, under a new group ID. */
    void found(GroupMember self) throws IOException {
        store(new DiscoveryFile(newGroupId(), List.of(self)));
    }

    /** As {@link #found}, for a node that has data already. */
    void foundRestored(GroupMember self) throws IOException {
        store(new DiscoveryFile(newGroupId() + RESTORED, List.of(self)));
    }

    static boolean isRestored(String groupId) {
        return groupId.endsWith(RESTORED);
    }

    /** By the clock of the founder; {@link Instant#MIN} if the group ID has no time. */
    static Instant foundedAt(String groupId) {
        Matcher seconds = EPOCH_SECONDS.matcher(groupId);
        return seconds.lookingAt() ? Instant.ofEpochSecond(Long.parseLong(seconds.group())) : Instant.MIN;
    }

    private static String newGroupId() {
        return Instant.now().getEpochSecond() + "-"
                + UUID.randomUUID().toString().substring(0, RANDOM_CHARACTERS);
    }

    /** Takes the cluster and the members that a leader has reported. */
    void adopt(NodeReport leader) throws IOException {
        store(new DiscoveryFile(
                leader.getGroupId(),
                leader.getMembersList().stream().map(GroupMember::of).toList()));
    }

    /** Takes the members from this node's log. */
    void follow(List<GroupMember> members) throws IOException {
        update(members);
    }

    /**
     * Takes the address that a member has reported for itself. Ignores a node that is no member.
     *
     * @param isConnected whether the member answers at its known peer port. Then only its Raft port may change: a copy of its data directory
     *     must not take the place of the running original
     */
    void relocate(GroupMember moved, boolean isConnected) throws IOException {
        Predicate<GroupMember> isReplaced = member -> member.raftId().equals(moved.raftId())
                && (!isConnected || (member.host().equals(moved.host()) && member.peerPort() == moved.peerPort()));
        update(present.members().stream()
                .map(member -> isReplaced.test(member) ? moved : member)
                .toList());
    }

    private void update(List<GroupMember> members) throws IOException {
        if (isChosen) {
            store(new DiscoveryFile(present.groupId(), members));
        }
    }

    private void store(DiscoveryFile next) throws IOException {
        if (!next.equals(present)) {
            next.write(directory);
            take(next);
        }
    }

    private void take(DiscoveryFile next) {
        present = next;
        isChosen = true;
        onChange.accept(next.members());
    }

    /** False while this node looks for a cluster. */
    boolean isChosen() {
        return isChosen;
    }

    String groupId() {
        return present.groupId();
    }

    List<GroupMember> members() {
        return present.members();
    }
}
