package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.DeadLetterSubject;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.Login;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.ConsumerCommandReply;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.jetstream.PutConsumerProto;
import io.stanchion.proto.jetstream.Query;
import org.jspecify.annotations.Nullable;

/** The API requests about consumers. Runs on the thread {@code jetstream-api}. */
final class ConsumerApi {
    private static final int GENERATED_NAME_LENGTH = 8;

    record PutRequest(String streamName, @Nullable ConsumerConfigJson config, String action, boolean pedantic) {}

    private ConsumerApi() {}

    static void put(ApiCall call) throws ApiException {
        PutRequest request = ApiJson.read(call.body(), PutRequest.class);
        refuseIf(!request.streamName.equals(call.stream()), JetStreamError.STREAM_NAME_MISMATCH);
        JetStreamContext service = call.context().service();
        if (request.pedantic && request.config != null) {
            PedanticRules.checkConsumer(request.config, service.settings().get());
        }
        ConsumerConfig config = ConsumerConfigValidator.complete(
                withSubjectNames(call, request.config == null ? ConsumerConfig.newBuilder() : request.config.toProto()),
                service.settings().get());
        // Without a name in the subject, the body can have one.
        refuseIf(
                !service.channelAccess().mayConsume(call.channelPermissions(), call.stream(), config.getName()),
                JetStreamError.CHANNEL_NOT_PERMITTED);
        String name = config.getName().isEmpty() ? Nuid.next().substring(0, GENERATED_NAME_LENGTH) : config.getName();
        checkDeadLetters(call, name, config);
        AuthorizedRecipient recipient = recipientOf(call, config);
        put(
                call,
                PutConsumerProto.newBuilder()
                        .setAccount(service.account())
                        .setStream(call.stream())
                        .setName(name)
                        .setConfig(config)
                        .setAction(actionOf(request.action))
                        .setStreamIdentity(StreamSources.isForCopy(config) ? call.streamIdentity() : "")
                        .setPedantic(request.pedantic)
                        .setOnlyEphemeral(call.consumer().isEmpty())
                        .setClustered(service.cluster().get().getReplicasCount() > 0)
                        .setRequester(recipient.toRequester())
                        .setSource(call.source())
                        .setRestrictedUser(call.restrictedUser(config.getName())));
    }

    /** A consumer stores dead letters only where its creator may publish. A client of another account may publish nowhere. */
    static void checkDeadLetters(ApiCall call, String name, ConsumerConfig config) throws ApiException {
        if (config.getDeadLetterSubject().isEmpty()) {
            return;
        }
        JetStreamContext service = call.context().service();
        String what = "metadata " + DeadLetterSubject.METADATA_KEY;
        // The log gives such a consumer another name than the one that is checked here.
        refuseIf(
                StreamSources.isForCopy(config),
                JetStreamError.CONSUMER_CREATE_FAILED,
                what + " is not for mirrors and sources");
        String subject = DeadLetterSubject.of(config.getDeadLetterSubject(), call.stream(), name);
        refuseIf(
                call.login().equals(Login.FOREIGN)
                        || !call.permissions().publish().permits(Subject.of(subject))
                        || !service.channelAccess().mayNameInSchedule(call.channelPermissions(), subject),
                JetStreamError.CONSUMER_CREATE_FAILED,
                "permissions violation for " + what
                        + "; the user must belong to this account, and needs the permission to publish to "
                        + GoQuote.quote(subject));
    }

    /** Permissions are written against the name and the filter in the subject, so the body must not name others. */
    private static ConsumerConfig.Builder withSubjectNames(ApiCall call, ConsumerConfig.Builder config)
            throws ApiException {
        String durable = config.getDurableName();
        if (call.consumer().isEmpty()) {
            refuseIf(!durable.isEmpty(), JetStreamError.EPHEMERAL_WITH_DURABLE_NAME);
            return config;
        }
        refuseIf(
                call.endpoint() == ApiEndpoint.DURABLE_CREATE && durable.isEmpty(),
                JetStreamError.DURABLE_NAME_NOT_SET);
        refuseIf(!durable.isEmpty() && !durable.equals(call.consumer()), JetStreamError.DURABLE_NAME_MISMATCH);
        if (!call.filter().isEmpty()) {
            refuseIf(config.getFilterSubjectsCount() > 0, JetStreamError.MULTIPLE_FILTERS_IN_SUBJECT);
            refuseIf(!call.filter().equals(config.getFilterSubject()), JetStreamError.FILTER_MISMATCH);
        }
        return config.setName(call.consumer());
    }

    private static PutConsumerProto.Action actionOf(String word) throws ApiException {
        return switch (word) {
            case "" -> PutConsumerProto.Action.CREATE_OR_UPDATE;
            case "create" -> PutConsumerProto.Action.CREATE;
            case "update" -> PutConsumerProto.Action.UPDATE;
            default -> throw new ApiException(JetStreamError.INVALID_JSON, "unknown action " + GoQuote.quote(word));
        };
    }

    /**
     * A deliver subject may change only while it has no listener. The log does not know that, so it refuses the first attempt. It also does so if
     * a work queue has thousands of filters to compare, because a node proposes fewer such slow commands at a time.
     */
    private static void put(ApiCall call, PutConsumerProto.Builder put) {
        call.append(CommandProto.newBuilder().setPutConsumer(put), applied -> {
            ConsumerCommandReply reply = applied.getConsumer();
            String bound = reply.getDeliverSubject();
            if (!reply.hasError()) {
                call.reportIdentity(reply.getStreamIdentity());
                String name = reply.getName().isEmpty() ? put.getName() : reply.getName();
                respondWithInfo(
                        call,
                        Query.newBuilder()
                                .setConsumerInfo(
                                        ConsumerQuery.newBuilder().setName(name).setAsCreated(reply.getCreated()))
                                .setMayEstimate(!needsExactCount(put.getConfig())));
            } else if (reply.getNeedsFullOverlapCheck()) {
                put(call, put.setFullOverlapCheck(true));
            } else if (!bound.isEmpty()
                    && put.getUnboundSubject().isEmpty()
                    && !hasListener(call.context().service().router(), Subject.of(bound), reply.getDeliverGroup())) {
                put(call, put.setUnboundSubject(bound));
            } else {
                throw new ApiException(reply.getError());
            }
        });
    }

    /** Client libraries watch and list the keys of a bucket with such consumers. After an early response, they could take silence for the end of the list. */
    private static boolean needsExactCount(ConsumerConfig config) {
        return !config.getDeliverSubject().isEmpty() && config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_NONE;
    }

    /** @param queueGroup if it is not empty, only its members count */
    private static boolean hasListener(Router router, Subject subject, String queueGroup) {
        return queueGroup.isEmpty()
                ? router.hasInterest(subject)
                : router.hasGroupMember(subject, Subject.of(queueGroup));
    }

    static void info(ApiCall call) throws ApiException {
        call.requireEmptyBody();
        respondWithInfo(
                call,
                Query.newBuilder().setConsumerInfo(ConsumerQuery.newBuilder().setName(call.consumer())));
    }

    private static void respondWithInfo(ApiCall call, Query.Builder query) {
        call.query(query, reply -> call.respond(ConsumerInfoJson.of(reply.getConsumers(0), reply.getCluster())));
    }

    static void delete(ApiCall call) throws ApiException {
        call.requireEmptyBody();
        DeleteConsumerProto.Builder delete = DeleteConsumerProto.newBuilder()
                .setAccount(call.context().service().account())
                .setStream(call.stream())
                .setName(call.consumer())
                .setRestrictedUser(call.restrictedUser(call.consumer()));
        call.append(CommandProto.newBuilder().setDeleteConsumer(delete), applied -> {
            if (applied.getConsumer().hasError()) {
                throw new ApiException(applied.getConsumer().getError());
            }
            call.afterRecalls(() -> call.respond(SuccessJson.TRUE));
        });
    }

    /**
     * As in nats-server, one user can create a push consumer for others. The deny lists of a link always apply, and so do the permissions for
     * the channels and inboxes of NATS Streaming.
     */
    static AuthorizedRecipient recipientOf(ApiCall call, ConsumerConfig config) {
        if (config.getDeliverSubject().isEmpty()) {
            return AuthorizedRecipient.ofJetStream(call.login(), false);
        }
        Subject deliverSubject = Subject.of(config.getDeliverSubject());
        JetStreamContext service = call.context().service();
        boolean isChecked = call.hasStrictPermissions()
                || !call.login().isRestricted()
                || SubjectAuthorizer.isInternal(deliverSubject)
                || service.exposed().mayBeChannel(call.stream());
        return call.recipient(isChecked ? call.permissions() : Permissions.ALL, deliverSubject);
    }
}
