package io.stanchion.chaos.cluster;

import java.nio.file.Path;

/**
 * The addresses and the directory of one node.
 *
 * @param host the address it listens on
 * @param peerPort its node-to-node port; the port after it is the node's Raft port
 * @param directory of its configuration and log, and of its data when it has no disk of its own
 */
public record NodePlan(
        String id, String host, int clientPort, int monitorPort, int peerPort, Path directory, Path dataDirectory) {
    private static final String DISK = "disk";

    /** The data is below the mount point, because a fresh ext4 is not quite an empty directory. */
    public NodePlan(String id, String host, int clientPort, int monitorPort, int peerPort, Path directory) {
        this(
                id,
                host,
                clientPort,
                monitorPort,
                peerPort,
                directory,
                directory.resolve(DISK).resolve("data"));
    }

    public String clientUrl() {
        return "nats://" + host + ":" + clientPort;
    }

    public int raftPort() {
        return peerPort + 1;
    }

    NodePlan at(String address) {
        return new NodePlan(id, address, clientPort, monitorPort, peerPort, directory, dataDirectory);
    }

    NodePlan onPeerPort(int port) {
        return new NodePlan(id, host, clientPort, monitorPort, port, directory, dataDirectory);
    }

    NodePlan withData(Path shared) {
        return new NodePlan(id, host, clientPort, monitorPort, peerPort, directory, shared);
    }

    /** Where a disk of its own is mounted, if it has one. */
    Path diskDirectory() {
        return directory.resolve(DISK);
    }

    Path configFile() {
        return directory.resolve("stanchion.conf");
    }

    Path logFile() {
        return directory.resolve("stanchion.log");
    }

    String peer() {
        return id + "=" + host + ":" + peerPort;
    }
}
