package io.stanchion.node.config.settings;

import io.stanchion.gateway.external.ExternalNatsConfig;
import io.stanchion.gateway.external.ExternalNatsConfig.Login;
import io.stanchion.gateway.external.ExternalNatsConfig.Tls;
import io.stanchion.gateway.external.ServerUrl;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings for an external NATS server. */
final class ExternalNatsSettings {
    static final Setting<List<ServerUrl>> NATS_SERVER = streaming(
            "nats_server_url nats_server ns",
            ValueTypes.NATS_URLS,
            List.of(),
            "URLs of NATS servers whose clients to serve, instead of being one",
            "ns",
            "nats_server");
    static final Setting<String> USERNAME = streaming(
            "username user",
            ValueTypes.TEXT,
            "",
            "user at these servers; without them, the user that clients must log in as",
            "user");
    static final Setting<Secret> PASSWORD =
            streaming("password pass", ValueTypes.SECRET, Secret.NONE, "password of this user", "pass");
    static final Setting<Secret> TOKEN =
            streaming("token", ValueTypes.SECRET, Secret.NONE, "token, instead of a user and password", "auth");
    static final Setting<String> CREDENTIALS =
            streaming("credentials", ValueTypes.TEXT, "", "file with JWT and seed for these servers");
    static final Setting<String> NKEY_SEED_FILE =
            streaming("nkey_seed_file", ValueTypes.TEXT, "", "file with the NKey seed for these servers");
    static final Setting<Boolean> SECURE =
            streaming("secure", ValueTypes.BOOL, false, "TLS to these servers", "secure");
    static final Setting<String> CLIENT_CERT = tls(
            "client_cert",
            ValueTypes.TEXT,
            "",
            "file with the certificate of this node for these servers",
            "tls_client_cert");
    static final Setting<String> CLIENT_KEY =
            tls("client_key", ValueTypes.TEXT, "", "file with the key of this certificate", "tls_client_key");
    static final Setting<String> CLIENT_CA = tls(
            "client_ca client_cacert",
            ValueTypes.TEXT,
            "",
            "file with the authorities to trust at these servers",
            "tls_client_cacert");
    static final Setting<String> TLS_SERVER_NAME =
            tls("server_name server_hostname", ValueTypes.TEXT, "", "name that their certificates must have");
    static final Setting<Boolean> TLS_SKIP_VERIFY =
            tls("skip_verify insecure", ValueTypes.BOOL, false, "trust any server; for tests only");

    static final List<Setting<?>> ALL = List.of(
            NATS_SERVER,
            USERNAME,
            PASSWORD,
            TOKEN,
            CREDENTIALS,
            NKEY_SEED_FILE,
            SECURE,
            CLIENT_CERT,
            CLIENT_KEY,
            CLIENT_CA,
            TLS_SERVER_NAME,
            TLS_SKIP_VERIFY);

    private ExternalNatsSettings() {}

    static ExternalNatsConfig build(SettingValues values) {
        return new ExternalNatsConfig(
                values.get(NATS_SERVER),
                new Login(
                        values.get(USERNAME),
                        values.get(PASSWORD).value(),
                        values.get(TOKEN).value(),
                        values.get(NKEY_SEED_FILE),
                        values.get(CREDENTIALS)),
                new Tls(
                        values.get(SECURE),
                        values.get(CLIENT_CERT),
                        values.get(CLIENT_KEY),
                        values.get(CLIENT_CA),
                        values.get(TLS_SERVER_NAME),
                        values.get(TLS_SKIP_VERIFY)));
    }

    static void checkUnused(SettingValues values, ConfigErrors errors) {
        if (values.get(NATS_SERVER).isEmpty()) {
            if (AccountSettings.haveUsers(values)) {
                return; // the login selects the streaming account
            }
            // A key that seems to require a password from clients must not be ignored.
            List.of(USERNAME, PASSWORD, TOKEN).forEach(setting -> checkUnused(setting, values, errors));
            Stream.of(SECURE, CLIENT_CERT, CLIENT_KEY, CLIENT_CA, TLS_SERVER_NAME, TLS_SKIP_VERIFY)
                    .filter(values::isSet)
                    .findFirst()
                    .ifPresent(
                            setting -> errors.warn(
                                    values.locationOf(setting),
                                    setting.name()
                                            + ": no effect here: it is for an external NATS server (nats_server_url), and there is none"));
        }
    }

    static void checkCertificate(SettingValues values, ConfigErrors errors) {
        boolean hasCertificate = !values.get(CLIENT_CERT).isEmpty();
        boolean hasKey = !values.get(CLIENT_KEY).isEmpty();
        if (hasCertificate != hasKey) {
            Setting<String> given = hasCertificate ? CLIENT_CERT : CLIENT_KEY;
            errors.add(
                    values.locationOf(given),
                    "streaming.tls." + given.name(),
                    "client_cert and client_key must be set together");
        }
    }

    private static void checkUnused(Setting<?> setting, SettingValues values, ConfigErrors errors) {
        if (values.show(setting).equals("\"\"")) {
            return;
        }
        String key = "streaming." + setting.name();
        if (values.isSet(SettingDefinitions.AUTHORIZATION)) {
            errors.warn(
                    values.locationOf(setting),
                    key + ": no effect here: streaming is part of this server, and does not log in to it");
        } else {
            errors.add(
                    values.locationOf(setting),
                    key,
                    "is for an external NATS server (nats_server_url), and there is none; remove it. To make clients log in,"
                            + " write authorization { user: ..., password: ... }");
        }
    }

    private static <T> Setting<T> streaming(
            String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return Setting.of(Section.STREAMING, ReloadScope.RESTART, names, type, preset, about, flags);
    }

    private static <T> Setting<T> tls(
            String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return Setting.of(Section.STREAMING_TLS, ReloadScope.RESTART, names, type, preset, about, flags);
    }
}
