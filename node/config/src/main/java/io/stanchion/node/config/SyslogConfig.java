package io.stanchion.node.config;

import java.util.Locale;

/**
 * The syslog server that gets the log.
 *
 * @param address {@code host:port} for UDP and TCP, the path of the socket for UNIX, and empty for LOCAL
 * @param tag the name of the program in each message
 */
public record SyslogConfig(Network network, String address, String tag) {
    /** How the server is reached. */
    public enum Network {
        /** The socket of this machine's syslog daemon, at one of its usual paths. */
        LOCAL,
        UNIX,
        UDP,
        TCP
    }

    /** The address as a URL, for messages. */
    public String url() {
        return network == Network.LOCAL ? "unix:///dev/log" : network.name().toLowerCase(Locale.ROOT) + "://" + address;
    }
}
