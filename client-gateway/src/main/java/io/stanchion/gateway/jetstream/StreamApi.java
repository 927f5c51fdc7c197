package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.limit.Limit;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.SourceInfo;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamQuery;
import io.stanchion.proto.jetstream.StreamState;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;

/** The API requests about streams. Runs on the thread {@code jetstream-api}. */
final class StreamApi {
    record Created(boolean didCreate) {}

    private StreamApi() {}

    static void create(ApiCall call) throws ApiException {
        PedanticRules.checkStream(
                call.body(), call.context().service().settings().get());
        StreamConfig config = rules(call).forCreate(call.stream(), StreamConfigJson.read(call.body()));
        checkPlacement(call, config);
        checkChannels(call, config);
        call.append(
                commandFor(call, config).setCreate(config),
                reply -> call.afterCatalogUpdate(updated -> {
                    if (!reply.getExisted()) {
                        advise(call, Advisory.Kind.STREAM_CREATED);
                        if (config.getNumReplicas() > 1) {
                            advise(call, Advisory.Kind.STREAM_LEADER_ELECTED);
                        }
                    }
                    call.respond(infoOf(call, config, reply), new Created(true));
                }));
    }

    static void update(ApiCall call) throws ApiException {
        PedanticRules.checkStream(
                call.body(), call.context().service().settings().get());
        StreamConfig config = rules(call).forUpdate(call.stream(), StreamConfigJson.read(call.body()));
        checkPlacement(call, config);
        checkChannels(call, config);
        call.append(
                commandFor(call, config).setUpdate(config),
                reply -> call.afterCatalogUpdate(updated -> {
                    advise(call, Advisory.Kind.STREAM_UPDATED);
                    call.respond(infoOf(call, config, reply));
                }));
    }

    static void delete(ApiCall call) throws ApiException {
        call.requireEmptyBody();
        call.append(
                StreamCommand.newBuilder().setDelete(DeleteStreamProto.getDefaultInstance()),
                reply -> call.afterCatalogUpdate(updated -> {
                    advise(call, Advisory.Kind.STREAM_DELETED);
                    call.afterRecalls(() -> call.respond(SuccessJson.TRUE));
                }));
    }

    private static void checkPlacement(ApiCall call, StreamConfig config) throws ApiException {
        String presentCluster = call.context().placementCluster().apply(call.stream());
        rules(call).checkPlacement(config.getPlacement(), presentCluster);
    }

    private static StreamCommand.Builder commandFor(ApiCall call, StreamConfig config) throws ApiException {
        return withOriginAccess(call, config)
                .setPedantic(config.hasMirror()
                        && ApiJson.read(call.body(), PedanticRules.StreamFields.class)
                                .pedantic());
    }

    /** Channels may be exposed later, when the permissions of this user are no longer known. */
    static StreamCommand.Builder withOriginAccess(ApiCall call, StreamConfig config) {
        boolean mayRead = StreamSourceValidator.mayReadOrigins(config, call.permissions());
        // An operator who edits a limit must not authorize the origins that a user has chosen.
        return !call.isOfOperator() && !StreamSources.of(config).isEmpty()
                ? StreamCommand.newBuilder().setUnauthorizedOrigins(!mayRead)
                : StreamCommand.newBuilder();
    }

    static void checkChannels(ApiCall call, StreamConfig config) throws ApiException {
        ChannelAuthorizer channels = call.context().service().channelAccess();
        if (!call.permissions().areAll() && channels.canAffectStreaming(config)) {
            rules(call, call.permissions()).checkPermissions(config);
        }
        ApiException.refuseIf(
                !channels.mayConfigure(call.channelPermissions(), config), JetStreamError.SUBJECTS_OF_CHANNELS);
        checkInboxes(call.channelPermissions(), config);
    }

    /** Inboxes have the replies to other users, and the messages that they get from channels. So this rule needs no strict permissions. */
    private static void checkInboxes(Permissions user, StreamConfig config) throws ApiException {
        for (String subject : config.getSubjectsList()) {
            Subject inboxes = SubjectAuthorizer.inboxesOf(subject);
            if (inboxes != null && !SubjectAuthorizer.mayCapture(user, inboxes)) {
                throw new ApiException(
                        JetStreamError.INVALID_CONFIG,
                        "permissions violation for stream subject " + GoQuote.quote(subject)
                                + "; it includes inboxes, so the user needs the permission to subscribe to " + inboxes);
            }
        }
    }

    /** In nats-server, the permission for the subject of the request is enough. */
    static StreamConfigValidator rules(ApiCall call) {
        return rules(call, call.hasStrictPermissions() ? call.permissions() : Permissions.ALL);
    }

    private static StreamConfigValidator rules(ApiCall call, Permissions user) {
        JetStreamContext service = call.context().service();
        return new StreamConfigValidator(
                service.settings().get(), service.cluster().get(), user);
    }

    static void advise(ApiCall call, Advisory.Kind kind) {
        call.context()
                .advisories()
                .publish(Advisory.newBuilder()
                        .setKind(kind)
                        .setStream(call.stream())
                        .build());
    }

    /** As in nats-server, a single node reports no cluster in these replies. */
    static StreamInfoJson infoOf(ApiCall call, StreamConfig config, StreamReply reply) {
        StreamInfo info = withOrigins(config)
                .setConfig(config.toBuilder()
                        .mergeFrom(reply.getLimits())
                        .setMirrorDirect(reply.hasMirrorDirect() ? reply.getMirrorDirect() : config.getMirrorDirect()))
                .setCreatedNanos(reply.getCreatedNanos())
                .setState(reply.getState())
                .build();
        ClusterInfo cluster = call.context().service().cluster().get();
        return StreamInfoJson.of(
                info,
                cluster.getReplicasCount() == 0 ? null : cluster,
                call.context().domain());
    }

    /** The reply of the log does not say how far the origins are copied. */
    private static StreamInfo.Builder withOrigins(StreamConfig config) {
        StreamInfo.Builder info = StreamInfo.newBuilder();
        config.getSourcesList().forEach(source -> info.addSourcesBuilder().setSource(source));
        return config.hasMirror() ? info.setMirror(SourceInfo.newBuilder().setSource(config.getMirror())) : info;
    }

    static void info(ApiCall call) throws ApiException {
        JsonFieldTypeValidator options = call.options();
        String filter = JetStreamFieldRules.filterOf(options, "subjects_filter");
        StreamQuery.Builder query = StreamQuery.newBuilder().setDeletedDetails(options.flag("deleted_details"));
        if (!filter.isEmpty()) {
            query.setSubjectsFilter(filter).setOffset(Paging.offsetOf(options)).setLimit(Paging.SUBJECTS_MAX);
        }
        call.query(Query.newBuilder().setStreamInfo(query), reply -> {
            StreamInfo info = reply.getStreams(0);
            StreamState state = info.getState();
            if (query.getDeletedDetails() && state.getDeletedCount() < state.getNumDeleted()) {
                JetStreamContext service = call.context().service();
                String format = "listed only the first deleted sequences of stream {} account={}";
                service.router()
                        .limitCounters()
                        .record(Limit.DELETED_DETAILS, format, call.stream(), service.account());
            }
            call.respond(
                    Paging.of(reply.getTotal(), query.getOffset(), query.getLimit(), state.getSubjectsCount()),
                    StreamInfoJson.of(info, reply.getCluster(), call.context().domain()));
        });
    }
}
