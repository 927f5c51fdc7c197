package io.stanchion.gateway.core;

import io.stanchion.platform.Platform;
import java.nio.charset.StandardCharsets;

/** The letters and digits by which nats-server names an account, a cluster or a server in a subject. */
public final class Base62Hash {
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private Base62Hash() {}

    public static String of(String name, int chars) {
        byte[] digest = Platform.sha256().digest(name.getBytes(StandardCharsets.UTF_8));
        StringBuilder hash = new StringBuilder(chars);
        for (int i = 0; i < chars; i++) {
            hash.append(DIGITS.charAt(Byte.toUnsignedInt(digest[i]) % DIGITS.length()));
        }
        return hash.toString();
    }
}
