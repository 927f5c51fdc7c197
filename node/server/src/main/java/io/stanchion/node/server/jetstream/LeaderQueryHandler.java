package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.node.calls.LeaderRequestHandler;
import io.stanchion.node.config.JetStreamConfig.StepDown;
import io.stanchion.node.delivery.LeaderTermLifecycle;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.ExportPage;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamQuery;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.raftsm.store.StreamDescriptor;
import io.stanchion.raftsm.store.StreamReader;
import io.stanchion.raftsm.store.WaitingReader;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the queries of gateways while this node leads: those about consumers on {@code leader-term}, the others from the store. Thread-safe. */
final class LeaderQueryHandler implements LeaderRequestHandler {
    /** A page of a list ends after this size, so that a client with the default {@code max_payload} can take its JSON. */
    private static final int PAGE_BYTES_MAX = 512 << 10;

    /** The limits of a cached read, whose time grows with the tokens of the subject and with the bytes that the reply copies. */
    private static final int CACHED_SUBJECT_BYTES_MAX = 256;

    private static final int CACHED_MESSAGE_BYTES_MAX = 16 << 10;

    /** All streams and channels share the leader, and each transfer pauses their publishers. */
    private static final long STEP_DOWN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Between the step-downs of an account that is alone. The waiting requests are stored in this time, also the first one of another account. */
    private static final long TERM_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

    private final StanchionStateMachine machine;
    private final LeaderTermLifecycle leadership;
    private final StreamCatalog catalog;
    private final RaftGroupInfo group;
    private final StreamCopier copier;
    private final ConfiguredJetStream configured;
    private final BiConsumer<String, Throwable> onFault;
    private volatile long leadingSinceNanos;

    LeaderQueryHandler(
            JetStreamParts parts,
            StreamCatalog catalog,
            RaftGroupInfo group,
            ConfiguredJetStream configured,
            StreamCopier copier) {
        this.copier = copier;
        this.configured = configured;
        this.machine = parts.machine();
        this.leadership = parts.leadership();
        this.catalog = catalog;
        this.group = group;
        this.onFault = parts.onLeaderFault();
    }

    void onLeaderReady() {
        leadingSinceNanos = System.nanoTime();
    }

    @Override
    public boolean onConsumerRequest(String account, ConsumerRequest request, Consumer<ConsumerReply> onReply) {
        return leadership.onConsumerRequest(account, request, onReply);
    }

    @Override
    public boolean afterRecalls(String account, String stream, Runnable task) {
        return leadership.afterRecalls(account, stream, task);
    }

    @Override
    public boolean onQuery(
            String account, Query query, BooleanSupplier isAwaited, Consumer<QueryReply> onReply, Runnable readLater) {
        StreamConfig stream = query.getMessage().getDirect()
                ? catalog.findForDirectGet(account, query.getStream())
                : catalog.find(account, query.getStream());
        if (query.getExportPart().hasDescribe()) {
            return leadership.afterAcksCommitted(
                    account, isAwaited, readLater); // a backup reads consumers from the replicated state
        } else if (query.hasAccountInfo() || query.hasStreams() || query.hasExportPart()) {
            readLater.run();
        } else if (stream == null) {
            onReply.accept(failure(JetStreamError.STREAM_NOT_FOUND.toProto()));
        } else if (query.hasConsumerInfo() || query.hasConsumers()) {
            return leadership.queryConsumers(
                    account, query, isAwaited, reply -> onReply.accept(withCluster(reply.toBuilder())));
        } else if (query.hasProgress()) {
            return leadership.afterAcksCommitted(
                    account, isAwaited, () -> onReply.accept(QueryReply.getDefaultInstance()));
        } else if (!query.getStepDown().getConsumer().isEmpty()) {
            return requireConsumer(account, query, isAwaited, onReply, readLater);
        } else if (stream.getRetention() != StreamConfig.Retention.LIMITS) {
            return leadership.afterAcksCommitted(account, isAwaited, readLater); // they remove messages
        } else {
            readLater.run();
        }
        return true;
    }

    private boolean requireConsumer(
            String account,
            Query stepDown,
            BooleanSupplier isAwaited,
            Consumer<QueryReply> onFailure,
            Runnable onFound) {
        Query info = stepDown.toBuilder()
                .setMayEstimate(true)
                .setConsumerInfo(ConsumerQuery.newBuilder()
                        .setName(stepDown.getStepDown().getConsumer()))
                .build();
        return leadership.queryConsumers(account, info, isAwaited, reply -> {
            if (reply.hasError()) {
                onFailure.accept(reply);
            } else {
                onFound.run();
            }
        });
    }

    /** Answers the get of a key: the last message of one subject. */
    @Override
    public @Nullable QueryReply readIfCached(String account, Query query) {
        ByteString subject = query.getMessage().getLastBySubjectBytes();
        if (subject.isEmpty() || subject.size() > CACHED_SUBJECT_BYTES_MAX) {
            return null;
        }
        StoredMessage found = machine.streams().lastIfCached(account, query.getStream(), subject);
        return found == null || found.getSerializedSize() > CACHED_MESSAGE_BYTES_MAX
                ? null
                : QueryReply.newBuilder().setMessage(found).build();
    }

    @Override
    public QueryReply read(String account, Query query, BooleanSupplier isInterrupted, WaitingReader.Policy fetching) {
        try {
            return answer(machine.streams().until(isInterrupted).waiting(fetching), account, query);
        } catch (RuntimeException e) {
            if (!CorruptDataException.reasonIn(e).isEmpty()) {
                onFault.accept("a JetStream query has failed", e);
            }
            throw e;
        }
    }

    private QueryReply answer(StreamReader reader, String account, Query query) {
        return switch (query.getQueryCase()) {
            case EXPORT_PART -> export(reader, account, query);
            case ACCOUNT_INFO -> accountInfo(account);
            case STREAM_INFO -> streamInfo(reader, account, query.getStream(), query.getStreamInfo());
            case STREAMS -> streams(reader, account, query.getStreams());
            case MESSAGE -> message(reader, account, query.getStream(), query.getMessage());
            case STEP_DOWN -> stepDown(account, query.getStepDown().getPreferred());
            default -> failure(JetStreamError.UNAVAILABLE.toProto()); // a query of a later version
        };
    }

    private static QueryReply export(StreamReader reader, String account, Query query) {
        ExportPage page = reader.export(account, query.getStream(), query.getExportPart());
        return page == null
                ? failure(JetStreamError.STREAM_NOT_FOUND.toProto())
                : QueryReply.newBuilder().setExported(page).build();
    }

    private QueryReply accountInfo(String account) {
        return QueryReply.newBuilder()
                .setAccount(machine.streams().usage(account))
                .build();
    }

    private QueryReply streamInfo(StreamReader reader, String account, String name, StreamQuery query) {
        StreamReader.Details details =
                reader.details(account, name, query.getDeletedDetails(), query.getSubjectsFilter(), query.getOffset());
        return details == null
                ? failure(JetStreamError.STREAM_NOT_FOUND.toProto())
                : withCluster(QueryReply.newBuilder()
                        .addStreams(copier.describe(account, details.info()))
                        .setTotal(details.total()));
    }

    /** Tools back up and restore all listed streams, and stop at the first refusal. So the internal streams are not listed. */
    private QueryReply streams(StreamReader reader, String account, ListQuery query) {
        ListPage<StreamInfo> page =
                reader.list(account, query.getSubject(), false, query.getOffset(), query.getLimit());
        QueryReply.Builder reply = QueryReply.newBuilder().setTotal(page.total());
        if (query.getNamesOnly()) {
            page.items().forEach(info -> reply.addNames(info.getConfig().getName()));
            return reply.build();
        }
        int bytes = 0;
        for (int i = 0; i < page.items().size() && bytes < PAGE_BYTES_MAX; i++) {
            reply.addStreams(copier.describe(account, page.items().get(i)));
            bytes += page.items().get(i).getSerializedSize();
        }
        return withCluster(reply);
    }

    private QueryReply message(StreamReader reader, String account, String name, MessageQuery query) {

        StreamConfig direct = query.getDirect() ? catalog.findForDirectGet(account, name) : null;
        StreamDescriptor stream = reader.find(account, direct == null ? name : direct.getName());
        if (stream == null) {
            return failure(JetStreamError.STREAM_NOT_FOUND.toProto());
        }
        long from =
                query.hasStartTimeNanos() ? reader.firstSince(stream.id(), query.getStartTimeNanos()) : query.getSeq();
        if (query.hasBatch()) {
            return reader.batch(stream.id(), query, from);
        }
        StoredMessage found;
        if (!query.getLastBySubject().isEmpty()) {
            found = reader.last(stream.id(), SubjectFilter.of(query.getLastBySubject()));
        } else if (!query.getNextBySubject().isEmpty()) {
            found = reader.next(stream.id(), SubjectFilter.of(query.getNextBySubject()), from);
        } else if (query.hasStartTimeNanos()) {
            found = reader.next(stream.id(), SubjectFilter.ALL, from);
        } else {
            found = reader.message(stream.id(), query.getSeq());
        }
        return found == null
                ? failure(JetStreamError.NO_MESSAGE_FOUND.toProto())
                : QueryReply.newBuilder().setMessage(found).build();
    }

    private QueryReply stepDown(String account, String preferred) {
        StepDown rule = configured.stepDown();
        boolean isShared = !machine.streams().isOnlyAccount(account, configured.homeAccount());
        ApiError error;
        if (group.nodeCount() == 1) {
            error = JetStreamError.CLUSTER_REQUIRED.toProto();
        } else if (rule == StepDown.NO_ACCOUNT || (rule == StepDown.ONLY_ACCOUNT && isShared)) {
            error = JetStreamError.NOT_SUPPORTED.with(
                    "all accounts share the leader; unless jetstream.allow_step_down is true, a step-down");
        } else if (isShared && System.nanoTime() - leadingSinceNanos < STEP_DOWN_PAUSE_NANOS) {
            error = JetStreamError.UNAVAILABLE.toProto();
        } else {
            error = group.stepDown(preferred, leadingSinceNanos + TERM_NANOS_MIN);
        }
        return error == null ? QueryReply.getDefaultInstance() : failure(error);
    }

    private QueryReply withCluster(QueryReply.Builder reply) {
        return reply.setCluster(group.describe()).build();
    }

    private static QueryReply failure(ApiError error) {
        return QueryReply.newBuilder().setError(error).build();
    }
}
