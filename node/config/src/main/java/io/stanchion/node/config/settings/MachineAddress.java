package io.stanchion.node.config.settings;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the address that a node tells the others if it listens on all addresses of its machine. */
final class MachineAddress {
    /** Reserved for documentation (RFC 5737), so the default route leads there. */
    private static final String ELSEWHERE = "192.0.2.1";

    private static final int DISCARD_PORT = 9;

    private MachineAddress() {}

    /**
     * The source address of connections to the first of these hosts that is another machine, or else that of the default route. Resolves
     * names, and sends nothing.
     */
    static String facing(List<String> hosts) {
        return Stream.concat(hosts.stream(), Stream.of(ELSEWHERE))
                .flatMap(host -> sourceFor(host).stream())
                .filter(source -> !source.isLoopbackAddress() && !source.isAnyLocalAddress())
                .findFirst()
                .orElseGet(MachineAddress::ofHostName)
                .getHostAddress();
    }

    private static Optional<InetAddress> sourceFor(String host) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(host, DISCARD_PORT));
            return Optional.of(socket.getLocalAddress());
        } catch (IOException e) {
            return Optional.empty(); // the name is not known yet, or there is no route
        }
    }

    private static InetAddress ofHostName() {
        try {
            return InetAddress.getLocalHost();
        } catch (UnknownHostException e) {
            return InetAddress.getLoopbackAddress();
        }
    }
}
