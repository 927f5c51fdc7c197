package io.stanchion.gateway.link.leaf;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;

import io.nats.client.Options;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.leaf.LeafConfig.Authorization;
import io.stanchion.gateway.link.leaf.LeafConfig.Listener;
import io.stanchion.gateway.net.WebSocketConfig;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.websocket.HandshakeSettings;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Starts the servers, clients and sockets of one test, and closes them in reverse order. */
final class LeafNetwork implements AutoCloseable {
    static final String LOOPBACK = "127.0.0.1";

    private static final long RECONNECT_MILLIS = 20;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    static LeafConfig hubConfig(TlsSettings tls, User... users) {
        Authorization authorization = new Authorization(List.of(users), "", TIMEOUT_MILLIS);
        return config(new Listener(LOOPBACK, -1, "", false, tls, "", authorization));
    }

    static LeafConfig config(Listener listener, LeafRemoteConfig... remotes) {
        return new LeafConfig(listener, List.of(remotes), RECONNECT_MILLIS, LinkTimeouts.DEFAULT, false);
    }

    static LeafRemoteBuilder remote(int port) {
        return remote(LOOPBACK + ":" + port);
    }

    static LeafRemoteBuilder remote(String url) {
        return new LeafRemoteBuilder(List.of(LinkUrl.parse(url, LeafConfig.PORT).orElseThrow()))
                .firstInfoTimeoutMillis(TIMEOUT_MILLIS)
                .dialTimeoutMillis(TIMEOUT_MILLIS);
    }

    static Authenticator users(User... users) {
        return new Authenticator(List.of(users), "", TIMEOUT_MILLIS);
    }

    /** Its password is {@code secret}. */
    static User user(String name, Permissions permissions) {
        return new User(name, Password.of("secret"), null, permissions, Set.of());
    }

    /** @param entries separated by commas; those with a leading {@code !} deny. Without any other entry, all else is allowed. */
    static SubjectRules rules(String entries) {
        List<SubjectRules.Entry> allow = new ArrayList<>();
        List<SubjectRules.Entry> deny = new ArrayList<>();
        for (String entry : entries.split(", ", -1)) {
            (entry.startsWith("!") ? deny : allow).add(SubjectRules.Entry.parse(entry.replace("!", "")));
        }
        return new SubjectRules(allow.isEmpty() ? null : allow, deny);
    }

    static List<Subject> subjects(String... texts) {
        return Stream.of(texts).map(Subject::of).toList();
    }

    <T extends AutoCloseable> T add(T resource) {
        started.push(resource);
        return resource;
    }

    TestLeafNode node(String name, Authenticator clients, LeafConfig config) throws IOException {
        return add(new TestLeafNode(name, name, clients, config));
    }

    /** A hub whose spokes log in like its clients. */
    TestLeafNode hub(Authenticator clients) throws IOException {
        return node("hub", clients, hubConfig(TlsSettings.OFF));
    }

    /** @param ofWeb the logins of the port for WebSockets; null for none of its own */
    TestLeafNode webSocketHub(LeafConfig config, TlsSettings tls, Authenticator ofWeb) throws IOException {
        return webSocketHub(Authenticator.OPEN, config, tls, ofWeb);
    }

    TestLeafNode webSocketHub(Authenticator clients, LeafConfig config, TlsSettings tls, Authenticator ofWeb)
            throws IOException {
        HandshakeSettings handshake =
                new HandshakeSettings(false, List.of(), true, TIMEOUT_MILLIS, HandshakeSettings.Cookies.NONE, Map.of());
        return add(new TestLeafNode(
                "hub", "hub", clients, config, new WebSocketConfig(LOOPBACK, -1, "", tls, ofWeb, handshake, 0)));
    }

    /** @param keys also the authority of client certificates */
    static TlsSettings serverTls(TestKeys keys, TlsSettings.ClientCertificate clients) throws Exception {
        return serverTls(keys, clients, OcspPeerSettings.OFF);
    }

    static TlsSettings serverTls(TestKeys keys, TlsSettings.ClientCertificate clients, OcspPeerSettings ocspPeer)
            throws Exception {
        return new TlsSettings(
                List.of(new TlsSettings.Files(keys.certificateFile(), keys.keyFile())),
                keys.certificateFile(),
                clients,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                0,
                false,
                0,
                ocspPeer);
    }

    static LeafRemoteConfig.Tls remoteTls(TestKeys keys) throws Exception {
        return new LeafRemoteConfig.Tls(
                new OutboundTlsSettings(
                        new Named("cert_file", keys.certificateFile()),
                        new Named("key_file", keys.keyFile()),
                        new Named("ca_file", keys.certificateFile()),
                        false),
                TIMEOUT_MILLIS,
                false,
                OcspPeerSettings.OFF);
    }

    TestLeafNode spoke(LeafRemoteBuilder remote) throws IOException {
        return node("spoke", Authenticator.OPEN, config(Listener.OFF, remote.build()));
    }

    /** @param block the content of {@code leafnodes} besides its address */
    ReferenceServer referenceHub(Version version, int port, String block, String more) throws Exception {
        String configuration = "leafnodes { listen: \"127.0.0.1:%d\"\n%s }\n%s".formatted(port, block, more);
        return add(ReferenceServer.start(version, "reference-hub", configuration));
    }

    /** @param remotes the content of the list */
    ReferenceServer referenceSpoke(Version version, String remotes, String more) throws Exception {
        String configuration = "leafnodes { remotes: [%s] }\n%s".formatted(remotes, more);
        return add(ReferenceServer.start(version, "reference-spoke-" + started.size(), configuration));
    }

    TestClient client(int port) throws Exception {
        return client(port, "");
    }

    /** @param user empty for no login */
    TestClient client(int port, String user) throws Exception {
        Options.Builder options = TestClient.options(port);
        return add(new TestClient(user.isEmpty() ? options : options.userInfo(user, "secret")));
    }

    @Override
    @SuppressWarnings("try") // closing a client may be interrupted
    public void close() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }
}
