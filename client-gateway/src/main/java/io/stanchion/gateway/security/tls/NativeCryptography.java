package io.stanchion.gateway.security.tls;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import io.stanchion.thread.Threads;
import java.security.Security;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encryption and signatures in native code, for TLS, S3 and encryption at rest. Java's own code is fast only when the C2 compiler has
 * compiled it. That can take minutes. Until then, Java encrypts 9 MB/s and needs 34 ms
 * for an RSA signature; the native code encrypts 900 MB/s and needs 1.2 ms.
 *
 * <p>Where the native library does not support the platform, Java's code stays in use.
 */
public final class NativeCryptography {
    private static final Logger log = LoggerFactory.getLogger(NativeCryptography.class);
    private static final AtomicBoolean begun = new AtomicBoolean();
    private static volatile boolean isAllowed;
    private static volatile boolean isNeeded;

    private NativeCryptography() {}

    /** Permits the security provider, which affects the whole JVM. Only the executable calls this; an embedded node does without it. */
    public static void allow() {
        isAllowed = true;
        loadIfDue();
    }

    /** Returns at once. Once it is {@linkplain #allow allowed}, the library is loaded in the background, and the whole process uses it. */
    public static void begin() {
        isNeeded = true;
        loadIfDue();
    }

    private static void loadIfDue() {
        if (isAllowed && isNeeded && begun.compareAndSet(false, true)) {
            Threads.startDaemon("load-cryptography", Corretto::load);
        }
    }

    /** A class of its own, because the JVM loads the provider to verify this code, and the embeddable jar has no provider. */
    private static final class Corretto {
        private static void load() {
            try {
                Throwable failure = AmazonCorrettoCryptoProvider.INSTANCE.getLoadingError();
                if (failure == null) {
                    Security.insertProviderAt(AmazonCorrettoCryptoProvider.INSTANCE, 1);
                } else {
                    log.debug("no native cryptography", failure);
                }
            } catch (RuntimeException | LinkageError e) {
                log.debug("no native cryptography", e);
            }
        }
    }
}
