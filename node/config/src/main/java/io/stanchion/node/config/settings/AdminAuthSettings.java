package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.security.HttpAdminsType;
import io.stanchion.node.config.settings.Setting.Section;
import java.util.List;

/** The settings that decide who may administer a node. */
final class AdminAuthSettings {
    static final Setting<List<User>> HTTP_ADMINS = Setting.of(
            Section.TOP,
            ReloadScope.CLIENTS,
            "http_admins",
            new HttpAdminsType(),
            null,
            "who may read messages and make changes at the monitoring port");

    private AdminAuthSettings() {}

    static AdminConfig build(SettingValues values) {
        return new AdminConfig(
                haveLogins(values), new Authenticator(httpAdmins(values), "", Authenticator.TIMEOUT_MILLIS));
    }

    private static List<User> httpAdmins(SettingValues values) {
        List<User> admins = values.find(HTTP_ADMINS);
        return admins == null ? List.of() : admins;
    }

    /** Whether any port of this node, or the external NATS server, requires authentication. */
    static boolean haveLogins(SettingValues values) {
        return values.isSet(HTTP_ADMINS)
                || OperatorSettings.areOn(values)
                || AuthCalloutSettings.service(values) != null
                || AccountSettings.users(values).findAny().isPresent()
                || ServerTlsSettings.build(values).requiresCertificate()
                || (WebSocketSettings.areOn(values)
                        && hasLogins(values, WebSocketSettings.AUTHORIZATION, WebSocketSettings.TLS))
                || (MqttSettings.areOn(values) && hasLogins(values, MqttSettings.AUTHORIZATION, MqttSettings.TLS))
                || hasExternalLogin(values);
    }

    private static boolean hasLogins(SettingValues values, Setting<Authorization> block, Setting<TlsSettings> tls) {
        Authorization own = values.find(block);
        return (own != null && !own.users().isEmpty()) || values.get(tls).requiresCertificate();
    }

    /** If the node connects without credentials, any other process of its machine can too, and gets the same permissions. */
    private static boolean hasExternalLogin(SettingValues values) {
        return !values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()
                && ExternalNatsSettings.build(values).hasCredentials();
    }
}
