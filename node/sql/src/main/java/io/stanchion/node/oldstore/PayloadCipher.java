package io.stanchion.node.oldstore;

import com.google.protobuf.ByteString;
import io.stanchion.platform.Platform;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.CipherOutputStream;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts the payloads of a channel. An encrypted payload is a code for the cipher (1 byte), a nonce (12), and the ciphertext with its
 * tag (16). A payload that begins with another byte was stored before encryption was turned on.
 */
public final class PayloadCipher {
    private static final int AES = 1;
    private static final int CHACHA = 2;
    private static final int NONCE_LENGTH = 12;
    private static final int TAG_LENGTH = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** How much longer encryption makes a payload. */
    public static final int OVERHEAD = 1 + NONCE_LENGTH + TAG_LENGTH;

    private final byte[] key;

    private PayloadCipher(byte[] key) {
        this.key = key;
    }

    public static PayloadCipher ofChannel(String passphrase, String channel) {
        return new PayloadCipher(keyOf(passphrase, channel));
    }

    /** The operations in a Raft log are encrypted in the same way as payloads. */
    public static PayloadCipher ofRaftLog(String passphrase) {
        return new PayloadCipher(Platform.sha256().digest(passphrase.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * SHA-256 of zeros, the hash of the passphrase, a dot, and the channel. The zeros are as many as the bytes after them: the old program
     * appends to a buffer that it has already given its full length.
     */
    private static byte[] keyOf(String passphrase, String channel) {
        byte[] master = Platform.sha256().digest(passphrase.getBytes(StandardCharsets.UTF_8));
        byte[] name = channel.getBytes(StandardCharsets.UTF_8);
        int length = master.length + 1 + name.length;
        byte[] hashed = new byte[2 * length];
        System.arraycopy(master, 0, hashed, length, master.length);
        hashed[length + master.length] = '.';
        System.arraycopy(name, 0, hashed, length + master.length + 1, name.length);
        return Platform.sha256().digest(hashed);
    }

    /** Whether a payload may be encrypted. Others are certainly not. */
    public static boolean looksEncrypted(byte[] payload) {
        return payload.length >= OVERHEAD && (payload[0] == AES || payload[0] == CHACHA);
    }

    /** @throws GeneralSecurityException if the key is wrong, or the payload is not what was encrypted */
    public byte[] decrypt(byte[] payload) throws GeneralSecurityException {
        if (payload.length == 0 || (payload[0] != AES && payload[0] != CHACHA)) {
            return payload;
        }
        if (payload.length < OVERHEAD) {
            throw new GeneralSecurityException("too short to be encrypted");
        }
        return cipher(Cipher.DECRYPT_MODE, payload)
                .doFinal(payload, 1 + NONCE_LENGTH, payload.length - 1 - NONCE_LENGTH);
    }

    /** Encrypts with a random nonce. An empty payload stays empty, as in the old server. */
    public ByteString encrypt(ByteString payload, boolean isChaCha) {
        if (payload.isEmpty()) {
            return payload;
        }
        byte[] header = new byte[1 + NONCE_LENGTH];
        RANDOM.nextBytes(header);
        header[0] = (byte) (isChaCha ? CHACHA : AES);
        ByteString.Output encrypted = ByteString.newOutput(OVERHEAD + payload.size());
        encrypted.write(header, 0, header.length);
        try (OutputStream out = new CipherOutputStream(encrypted, cipher(Cipher.ENCRYPT_MODE, header))) {
            payload.writeTo(out); // a large payload chunk by chunk
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e); // every JVM supports both ciphers
        }
        return encrypted.toByteString();
    }

    /** @param header begins with the code of the cipher and the nonce */
    private Cipher cipher(int mode, byte[] header) throws GeneralSecurityException {
        byte[] nonce = Arrays.copyOfRange(header, 1, 1 + NONCE_LENGTH);
        Cipher cipher;
        if (header[0] == AES) {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, nonce));
        } else {
            cipher = Cipher.getInstance("ChaCha20-Poly1305");
            cipher.init(mode, new SecretKeySpec(key, "ChaCha20"), new IvParameterSpec(nonce));
        }
        return cipher;
    }
}
