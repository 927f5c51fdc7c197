package io.stanchion.gateway.security;

import io.stanchion.gateway.security.tls.ReloadableTlsIdentity;
import io.stanchion.gateway.security.tls.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** Lets two identities connect over loopback, each in its own TLS context. */
public final class Handshakes {
    private Handshakes() {}

    public static SSLContext contextOf(ReloadableTlsIdentity identity) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(new KeyManager[] {identity.keyManager()}, new TrustManager[] {identity.trustManager(true)}, null);
        return context;
    }

    public static ReloadableTlsIdentity renewable(TlsIdentity identity) {
        return new ReloadableTlsIdentity(identity, (address, reason) -> {});
    }

    /** Whether a byte gets from the client to the server and back: in TLS 1.3 a client does not notice at once that it was refused. */
    public static boolean meet(TlsIdentity client, TlsIdentity server) throws GeneralSecurityException, IOException {
        return meet(contextOf(renewable(client)), contextOf(renewable(server)));
    }

    public static boolean meet(SSLContext client, SSLContext server) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (SSLServerSocket listening =
                (SSLServerSocket) server.getServerSocketFactory().createServerSocket(0, 1, loopback)) {
            listening.setNeedClientAuth(true);
            CompletableFuture<Void> echo = CompletableFuture.runAsync(() -> echo(listening));
            try (SSLSocket socket =
                    (SSLSocket) client.getSocketFactory().createSocket(loopback, listening.getLocalPort())) {
                socket.getOutputStream().write(7);
                return socket.getInputStream().read() == 7;
            } catch (IOException e) {
                return false;
            } finally {
                echo.join();
            }
        }
    }

    private static void echo(SSLServerSocket listening) {
        try (SSLSocket socket = (SSLSocket) listening.accept()) {
            socket.getOutputStream().write(socket.getInputStream().read());
        } catch (IOException e) {
            return; // the client was refused, and notices
        }
    }
}
