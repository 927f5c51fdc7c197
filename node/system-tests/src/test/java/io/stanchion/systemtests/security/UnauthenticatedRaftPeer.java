package io.stanchion.systemtests.security;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.peer.StalledHandshakes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** Somebody who knows the protocol of the Raft port, and does not belong to the cluster. */
final class UnauthenticatedRaftPeer {

    /** Length, the kind of a ping, and the number of the call. A node of the cluster would get an answer to it. */
    private static final byte[] PING = {0, 0, 0, 9, 5, 0, 0, 0, 0, 0, 0, 0, 1};

    private UnauthenticatedRaftPeer() {}

    /** Without TLS, without a certificate, and with a wrong one. */
    static void assertGetsNoAnswer(int port, PeerTls wrong) throws GeneralSecurityException {
        assertThat(isAnswered(SocketFactory.getDefault(), port)).isFalse();
        assertThat(isAnswered(tls(), port)).isFalse();
        assertThat(isAnswered(tls(wrong.keyManager()), port)).isFalse();
    }

    /** A member is answered on a connection from before a flood of silent unauthenticated connections, and on a new one. */
    static void assertCannotKeepOut(int port, PeerTls member) throws GeneralSecurityException, IOException {
        SocketFactory sockets = tls(member.keyManager());
        try (Socket earlier = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
            earlier.setSoTimeout(TIMEOUT_MILLIS);
            ping(earlier);
            try (StalledHandshakes ignored = StalledHandshakes.exceedingQuota(port)) {
                assertThat(isAnswered(sockets, port)).isTrue();
                ping(earlier);
            }
        }
    }

    private static void ping(Socket socket) throws IOException {
        socket.getOutputStream().write(PING);
        DataInputStream answer = new DataInputStream(socket.getInputStream());
        answer.readFully(new byte[answer.readInt()]);
    }

    private static boolean isAnswered(SocketFactory sockets, int port) {
        try (Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(PING);
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            assertThat(e).as("the end of the connection").isNotInstanceOf(SocketTimeoutException.class);
            return false;
        }
    }

    private static SocketFactory tls(KeyManager... keys) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, new TrustManager[] {new Trusting()}, new SecureRandom());
        return context.getSocketFactory();
    }

    private static final class Trusting implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
