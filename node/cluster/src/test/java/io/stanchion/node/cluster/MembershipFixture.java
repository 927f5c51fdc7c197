package io.stanchion.node.cluster;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A node on its own data directory, with the others played by a script. */
public abstract class MembershipFixture {
    @TempDir
    public Path directory;

    public final FakePeers others = new FakePeers();
    public final FakeGroupRole place = new FakeGroupRole();
    public final List<String> turns = new ArrayList<>();
    public DataDirectory data;
    public volatile boolean stopped;
    public List<String> foundsWithout = List.of();

    /** Where the other nodes look for it, too. */
    public GroupMember self = new GroupMember("a", "", 0, 0);

    public final MembershipMonitor.Events onTurn = new MembershipMonitor.Events() {
        @Override
        public void onQuarantineRequired(String reason) {
            turns.add(reason);
            stopped = true;
        }

        @Override
        public void onRemoved() {
            turns.add("removed");
        }

        @Override
        public void onRestartRequired(String reason) {
            turns.add(reason);
        }
    };

    @BeforeEach
    void open() throws IOException {
        data = DataDirectory.open(directory, "orders", "a", Encryption.off(), 1);
    }

    @AfterEach
    void close() throws IOException {
        data.close();
    }

    /** It does not wait for silent nodes. */
    public VoterAdmission membership(String... otherNodes) {
        return membership(Duration.ZERO, otherNodes);
    }

    /** A membership that waits this long for silent nodes where a majority is enough. */
    public VoterAdmission membership(Duration timeout, String... otherNodes) {
        return new VoterAdmission(data, self, known(otherNodes), others, () -> stopped, timeout, foundsWithout);
    }

    /** Of a configuration that names these and this node. */
    PeerAddresses known(String... otherNodes) {
        List<GroupMember> inFile = Stream.of(otherNodes)
                .map(id -> new GroupMember(id, "old-" + id, 4300, 4301))
                .toList();
        return new PeerAddresses("a", inFile, others::reach);
    }
}
