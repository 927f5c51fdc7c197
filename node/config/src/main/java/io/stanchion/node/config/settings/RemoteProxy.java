package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.leaf.LeafRemoteConfig;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The block {@code proxy} of a leaf remote.
 *
 * @param timeout zero for the dial timeout
 */
record RemoteProxy(LinkUrl url, Duration timeout, @Nullable RemoteTls tls) {
    /** Null if the remote has no proxy. */
    static @Nullable RemoteProxy takeFrom(BlockReader remote, List<Fault> faults) {
        ConfigValue value = remote.take("proxy");
        if (value == null) {
            return null;
        }
        BlockReader block = new BlockReader(value, faults);
        String text = block.takeTextOr("url", "");
        String user = block.takeTextOr("username", "");
        String password = block.takeTextOr("password", "");
        Duration timeout = NestedType.seconds(block, "timeout", Duration.ZERO);
        RemoteTls tls = RemoteTls.takeFrom(block, "leafnodes.remotes.proxy", faults);
        block.finish();
        if (text.isEmpty() && user.isEmpty() && password.isEmpty() && tls == null) {
            return null;
        }
        String[] parts = text.split("://", 2);
        String scheme = parts[0].toLowerCase(Locale.ROOT);
        boolean isSecure = scheme.equals("https");
        LinkUrl address = parts.length == 2 && (isSecure || scheme.equals("http"))
                ? LinkUrl.parse(parts[1], isSecure ? 443 : 80).orElse(null)
                : null;
        if (address == null) {
            block.fault("proxy: url must be like \"http://host:3128\" or \"https://host\"");
            return null;
        }
        if (user.isEmpty() != password.isEmpty()) {
            block.fault("proxy: username and password must be set together");
        } else if (tls != null
                && (!isSecure
                        || tls.ocspPeer().isOn()
                        || !tls.files().pinnedKeys().isEmpty())) {
            block.fault("proxy: tls needs an https URL, and supports neither pinned_certs nor ocsp_peer");
        }
        return new RemoteProxy(
                new LinkUrl(
                        scheme,
                        user.isEmpty() ? address.user() : user,
                        user.isEmpty() ? address.password() : password,
                        address.host(),
                        address.port()),
                timeout,
                tls);
    }

    LeafRemoteConfig.Proxy build() {
        return new LeafRemoteConfig.Proxy(
                url,
                timeout.toMillis(),
                tls == null
                        ? null
                        : new LeafRemoteConfig.Tls(tls.files(), tls.timeout().toMillis(), true, tls.ocspPeer()));
    }

    /** Without the login, like all URLs of links. Empty for null. */
    static String show(@Nullable RemoteProxy proxy) {
        return proxy == null
                ? ""
                : new NestedType.Shown()
                        .text("url", proxy.url.toString())
                        .time("timeout", proxy.timeout)
                        .add("tls", RemoteTls.show(proxy.tls))
                        .toString();
    }
}
