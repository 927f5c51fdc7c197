package io.stanchion.node.cluster.discovery;

import io.stanchion.node.storage.AtomicFileWriter;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The file {@code discovery} of a data directory: the cluster of this node, and where its members were seen last. The first line has the
 * group ID, and each further line a member.
 *
 * @param groupId empty for a cluster that was formed from a list of peers
 */
record DiscoveryFile(String groupId, List<GroupMember> members) {
    static final DiscoveryFile EMPTY = new DiscoveryFile("", List.of());

    private static final String NAME = "discovery";
    private static final String GROUP = "group=";
    private static final int MEMBER_FIELDS = 5;

    /** Returns {@link #EMPTY} if there is no file. */
    static DiscoveryFile read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return EMPTY;
        }
        try {
            return parse(Files.readAllLines(file));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is corrupt; replace it with the same file of another node", e);
        }
    }

    private static DiscoveryFile parse(List<String> lines) {
        if (lines.isEmpty() || !lines.get(0).startsWith(GROUP)) {
            throw new IllegalArgumentException("no group");
        }
        List<GroupMember> members = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = line.split(" ", -1);
            if (fields.length != MEMBER_FIELDS) {
                throw new IllegalArgumentException("not a member: " + line);
            }
            members.add(new GroupMember(
                    fields[0], fields[1], Integer.parseInt(fields[2]), Integer.parseInt(fields[3]), fields[4]));
        }
        return new DiscoveryFile(lines.get(0).substring(GROUP.length()), List.copyOf(members));
    }

    void write(Path directory) throws IOException {
        String lines = members.stream()
                .map(member -> member.nodeId() + " " + member.host() + " " + member.peerPort() + " " + member.raftPort()
                        + " " + member.raftId() + "\n")
                .collect(Collectors.joining());
        AtomicFileWriter.replace(directory.resolve(NAME), GROUP + groupId + "\n" + lines);
    }
}
