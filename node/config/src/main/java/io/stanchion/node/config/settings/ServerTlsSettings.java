package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.gateway.security.tls.TlsSettings.Files;
import io.stanchion.node.config.syntax.ConfigErrors;
import java.util.List;

/** TLS for clients and monitoring, merged from the block {@code tls} and the flags, which override it. */
final class ServerTlsSettings {
    private ServerTlsSettings() {}

    static TlsSettings build(SettingValues values) {
        TlsSettings block = values.get(SettingDefinitions.TLS);
        String certificate = values.get(SettingDefinitions.TLS_CERT);
        String authority = values.get(SettingDefinitions.TLS_CA);
        boolean mustVerify = values.get(SettingDefinitions.TLS_VERIFY) && !block.requiresCertificate();
        return new TlsSettings(
                certificate.isEmpty()
                        ? block.certificates()
                        : List.of(new Files(certificate, values.get(SettingDefinitions.TLS_KEY))),
                authority.isEmpty() ? block.authorityFile() : authority,
                mustVerify ? ClientCertificate.REQUIRED : block.clientCertificate(),
                block.minVersion(),
                block.cipherSuites(),
                block.curves(),
                block.pinnedKeys(),
                block.timeoutMillis(),
                block.firstMillis(),
                values.get(SettingDefinitions.ALLOW_NON_TLS),
                block.connectionsPerSecondMax(),
                block.ocspPeer());
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (values.get(SettingDefinitions.TLS_CERT).isEmpty()
                != values.get(SettingDefinitions.TLS_KEY).isEmpty()) {
            errors.add(
                    values.locationOf(
                            values.isSet(SettingDefinitions.TLS_CERT)
                                    ? SettingDefinitions.TLS_CERT
                                    : SettingDefinitions.TLS_KEY),
                    "-tlscert and -tlskey must be set together");
            return;
        }
        if (values.get(SettingDefinitions.HTTP_PORT) != 0 && values.get(SettingDefinitions.HTTPS_PORT) != 0) {
            errors.add(
                    values.locationOf(SettingDefinitions.HTTPS_PORT),
                    "https_port",
                    "there is one port for monitoring, and http_port is set; remove one of them");
        }
        if (build(values).isOn()) {
            return;
        }
        for (Setting<?> setting : List.of(SettingDefinitions.TLS_ON, SettingDefinitions.TLS_VERIFY)) {
            if (Boolean.TRUE.equals(values.get(setting))) {
                errors.add(
                        values.locationOf(setting),
                        "needs the certificate of this server; add -tlscert and -tlskey, or a block tls");
                return;
            }
        }
        if (values.get(SettingDefinitions.HTTPS_PORT) != 0) {
            errors.add(
                    values.locationOf(SettingDefinitions.HTTPS_PORT),
                    "https_port",
                    "needs the certificate of this server; add tls { cert_file: ..., key_file: ... }");
        }
    }
}
