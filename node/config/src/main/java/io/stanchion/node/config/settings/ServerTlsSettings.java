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
        TlsSettings block = values.get(Settings.TLS);
        String certificate = values.get(Settings.TLS_CERT);
        String authority = values.get(Settings.TLS_CA);
        boolean mustVerify = values.get(Settings.TLS_VERIFY) && block.clientCertificate() == ClientCertificate.NONE;
        return new TlsSettings(
                certificate.isEmpty()
                        ? block.certificates()
                        : List.of(new Files(certificate, values.get(Settings.TLS_KEY))),
                authority.isEmpty() ? block.authorityFile() : authority,
                mustVerify ? ClientCertificate.REQUIRED : block.clientCertificate(),
                block.minVersion(),
                block.cipherSuites(),
                block.curves(),
                block.pinnedKeys(),
                block.timeoutMillis(),
                block.firstMillis(),
                values.get(Settings.ALLOW_NON_TLS));
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (values.get(Settings.TLS_CERT).isEmpty()
                != values.get(Settings.TLS_KEY).isEmpty()) {
            errors.add(
                    values.locationOf(values.isSet(Settings.TLS_CERT) ? Settings.TLS_CERT : Settings.TLS_KEY),
                    "-tlscert and -tlskey must be set together");
            return;
        }
        if (values.get(Settings.HTTP_PORT) != 0 && values.get(Settings.HTTPS_PORT) != 0) {
            errors.add(
                    values.locationOf(Settings.HTTPS_PORT),
                    "https_port",
                    "there is one port for monitoring, and http_port is set; remove one of them");
        }
        if (build(values).isOn()) {
            return;
        }
        for (Setting<?> setting : List.of(Settings.TLS_ON, Settings.TLS_VERIFY)) {
            if (Boolean.TRUE.equals(values.get(setting))) {
                errors.add(
                        values.locationOf(setting),
                        "needs the certificate of this server; add -tlscert and -tlskey, or a block tls");
                return;
            }
        }
        if (values.get(Settings.HTTPS_PORT) != 0) {
            errors.add(
                    values.locationOf(Settings.HTTPS_PORT),
                    "https_port",
                    "needs the certificate of this server; add tls { cert_file: ..., key_file: ... }");
        }
    }
}
