package io.stanchion.gateway.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.util.concurrent.GenericFutureListener;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.net.EventLoops;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one link open to one of several URLs: those of the settings, and those that the other side has told. Each attempt takes the next URL,
 * and tries all addresses of its host. Owned by {@link LinkContext#control}; any thread may call the public methods.
 */
public final class LinkDialler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LinkDialler.class);

    private static final int DISCOVERED_MAX = 256;

    /** Of a series of failures, the first is logged, and then one in this many. */
    private static final int LOGGED_FAILURES_PERIOD = 60;

    private final LinkContext context;
    private final Function<Link, LinkDialect> dialects;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicLong requestedDelayMillis = new AtomicLong(-1);
    private volatile DialSettings settings;
    private volatile Discovered discovered = new Discovered(List.of(), List.of());

    /** The configured URL with which a link was last established. */
    private volatile String lastWorkingAddress = "";

    /** The link of the current attempt; set on the link's own event loop. */
    private volatile @Nullable Link link;

    /** The addresses of the URLs in the order of the next attempts. */
    private final Deque<String> order = new ArrayDeque<>();

    private @Nullable Future<?> retry;
    private int failures;

    /** Whether a server has asked for TLS after its INFO. From then on, no server gets the login without TLS, as in nats-server. */
    private boolean hadTls;

    /**
     * Servers tell their IP addresses, but certificates often have only the host name of the configuration. So that name is expected at a
     * discovered IP address. After a failed handshake, the address itself is expected, and so on in turn.
     */
    private final Set<String> certifiedByAddress = new HashSet<>();

    private record Discovered(List<LinkUrl> withLogin, List<LinkUrl> withoutLogin) {}

    LinkDialler(LinkContext context, DialSettings settings, Function<Link, LinkDialect> dialects) {
        this.context = context;
        this.settings = settings;
        this.dialects = dialects;
    }

    void start() {
        onControl(this::attempt);
    }

    /** Applies from the next attempt on. */
    public void reconfigure(DialSettings changed) {
        settings = changed;
    }

    /** Replaces the discovered URLs. Each {@code host:port} gets the scheme and login of a configured URL; anything else is ignored. */
    public void discover(List<String> addresses) {
        discover(addresses, List.of());
    }

    /** @param ofThirdParties addresses from a source that does not have the login of the configured URLs; they do not get that login */
    public void discover(List<String> addresses, List<String> ofThirdParties) {
        discovered = new Discovered(urlsOf(addresses), urlsOf(ofThirdParties));
    }

    private static List<LinkUrl> urlsOf(List<String> addresses) {
        return addresses.stream()
                .limit(DISCOVERED_MAX)
                .flatMap(address -> LinkUrl.parse(address, 0).stream())
                .map(url -> new LinkUrl("", "", "", url.host(), url.port()))
                .toList();
    }

    /** The configured URLs, then the discovered ones. No two have the same address and path. */
    public List<LinkUrl> urls() {
        return List.copyOf(urlsByAddress().values());
    }

    private Map<String, LinkUrl> urlsByAddress() {
        List<LinkUrl> configured = settings.urls();
        Map<String, LinkUrl> urls = new LinkedHashMap<>();
        configured.forEach(url -> urls.putIfAbsent(url.addressAndPath(), url));
        LinkUrl model = configured.stream()
                .filter(url -> url.address().equals(lastWorkingAddress))
                .findFirst()
                .orElse(configured.isEmpty() ? new LinkUrl("", "", "", "", 0) : configured.get(0));
        Discovered present = discovered;
        for (LinkUrl url : present.withLogin) {
            if (configured.stream().noneMatch(known -> known.address().equals(url.address()))) {
                urls.putIfAbsent(url.address(), url.withSchemeAndLoginOf(model));
            }
        }
        for (LinkUrl url : present.withoutLogin) {
            urls.putIfAbsent(url.address(), new LinkUrl(model.scheme(), "", "", url.host(), url.port()));
        }
        return urls;
    }

    /** Sets the delay after the current link, in place of that of the retry policy. To be called before the link closes. */
    public void delayNext(long millis) {
        requestedDelayMillis.set(millis);
    }

    /** Completes when the retry policy has given up, or the dialler is closed. */
    public CompletableFuture<Void> ended() {
        return ended;
    }

    /** Stops dialling, and closes the link. */
    @Override
    public void close() {
        ended.complete(null);
        Link present = link;
        if (present != null) {
            present.close(CloseReason.REMOVED);
        }
        onControl(() -> {
            if (retry != null) {
                retry.cancel(false);
            }
        });
    }

    private void attempt() {
        assert context.inControlLoop();
        if (ended.isDone()) {
            return;
        }
        LinkUrl url = nextUrl();
        if (url == null) {
            onFailed("no URL is known");
            return;
        }
        DialSettings present = settings;
        DialProxy proxy = present.proxy();
        String host = (proxy == null ? url : proxy.url()).host();
        context.lookups().execute(host, () -> {
            List<InetAddress> addresses = lookUp(host);
            onControl(() -> connect(present, url, addresses.iterator(), "unknown host"));
        });
    }

    private @Nullable LinkUrl nextUrl() {
        Map<String, LinkUrl> urls = urlsByAddress();
        order.retainAll(urls.keySet());
        certifiedByAddress.retainAll(urls.keySet());
        List<String> added = new ArrayList<>(urls.keySet());
        added.removeAll(new HashSet<>(order));
        if (settings.isRandomized()) {
            Collections.shuffle(added);
        }
        Collections.reverse(added);
        added.forEach(order::addFirst);
        String next = order.poll();
        if (next == null) {
            return null;
        }
        order.add(next);
        return urls.get(next);
    }

    /** Blocks. Empty for an unknown host. */
    private static List<InetAddress> lookUp(String host) {
        try {
            List<InetAddress> addresses = new ArrayList<>(List.of(InetAddress.getAllByName(host)));
            Collections.shuffle(addresses); // one name may stand for all servers of a cluster
            return addresses;
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private void connect(DialSettings present, LinkUrl url, Iterator<InetAddress> addresses, String lastFailure) {
        assert context.inControlLoop();
        if (ended.isDone()) {
            return;
        }
        DialProxy proxy = present.proxy();
        if (!addresses.hasNext()) {
            onFailed(url.address() + (proxy == null ? "" : " through the proxy " + proxy.url()) + ": " + lastFailure);
            return;
        }
        LinkEndpoint endpoint = new LinkEndpoint.Dialled(
                present, url, certifiedHost(url), hadTls, closed -> onControl(() -> onEnded(present, url, closed)));
        Consumer<ChannelPipeline> begin =
                pipeline -> pipeline.addLast(new LinkSocketHandler(() -> open(pipeline.channel(), endpoint)));
        GenericFutureListener<io.netty.util.concurrent.Future<Object>> retryOnFailure = result -> {
            if (!result.isSuccess()) {
                onControl(() -> connect(present, url, addresses, reasonOf(result.cause())));
            }
        };
        EventLoops loops = context.server().eventLoops();
        if (proxy == null) {
            loops.connect(new InetSocketAddress(addresses.next(), url.port()), present.connectTimeoutMillis(), begin)
                    .addListener(retryOnFailure);
            return;
        }
        HttpProxyHandler tunnel = proxy.newHandler(
                new InetSocketAddress(addresses.next(), proxy.url().port()));
        loops.connect(
                        InetSocketAddress.createUnresolved(url.host(), url.port()),
                        proxy.timeoutMillis(),
                        begin.andThen(pipeline -> proxy.addTls(pipeline.addFirst(tunnel))))
                .addListener(retryOnFailure)
                .addListener(connected -> {
                    if (connected.isSuccess()) {
                        tunnel.connectFuture().addListener(retryOnFailure);
                    }
                });
    }

    /** Netty puts the system call or the proxy before the reason, and the address after it. */
    private static String reasonOf(Throwable failure) {
        return String.valueOf(failure.getMessage())
                .replaceFirst("^.* => \\S+, ", "")
                .replaceFirst("^.*failed(?: with error\\(-?\\d+\\))?: ", "")
                .replaceFirst(": \\S*/.*$", "");
    }

    private String certifiedHost(LinkUrl url) {
        List<LinkUrl> configured = settings.urls();
        DialTls tls = settings.tls();
        if (url.hasHostName() || certifiedByAddress.contains(url.address())) {
            return url.host();
        }
        if (tls != null && !tls.expectedHost().isEmpty()) {
            return tls.expectedHost();
        }
        if (configured.contains(url)) {
            return url.host();
        }
        return configured.stream()
                .filter(LinkUrl::hasHostName)
                .findFirst()
                .orElse(url)
                .host();
    }

    /** Runs on the event loop of the socket. */
    private Link open(Channel socket, LinkEndpoint endpoint) {
        Link opened = new Link(context, settings.protocol(), socket, endpoint).open(dialects);
        link = opened;
        if (ended.isDone()) {
            opened.close(CloseReason.REMOVED);
        }
        return opened;
    }

    private void onEnded(DialSettings used, LinkUrl url, Link closed) {
        assert context.inControlLoop();
        link = null;
        CloseReason reason = Objects.requireNonNull(closed.closeReason());
        if (reason == CloseReason.TLS_HANDSHAKE_FAILURE && !certifiedByAddress.remove(url.address())) {
            certifiedByAddress.add(url.address());
        }
        if (!closed.wasEstablished()) {
            onFailed(url.address() + ": the handshake has ended with \"" + reason.text() + "\"");
            return;
        }
        if (settings.urls().contains(url)) {
            lastWorkingAddress = url.address();
        }
        hadTls |= closed.isSecure() && !used.isTlsFirst();
        failures = 0;
        scheduleRetry();
    }

    private void onFailed(String reason) {
        failures++;
        if (!ended.isDone() && failures % LOGGED_FAILURES_PERIOD == 1) {
            log.warn("cannot connect to {} (attempt {}): {}", settings.name(), failures, reason);
        }
        scheduleRetry();
    }

    private void scheduleRetry() {
        if (ended.isDone()) {
            return;
        }
        long delayMillis = settings.retries().delayMillis(failures);
        long requestedMillis = requestedDelayMillis.getAndSet(-1);
        if (delayMillis < 0) {
            log.info("no more attempts to connect to {}", settings.name());
            ended.complete(null);
        } else {
            retry = context.control()
                    .schedule(
                            this::attempt, requestedMillis < 0 ? delayMillis : requestedMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void onControl(Runnable task) {
        try {
            context.control().execute(task);
        } catch (RejectedExecutionException e) {
            ended.complete(null); // the node has stopped
        }
    }
}
