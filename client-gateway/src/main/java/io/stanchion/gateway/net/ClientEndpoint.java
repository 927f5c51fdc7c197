package io.stanchion.gateway.net;

import io.stanchion.gateway.connection.ClientPortSettings;
import io.stanchion.gateway.wire.ServerInfo;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** One client port: whether it is open, and the addresses at which clients reach it on this node and on other nodes. Thread-safe. */
final class ClientEndpoint {
    private final Acceptor acceptor;
    private final ClientPortSettings port;
    private volatile List<String> ownUrls;

    ClientEndpoint(Acceptor acceptor, ClientPortSettings port, List<String> ownUrls) {
        this.acceptor = acceptor;
        this.port = port;
        this.ownUrls = ownUrls;
    }

    Acceptor acceptor() {
        return acceptor;
    }

    ClientPortSettings port() {
        return port;
    }

    /** The bound port, open or not; 0 if there is none. */
    int boundPort() {
        return acceptor.port();
    }

    String url() {
        return ClientUrls.url(acceptor.host(), acceptor.port());
    }

    List<String> ownUrls() {
        return ownUrls;
    }

    List<String> allUrls() {
        List<String> known = port.info().connectUrls();
        return known.isEmpty() ? ownUrls : known;
    }

    List<String> peerUrls() {
        return port.info().connectUrls().stream()
                .filter(url -> !ownUrls.contains(url))
                .toList();
    }

    /** Changes INFO, except for the addresses of the other nodes. */
    void change(ServerInfo info, List<String> urls) {
        if (boundPort() == 0 || port.info().lameDuck()) {
            return; // this node is no longer advertised to clients
        }
        List<String> others = peerUrls();
        ownUrls = urls;
        port.update(present -> present.lameDuck() ? present : info.withConnectUrls(withOwn(others)));
    }

    void advertise(List<String> urlsOfOthers) {
        port.update(info -> info.withConnectUrls(info.lameDuck() ? urlsOfOthers : withOwn(urlsOfOthers)));
    }

    private List<String> withOwn(List<String> urlsOfOthers) {
        Set<String> urls = new LinkedHashSet<>();
        if (!urlsOfOthers.isEmpty()) {
            urls.addAll(ownUrls);
            urls.addAll(urlsOfOthers);
        }
        return List.copyOf(urls);
    }

    void becomeLameDuck() {
        acceptor.close();
        port.update(info -> info.withConnectUrls(peerUrls()).asLameDuck());
    }
}
