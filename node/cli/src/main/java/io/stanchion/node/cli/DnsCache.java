package io.stanchion.node.cli;

import java.security.Security;

/** A replaced pod has a new address. By default, the JVM and gRPC each keep the old one for 30 s, and the JVM keeps a failed lookup for 10 s. */
final class DnsCache {
    private static final String TTL = "networkaddress.cache.ttl";
    private static final String SECONDS = "1";

    private DnsCache() {}

    /** Call it before the first lookup. The JVM reads security properties, and gRPC reads a system property of the same name. */
    static void shorten() {
        if (Security.getProperty(TTL) == null) {
            String seconds = System.getProperty(TTL, System.getProperty("sun.net.inetaddr.ttl", SECONDS));
            Security.setProperty(TTL, seconds);
            Security.setProperty("networkaddress.cache.negative.ttl", SECONDS);
            System.setProperty(TTL, seconds);
        }
    }
}
