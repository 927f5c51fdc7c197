package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.FencedRefusalSender;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream service of one node for the clients of one account. Thread-safe.
 *
 * <p>It listens on the subjects of the streams that the replica of this node knows. Whether a stream or a consumer exists is always the
 * answer of the leader, because the replica may be behind.
 */
public final class JetStreamService implements AutoCloseable {
    private final JetStreamContext context;
    private final String domain;
    private final ApiResponseSender responses;
    private final QueryPacer pacer;
    private final AdvisoryPublisher advisories;
    private final ApiDispatcher api;
    private final PullRequestHandler pulls;
    private final PublishContext publishing;

    /** Changed under the lock of this object. */
    private final Map<String, StreamInterests> streams = new ConcurrentHashMap<>();

    // Guarded by this object
    private final List<SubscriptionHandle> apiInterests = new ArrayList<>();
    private boolean isClosed;

    /** The domain is read once, from the settings. */
    public JetStreamService(JetStreamContext context) {
        FencedRefusalSender refusals =
                new FencedRefusalSender(context.log(), context.resources().plan());
        this.context = context;
        this.domain = context.settings().get().getDomain();
        this.pacer = new QueryPacer(context);
        this.responses = new ApiResponseSender(
                context.router(), context.timers(), context.resources().plan());
        this.advisories = new AdvisoryPublisher(context, domain);
        this.pulls = new PullRequestHandler(context, responses);
        this.api = new ApiDispatcher(
                new ApiContext(
                        context,
                        domain,
                        responses,
                        refusals,
                        advisories,
                        new ApiCounters(),
                        pacer,
                        this::placementClusterOf),
                pulls);
        this.publishing = new PublishContext(
                context.account(),
                domain,
                context.router(),
                context.log(),
                refusals,
                responses,
                context.publishers(),
                new AtomicBatches(context, advisories),
                new FastBatches(context, responses),
                context.resources().traffic(),
                context.channelAccess(),
                context.hasStrictPermissions(),
                context.resources().plan());
    }

    /** Answers the requests in an account without JetStream with an error, until the result is closed. */
    public static SubscriptionHandle refuse(Router router) {
        return router.subscribe(
                ApiDispatcher.patternOf(ApiDispatcher.PREFIX),
                null,
                SubscriptionScope.NODE,
                request -> ApiDispatcher.refuse(router, request));
    }

    /** As {@link #refuse}, for the system account: only what nobody else serves is refused, and links see no interest. */
    public static void refuseUnserved(Router system) {
        system.setStreamFallback(request -> ApiDispatcher.refuseIfUnserved(system, request));
    }

    public synchronized void start() {
        context.router().setStreamFallback(new NewChannelHandler(publishing));
        apiInterests.add(() -> context.router().setStreamFallback(null));
        apiInterests.addAll(api.subscribe());
        apiInterests.add(DomainAckHandler.subscribe(context.router(), domain, this::acksOf));
    }

    private @Nullable JetStreamAckHandler acksOf(String stream) {
        StreamInterests known = streams.get(stream);
        return known == null || InternalStreams.contains(stream) ? null : known.acks();
    }

    private String placementClusterOf(String stream) {
        StreamInterests known = streams.get(stream);
        return known == null ? "" : known.placementCluster();
    }

    /** A stream was created or updated. The next publish on any thread sees its subjects. */
    public synchronized void onStream(StreamConfig config) {
        if (!isClosed) {
            streams.computeIfAbsent(config.getName(), this::newStream).update(config);
        }
    }

    private StreamInterests newStream(String name) {
        return new StreamInterests(
                context.subscriptions(),
                name,
                new StreamPublishHandler(publishing, name),
                new JetStreamAckHandler(context, responses, pulls, name));
    }

    public synchronized void onStreamDeleted(String name) {
        StreamInterests deleted = streams.remove(name);
        if (deleted != null) {
            deleted.close();
        }
    }

    public StreamAccess newAccess() {
        return new AccountStreams(context, responses, streams::containsKey);
    }

    public JetStreamAdminClient newAdminClient() {
        return new JetStreamAdminClient(context, api, streams, advisories);
    }

    /** Publishes an advisory soon, if it has a subscriber or a stream. Does not block. */
    public void publish(Advisory advisory) {
        advisories.publish(advisory);
    }

    /** Publishes an advisory about a stream, and one about each of these consumers. Does not block. */
    public void publishForAll(
            Advisory.Kind ofStream, String stream, Advisory.Kind ofConsumers, List<String> consumers) {
        advisories.publishForAll(ofStream, stream, ofConsumers, consumers);
    }

    public RepublishSender newRepublishSender() {
        return new RepublishSender(context);
    }

    /** The API requests that this node has received. Pulls and direct gets do not count. */
    public long requests() {
        return api.counters().requests();
    }

    /** Those of the {@link #requests} that have failed. */
    public long errors() {
        return api.counters().errors();
    }

    /** Whether no response is waiting for a reconnecting client, and no query or advisory for its turn. */
    public boolean hasAnsweredAll() {
        return pacer.hasSentAll() && responses.areSent() && advisories.isIdle();
    }

    /** Stops accepting requests and messages. Those that are under way are still answered. */
    @Override
    public synchronized void close() {
        isClosed = true;
        apiInterests.forEach(SubscriptionHandle::close);
        apiInterests.clear();
        streams.values().forEach(StreamInterests::close);
        streams.clear();
    }
}
