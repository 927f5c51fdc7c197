package io.stanchion.node.config.settings;

import io.stanchion.node.config.EncryptionConfig;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.raftsm.cipher.Aead;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The settings of encryption at rest, which depend on each other and on the environment. */
final class EncryptionSettings {
    private static final String VARIABLE = "NATS_STREAMING_ENCRYPTION_KEY";

    /** The architectures on which Java uses hardware AES. */
    private static final Set<String> WITH_AES = Set.of("amd64", "x86_64", "aarch64", "s390x");

    static final ValueType<String> CIPHER = new CipherType();

    private final SettingValues values;
    private final @Nullable String fromEnvironment;

    EncryptionSettings(SettingValues values, Function<String, @Nullable String> environment) {
        this.values = values;
        String variable = environment.apply(VARIABLE);
        fromEnvironment = variable == null || variable.isEmpty() ? null : variable;
    }

    /** A key in a file or a flag turns encryption on. The key in the environment overrides it, but does not turn encryption on. */
    void resolve(ConfigErrors errors) {
        adoptJetStreamKey(errors);
        if (!values.get(SettingDefinitions.ENCRYPTION_KEY).isEmpty()) {
            values.put(SettingDefinitions.ENCRYPT, true, values.locationOf(SettingDefinitions.ENCRYPTION_KEY));
        }
        if (fromEnvironment != null) {
            values.put(
                    SettingDefinitions.ENCRYPTION_KEY, new Secret(fromEnvironment), SourceLocation.unknown(VARIABLE));
        }
        if (values.get(SettingDefinitions.ENCRYPT)
                && values.get(SettingDefinitions.ENCRYPTION_KEY).isEmpty()) {
            errors.add(
                    values.locationOf(SettingDefinitions.ENCRYPT),
                    "streaming.encrypt",
                    "encryption key required; set it with the environment variable " + VARIABLE);
        }
    }

    /** Streams and channels share one log, so they share one key. */
    private void adoptJetStreamKey(ConfigErrors errors) {
        Secret key = values.get(JetStreamBlock.KEY);
        SourceLocation location = values.locationOf(JetStreamBlock.KEY);
        values.forget(JetStreamBlock.KEY);
        if (key.isEmpty() || !JetStreamBlock.isOn(values)) {
            return;
        }
        Secret ofStreaming = values.get(SettingDefinitions.ENCRYPTION_KEY);
        if (ofStreaming.isEmpty()) {
            values.put(SettingDefinitions.ENCRYPTION_KEY, key, location);
        } else if (!ofStreaming.equals(key)) {
            errors.add(
                    location,
                    JetStreamBlock.KEY.path(),
                    "differs from streaming.encryption_key, but one key encrypts all data; remove one of the two");
        }
    }

    EncryptionConfig config() {
        String cipher = values.get(SettingDefinitions.ENCRYPTION_CIPHER);
        boolean isAes = cipher.equals("AUTO")
                ? WITH_AES.contains(System.getProperty("os.arch", ""))
                : cipher.equals(Aead.AES.name());
        return new EncryptionConfig(
                values.get(SettingDefinitions.ENCRYPT),
                isAes ? Aead.AES : Aead.CHACHA,
                values.get(SettingDefinitions.ENCRYPTION_KEY).value(),
                warning());
    }

    private String warning() {
        String location = values.locationOf(SettingDefinitions.ENCRYPTION_KEY).toString();
        if (location.startsWith("-")) {
            return location
                    + ": every user of this machine can read a command line, and the key in it; give the key with"
                    + " the environment variable " + VARIABLE;
        }
        if (fromEnvironment != null && !values.get(SettingDefinitions.ENCRYPT)) {
            return VARIABLE + " is set, but encrypt is not: data is not encrypted";
        }
        return "";
    }

    private static final class CipherType implements ValueType<String> {
        @Override
        public String parse(String text) throws InvalidValueException {
            String cipher = text.toUpperCase(Locale.ROOT);
            if (!cipher.equals("AUTO") && !cipher.equals("AES") && !cipher.equals("CHACHA")) {
                throw invalidValue(text);
            }
            return cipher;
        }

        @Override
        public String show(String value) {
            return value.equals("AUTO") ? "auto" : value;
        }

        @Override
        public String expected() {
            return "AES, CHACHA or auto";
        }
    }
}
