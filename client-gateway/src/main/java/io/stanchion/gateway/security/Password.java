package io.stanchion.gateway.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.jspecify.annotations.Nullable;

/**
 * A password or token that a client must send: plain text, or a bcrypt hash. Never printed. Thread-safe.
 *
 * <p>A bcrypt comparison takes about 100 ms of CPU time by design. After a restart, thousands of clients log in at the same moment. So the
 * last correct password is cached, as a keyed hash whose key exists only in this process.
 */
public final class Password {
    private static final Pattern HASH = Pattern.compile("\\$2[abxy]\\$\\d\\d\\$.*", Pattern.DOTALL);

    /** The cost is 4 to 31, followed by 22 characters of salt and 31 of hash, in bcrypt's base64 alphabet. */
    private static final Pattern COMPLETE_HASH =
            Pattern.compile("\\$2[abxy]\\$(?:0[4-9]|[12]\\d|3[01])\\$[./A-Za-z0-9]{53}");

    private static final int SALT_BYTES = 16;
    private static final String ALGORITHM = "HmacSHA256";
    private static final SecretKeySpec PROCESS_KEY = newKey();

    private final String text;
    private final boolean hashed;
    private volatile byte @Nullable [] lastCorrect;

    private Password(String text) {
        this.text = text;
        this.hashed = HASH.matcher(text).matches();
    }

    /**
     * @param text the value from the configuration
     * @throws IllegalArgumentException if the text starts like a bcrypt hash but is malformed; the message does not contain the text
     */
    public static Password of(String text) {
        Password password = new Password(text);
        if (password.hashed && !COMPLETE_HASH.matcher(text).matches()) {
            throw new IllegalArgumentException("begins like a bcrypt hash, but is not a complete one");
        }
        return password;
    }

    /**
     * Returns a bcrypt hash with a new salt, for a configuration file.
     *
     * @param cost 4 to 31; each step doubles the time of a comparison
     */
    public static String hash(char[] password, int cost) {
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return OpenBSDBCrypt.generate("2a", password, salt, cost);
    }

    /** The value from the configuration. */
    String text() {
        return text;
    }

    /** Whether only a hash of the password is known, so that it cannot be sent to another server. */
    public boolean isHash() {
        return hashed;
    }

    /** Whether {@link #matches} may take a tenth of a second, too long for an event loop. */
    public boolean isSlow(String candidate) {
        return hashed && !isLastCorrect(candidate);
    }

    public boolean matches(String candidate) {
        if (!hashed) {
            return MessageDigest.isEqual(bytes(text), bytes(candidate));
        }
        if (isLastCorrect(candidate)) {
            return true;
        }
        boolean correct = OpenBSDBCrypt.checkPassword(text, candidate.toCharArray());
        if (correct) {
            lastCorrect = keyedHash(candidate);
        }
        return correct;
    }

    private boolean isLastCorrect(String candidate) {
        byte[] known = lastCorrect;
        return known != null && MessageDigest.isEqual(known, keyedHash(candidate));
    }

    private static byte[] keyedHash(String candidate) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(PROCESS_KEY);
            return mac.doFinal(bytes(candidate));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }

    private static SecretKeySpec newKey() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return new SecretKeySpec(key, ALGORITHM);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Password that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return "********";
    }
}
