package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.leaf.LeafConfig;
import io.stanchion.gateway.link.leaf.LeafRemoteConfig;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.NkeyPair;
import io.stanchion.gateway.websocket.WebSocketOffer;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.List;

/** The list {@code leafnodes.remotes}. */
final class LeafRemotesType extends NestedType<List<LeafRemoteEntry>> {
    private static final UrlsType URLS = new UrlsType(LeafConfig.PORT, true);
    private static final Duration FIRST_INFO_TIMEOUT = Duration.ofMillis(LeafRemoteConfig.FIRST_INFO_TIMEOUT_MILLIS);

    LeafRemotesType() {
        super("a list like [{ url: \"nats://host:7422\" }]");
    }

    @Override
    public List<LeafRemoteEntry> read(ConfigValue value, List<Fault> faults) {
        return blocks(value, faults).stream()
                .map(element -> remote(new BlockReader(element, faults), faults))
                .toList();
    }

    private static LeafRemoteEntry remote(BlockReader block, List<Fault> faults) {
        LeafRemoteEntry remote = new LeafRemoteEntry(
                URLS.takeFrom(block),
                block.takeTextOr("account local", ""),
                block.takeTextOr("credentials creds", ""),
                new Secret(block.takeTextOr("nkey seed", "")),
                RemoteTls.takeFrom(block, "leafnodes.remotes", faults),
                subjects(block, "deny_imports deny_import"),
                subjects(block, "deny_exports deny_export"),
                block.takeFlag("no_randomize dont_randomize"),
                block.takeFlag("ignore_discovered_servers"),
                seconds(block, "first_info_timeout", FIRST_INFO_TIMEOUT),
                block.take("dial_timeout", ValueTypes.SECONDS),
                new WebSocketOffer(
                        block.takeFlag("ws_compression ws_compress websocket_compression websocket_compress"),
                        block.takeFlag("ws_no_masking websocket_no_masking")),
                block.takeFlag("hub"),
                block.takeFlag("isolate_leafnode_interest isolate"),
                block.takeFlag("request_isolation"),
                RemoteProxy.takeFrom(block, faults),
                block.takeFlag("disabled"));
        if (remote.urls().stream().map(LinkUrl::isWebSocket).distinct().count() > 1) {
            block.fault("urls: mixes WebSocket URLs with others; use one kind");
        }
        for (String key : List.of("user username", "password pass", "token")) {
            refuse(block, key, "put the login into the URL, like \"nats://user:password@host\"");
        }
        block.ignore("compression", "links are not compressed");
        block.ignore("jetstream_cluster_migrate js_cluster_migrate", "streams do not move between nodes");
        block.finish();
        if (!remote.seed().isEmpty()) {
            NkeyPair key = NkeyPair.parse(remote.seed().value());
            if (key == null || key.role() != Nkey.Role.USER) {
                block.fault("nkey: is not the seed of a user, which begins with SU");
            } else if (!remote.credentialsFile().isEmpty()) {
                block.fault("a remote has credentials or an nkey, not both; remove one");
            }
        }
        return remote;
    }

    private static List<Subject> subjects(BlockReader block, String names) {
        List<String> texts = block.take(names, new StringListType("a subject, or a list of subjects"));
        List<Subject> subjects =
                texts == null ? List.of() : texts.stream().map(Subject::of).toList();
        if (!subjects.stream()
                .allMatch(subject -> subject.isPattern() && !subject.toString().contains(" "))) {
            block.fault(names.split(" ", -1)[0] + ": has an invalid subject");
        }
        return subjects;
    }

    @Override
    public String show(List<LeafRemoteEntry> value) {
        return value.isEmpty()
                ? ""
                : value.stream().map(LeafRemotesType::show).toList().toString();
    }

    private static String show(LeafRemoteEntry remote) {
        return new Shown()
                .add("urls", URLS.show(remote.urls()))
                .text("account", remote.account())
                .text("credentials", remote.credentialsFile())
                .text("nkey", remote.seed().toString())
                .add("tls", RemoteTls.show(remote.tls()))
                .add("deny_imports", ValueTypes.showList(remote.denyImports(), Subject::toString))
                .add("deny_exports", ValueTypes.showList(remote.denyExports(), Subject::toString))
                .flag("no_randomize", remote.noRandomize())
                .flag("ignore_discovered_servers", remote.ignoresDiscoveredServers())
                .time("first_info_timeout", remote.firstInfoTimeout())
                .time("dial_timeout", remote.dialTimeout())
                .flag("ws_compression", remote.webSocket().compression())
                .flag("ws_no_masking", remote.webSocket().noMasking())
                .flag("hub", remote.isHub())
                .flag("isolate", remote.isolates())
                .flag("request_isolation", remote.requestsIsolation())
                .add("proxy", RemoteProxy.show(remote.proxy()))
                .flag("disabled", remote.isDisabled())
                .toString();
    }

    @Override
    public boolean holdsSecret() {
        return true;
    }
}
