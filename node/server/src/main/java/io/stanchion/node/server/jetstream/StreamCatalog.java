package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.jetstream.JetStreamService;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.Wildcards;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.store.StreamDescriptor;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The streams that this node's replica has applied, and the service of each account that listens on their subjects. Thread-safe. Its lock
 * is taken after that of {@link Accounts}, and before those of the routers.
 */
final class StreamCatalog implements AutoCloseable {
    private static final Subject ACCOUNT_INFO = Subject.of("$JS.API.INFO");

    private final Predicate<String> isEnabled;
    private final Function<Account, JetStreamService> newService;

    // Changed under the lock.
    private final Map<String, Map<String, StreamConfig>> streamsByAccount = new ConcurrentHashMap<>();
    private final Map<String, JetStreamService> services = new ConcurrentHashMap<>();

    private final Set<QualifiedName> channels = ConcurrentHashMap.newKeySet();

    // Guarded by this.
    private final Map<String, Account> accounts = new HashMap<>();
    private final Map<String, SubscriptionHandle> refusals = new HashMap<>();
    private Consumer<String> onChanged = account -> {};
    private boolean isServing;
    private boolean isClosed;

    /** @param isEnabled whether an account has JetStream */
    StreamCatalog(Predicate<String> isEnabled, Function<Account, JetStreamService> newService) {
        this.isEnabled = isEnabled;
        this.newService = newService;
    }

    /** The listener gets an account whose service or streams may have changed. It is called under the lock. */
    synchronized void onChange(Consumer<String> listener) {
        onChanged = listener;
    }

    /** Null if there is no such stream. Takes no lock. */
    @Nullable
    StreamConfig find(String account, String name) {
        return streamsByAccount.getOrDefault(account, Map.of()).get(name);
    }

    /** Whether this channel of NATS Streaming is a stream. Takes no lock. */
    boolean hasChannel(String account, String channel) {
        return channels.contains(new QualifiedName(account, channel));
    }

    /** The name of the stream that takes this subject; null if there is none. Takes no lock. */
    @Nullable
    String streamTaking(String account, String subject) {
        Predicate<ByteString> takes = Wildcards.overlapping(ByteString.copyFromUtf8(subject));
        for (StreamConfig stream :
                streamsByAccount.getOrDefault(account, Map.of()).values()) {
            for (int i = 0; i < stream.getSubjectsCount(); i++) {
                if (takes.test(stream.getSubjectsBytes(i))) {
                    return stream.getName();
                }
            }
        }
        return null;
    }

    /** The stream that answers the direct gets for this name: without a stream of that name, a mirror with {@code mirror_direct}. */
    @Nullable
    StreamConfig findForDirectGet(String account, String name) {
        StreamConfig stream = find(account, name);
        if (stream != null) {
            return stream.getAllowDirect() ? stream : null;
        }
        return streamsByAccount.getOrDefault(account, Map.of()).values().stream()
                .filter(mirror -> mirror.getMirrorDirect()
                        && mirror.hasMirror()
                        && mirror.getMirror().getName().equals(name))
                .min(Comparator.comparing(StreamConfig::getName))
                .orElse(null);
    }

    /** The running services, by account. Takes no lock. */
    Map<String, JetStreamService> services() {
        return Collections.unmodifiableMap(services);
    }

    /** @param config null if the stream was deleted */
    synchronized void onStream(String account, String name, @Nullable StreamConfig config) {
        JetStreamService service = services.get(account);
        Map<String, StreamConfig> streams =
                streamsByAccount.computeIfAbsent(account, added -> new ConcurrentHashMap<>());
        StreamConfig former = config == null ? streams.remove(name) : streams.put(name, config);
        if (config != null && !config.getChannel().isEmpty()) {
            channels.add(new QualifiedName(account, config.getChannel()));
        } else if (former != null) {
            channels.remove(new QualifiedName(account, former.getChannel()));
        }
        if (service != null && config == null) {
            service.onStreamDeleted(name);
        } else if (service != null && config != null) {
            service.onStream(config);
        }
        onChanged.accept(account);
    }

    /** The replica has opened a database with these streams. Those that have not changed are served without a gap. */
    synchronized void replaceAll(List<StreamDescriptor> entries) {
        Set<List<String>> present = entries.stream()
                .map(entry -> List.of(entry.account(), entry.config().getName()))
                .collect(Collectors.toSet());
        streamsByAccount.forEach((account, streams) -> streams.keySet().stream()
                .filter(name -> !present.contains(List.of(account, name)))
                .forEach(name -> onStream(account, name, null)));
        entries.stream()
                .filter(entry -> !entry.config()
                        .equals(find(entry.account(), entry.config().getName())))
                .forEach(entry -> onStream(entry.account(), entry.config().getName(), entry.config()));
    }

    synchronized void add(Account account) {
        accounts.put(account.name(), account);
        update(account);
    }

    synchronized boolean isServing() {
        return isServing;
    }

    /** Starts or stops all services. */
    synchronized void serve(boolean isWanted) {
        if (isServing != (isWanted && !isClosed)) {
            isServing = !isServing;
            updateAll();
        }
    }

    /** Follows a change of the accounts that have JetStream, or of their imports. */
    synchronized void updateAll() {
        accounts.values().forEach(this::update);
    }

    /** The same for one account, which this node need not know. */
    synchronized void update(String name) {
        Account account = accounts.get(name);
        if (account != null) {
            update(account);
        }
    }

    private void update(Account account) {
        String name = account.name();
        boolean hasService = isServing && isEnabled.test(name);
        if (hasService) {
            services.computeIfAbsent(name, added -> start(account));
        } else {
            Optional.ofNullable(services.remove(name)).ifPresent(JetStreamService::close);
        }
        if (isServing && !hasService && !importsApi(account) && account.defaultJetStreamDomain() == null) {
            refusals.computeIfAbsent(name, added -> JetStreamService.refuse(account.router()));
        } else {
            Optional.ofNullable(refusals.remove(name)).ifPresent(SubscriptionHandle::close);
        }
        onChanged.accept(name);
    }

    private JetStreamService start(Account account) {
        JetStreamService service = newService.apply(account);
        streamsByAccount.getOrDefault(account.name(), Map.of()).values().forEach(service::onStream);
        service.start();
        return service;
    }

    /** The other account answers then. */
    private static boolean importsApi(Account account) {
        return account.imports().stream()
                .anyMatch(each -> each.kind() == Import.Kind.SERVICE
                        && each.mapping().target().covers(ACCOUNT_INFO));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        serve(false);
    }
}
