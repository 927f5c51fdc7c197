package io.stanchion.proto;

import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The errors of the JetStream API, with the codes and texts of nats-server: clients compare both.
 *
 * <p>Some codes have several texts, which a variant number tells apart. Code and variant are stored in replies, so they never change.
 */
public enum JetStreamError {
    // General
    ACCOUNT_RESOURCES_EXCEEDED(10002, 0, 400, "resource limits exceeded for account"),
    BAD_REQUEST(10003, 0, 400, "bad request"),
    NOT_SUPPORTED(10003, 1, 400, "{} is not supported by this server"),
    INVALID_COMMAND(10003, 8, 400, "bad request: {}"),
    NO_PEERS(10005, 0, 400, "no suitable peers for placement"),
    UNKNOWN_PREFERRED_SERVER(10005, 1, 400, "preferred server {} not known"),
    PLACEMENT_NOT_MATCHED(10005, 2, 400, "no suitable peers for placement, {}"),
    UNAVAILABLE(10008, 0, 503, "JetStream system temporarily unavailable"),
    CLUSTER_REQUIRED(10010, 0, 503, "JetStream clustering support required"),
    CLUSTER_REQUEST_NOT_SUPPORTED(10010, 40, 503, "not supported by this server: {}"),
    INSUFFICIENT_RESOURCES(10023, 0, 503, "insufficient resources"),
    RESOURCES_EXHAUSTED(10023, 1, 503, "insufficient resources: {}"),
    INVALID_JSON(10025, 0, 400, "invalid JSON: {}"),
    EMPTY_REQUEST_EXPECTED(10038, 0, 400, "expected an empty request payload"),
    NOT_ENABLED_FOR_ACCOUNT(10039, 0, 503, "JetStream not enabled for account"),
    NOT_ENABLED(10076, 0, 503, "JetStream not enabled"),
    TOO_MANY_REQUESTS(10167, 0, 429, "too many requests"),
    API_LEVEL_REQUIRED(10185, 0, 412, "JetStream minimum api level required"),

    // Streams
    TOO_MANY_STREAMS(10027, 0, 400, "maximum number of streams reached"),
    INSUFFICIENT_MEMORY(10028, 0, 500, "insufficient memory resources available"),
    INSUFFICIENT_STORAGE(10047, 0, 500, "insufficient storage resources available"),
    STREAM_DELETE_FAILED(10050, 0, 500, "{}"),
    INVALID_CONFIG(10052, 0, 500, "{}"),
    CONFIG_WORK_EXCEEDED(10052, 70, 500, "{}"),
    STORAGE_NOT_UPDATABLE(10052, 1, 500, "stream configuration update can not change storage type"),
    RETENTION_NOT_UPDATABLE(
            10052, 2, 500, "stream configuration update can not change retention policy to/from workqueue"),
    CANNOT_UNSEAL(10052, 3, 500, "stream configuration update can not unseal a sealed stream"),
    CANNOT_CANCEL_DENY_DELETE(10052, 4, 500, "stream configuration update can not cancel deny message deletes"),
    CANNOT_CANCEL_DENY_PURGE(10052, 5, 500, "stream configuration update can not cancel deny purge"),
    STREAM_NAME_MISMATCH(10056, 0, 400, "stream name in subject does not match request"),
    STREAM_NAME_IN_USE(10058, 0, 400, "stream name already in use with a different configuration"),
    STREAM_NOT_FOUND(10059, 0, 404, "stream not found"),
    SUBJECTS_OVERLAP(10065, 0, 400, "subjects overlap with an existing stream"),
    LIMITS_VIOLATE_CONSUMERS(10069, 0, 500, "change to limits violates consumers: {}"),
    REPLICAS_NOT_SUPPORTED(10074, 0, 500, "replicas > 1 not supported in non-clustered mode"),
    STREAM_SEALED(10109, 0, 400, "invalid operation on sealed stream"),
    PURGE_NOT_PERMITTED(10110, 0, 500, "stream purge not permitted"),
    MAX_BYTES_REQUIRED(10113, 0, 400, "account requires a stream config to have max bytes set"),
    NO_TIER(10120, 0, 400, "no JetStream default or applicable tiered limit present"),
    MAX_STREAM_BYTES_EXCEEDED(10122, 0, 400, "stream max bytes exceeds account limit max stream bytes"),
    STREAM_NAME_HAS_PATH_SEPARATORS(10128, 0, 400, "Stream name can not contain path separators"),
    NEGATIVE_REPLICAS(10133, 0, 400, "replicas count cannot be negative"),

    // Backup, restore and import
    INVALID_SNAPSHOT_SUBJECT(10015, 0, 400, "deliver subject not valid"),
    STREAM_BEING_RESTORED(10058, 70, 400, "stream name already in use by a restore; wait for its end"),
    STREAM_BEING_IMPORTED(
            10058,
            71,
            400,
            "stream name already in use by an import; end it with stanchion import --finish or --discard"),
    RESTORE_FAILED(10062, 0, 500, "restore failed: {}"),
    SNAPSHOT_FAILED(10064, 0, 500, "snapshot failed: {}"),
    RESTORE_NAME_IN_USE(10130, 0, 400, "stream name already in use, cannot restore"),

    // Channels of NATS Streaming
    CHANNEL_NOT_PERMITTED(10003, 30, 400, "permissions violation for this channel or client ID of NATS Streaming"),
    INTERNAL_STREAM(10003, 110, 400, "the server keeps its MQTT state in stream {}"),
    HEADER_NOT_PERMITTED(10003, 111, 400, "permissions violation for header {}"),
    CONSUMER_SUSPENDED(
            10012,
            110,
            500,
            "the consumer is suspended after an internal error; reset it, or ask an operator to change the leader"),
    DURABLE_OF_ANOTHER_USER(10003, 31, 400, "this durable of NATS Streaming belongs to another user"),
    SUBJECTS_OF_CHANNELS(
            10003,
            32,
            400,
            "permissions violation: jetstream.expose includes subjects of this stream, so the user needs the permission to publish and to subscribe to these channels of NATS Streaming"),
    CHANNEL_IN_USE(10050, 30, 500, "clients of NATS Streaming are subscribed to this stream; stop them first"),
    CHANNEL_FIELD_NOT_SUPPORTED(10052, 30, 500, "the stream of a NATS Streaming channel can not change {}"),
    CHANNEL_LIMIT_EXCEEDED(
            10052, 32, 500, "{} is above the limit of this NATS Streaming channel; an operator can raise it"),
    STREAM_HAS_VIEW(10052, 33, 500, "the NATS Streaming channel {} is a view of this stream; delete it first"),
    CHANNEL_REFUSED(10052, 31, 500, "the NATS Streaming channel of this stream can not be created: {}"),
    CHANNEL_TOO_MANY_GAPS(
            10057, 30, 500, "a NATS Streaming channel can have {} gaps at most; purge its older messages"),
    CHANNEL_OVERLAPS(
            10065,
            30,
            400,
            "subjects overlap with a NATS Streaming channel; add it to jetstream.expose, and use its stream"),
    DURABLE_FIELD_NOT_SUPPORTED(10012, 30, 500, "the consumer of a NATS Streaming durable can not have {}"),
    DURABLE_HAS_OTHER_NAME(
            10012,
            90,
            500,
            "a durable of NATS Streaming has this name, and a new consumer would repeat its work; continue with the pull consumer {}, or choose another name"),
    DURABLE_NAME_TOO_LONG(
            10012, 91, 500, "the name of a durable is too long for a consumer; delete that durable first"),
    DURABLE_IN_USE(10105, 30, 400, "clients of NATS Streaming are subscribed to this durable; stop them first"),

    // Mirrors, sources and transforms
    EXTERNAL_API_OVERLAPS(10021, 0, 400, "stream external api prefix {} must not overlap with $JS.API"),
    EXTERNAL_DELIVER_INVALID(10024, 0, 400, "stream external delivery prefix {} must not contain wildcards"),
    SOURCE_FAILED(10045, 0, 500, "{}"),
    DIRECT_REQUIRES_PUSH(10090, 0, 400, "consumer direct requires a push based consumer"),
    DIRECT_REQUIRES_EPHEMERAL(10091, 0, 400, "consumer direct requires an ephemeral consumer"),
    MIRROR_CONSUMER_INVALID(10213, 0, 400, "stream mirror consumer config is invalid"),
    MIRROR_REQUIRES_FLOW_ACKS(10214, 0, 400, "stream mirror consumer requires flow control ack policy"),
    SOURCE_CONSUMER_INVALID(10215, 0, 400, "stream source consumer config is invalid"),
    DUPLICATE_SOURCE_CONSUMER(10216, 0, 400, "duplicate stream source consumer detected"),
    SOURCE_REQUIRES_FLOW_ACKS(10217, 0, 400, "stream source consumer requires flow control ack policy"),
    FLOW_ACKS_REQUIRE_PUSH(10218, 0, 400, "flow control ack policy requires a push based consumer"),
    FLOW_ACKS_REQUIRE_FLOW_CONTROL(10219, 0, 400, "flow control ack policy requires flow control"),
    FLOW_ACKS_REQUIRE_WINDOW(10220, 0, 400, "flow control ack policy requires max ack pending"),
    FLOW_ACKS_WITH_ACK_WAIT(10221, 0, 400, "flow control ack policy requires unset ack wait"),
    FLOW_ACKS_WITH_MAX_DELIVER(10222, 0, 400, "flow control ack policy requires unset max deliver"),
    STREAM_IDENTITY_MISMATCH(10225, 0, 400, "consumer's stream identity does not match: {}"),
    SOURCE_HEADER_NOT_ALLOWED(10227, 0, 400, "message stream source header is not allowed"),
    SOURCE_STALLED(10228, 0, 500, "stream source consumer stalled on flow control"),
    MIRROR_FAILED(10029, 0, 500, "{}"),
    MIRROR_MESSAGE_SIZE_TOO_SMALL(10030, 0, 400, "stream mirror must have max message size >= source"),
    MIRROR_WITH_SOURCES(10031, 0, 400, "stream mirrors can not also contain other sources"),
    MIRROR_WITH_SUBJECTS(10034, 0, 400, "stream mirrors can not contain subjects"),
    SOURCE_MESSAGE_SIZE_TOO_SMALL(10046, 0, 400, "stream source must have max message size >= target"),
    MIRROR_NOT_UPDATABLE(10055, 0, 400, "stream mirror configuration can not be updated"),
    DUPLICATE_SOURCE(10140, 0, 400, "duplicate source configuration detected"),
    SOURCE_NAME_INVALID(10141, 0, 400, "sourced stream name is invalid"),
    MIRROR_NAME_INVALID(10142, 0, 400, "mirrored stream name is invalid"),
    MIRROR_WITH_FIRST_SEQUENCE(10143, 0, 400, "stream mirrors can not have first sequence configured"),
    SOURCE_WITH_FILTER_AND_TRANSFORMS(
            10144, 0, 400, "source with multiple subject transforms cannot also have a single subject filter"),
    SOURCE_FILTER_INVALID(10145, 0, 400, "source transform source: {}"),
    SOURCE_TRANSFORM_INVALID(10146, 0, 400, "source transform: {}"),
    SOURCE_FILTERS_OVERLAP(10147, 0, 400, "source filters can not overlap"),
    MIRROR_WITH_FILTER_AND_TRANSFORMS(
            10150, 0, 400, "mirror with multiple subject transforms cannot also have a single subject filter"),
    MIRROR_FILTER_INVALID(10151, 0, 400, "mirror transform source: {}"),
    MIRROR_FILTERS_OVERLAP(10152, 0, 400, "mirror subject filters can not overlap"),
    MIRROR_TRANSFORM_INVALID(10154, 0, 400, "mirror transform: {}"),
    TRANSFORM_SOURCE_INVALID(10155, 0, 400, "stream transform source: {}"),
    TRANSFORM_INVALID(10156, 0, 400, "stream transform: {}"),

    // Batches and counters
    ATOMIC_NO_MEMORY(
            10023,
            50,
            503,
            "insufficient resources: no memory for this atomic batch; send smaller or fewer batches, or raise STANCHION_HEAP"),
    COUNTER_NOT_UPDATABLE(10052, 50, 500, "stream configuration update can not change message counter setting"),
    PERSIST_MODE_NOT_UPDATABLE(10052, 51, 500, "stream configuration update can not change persist mode"),
    COUNTER_TOO_LARGE(10054, 50, 400, "message size exceeds maximum allowed: a counter can have {} digits"),
    COUNTER_SOURCES_TOO_LARGE(
            10054,
            51,
            400,
            "message size exceeds maximum allowed: the sources of a counter can take {} bytes; add them up in several stages"),
    FAST_BATCH_INTERRUPTED(
            10077, 50, 503, "the previous message of this batch is not known to be stored; begin a new batch"),
    ROLLUP_WITHIN_BATCH(10111, 50, 500, "batch rollup {} invalid"),
    EXPECTATION_WITHIN_BATCH(10164, 0, 400, "wrong last sequence"),
    INCREMENT_MISSING(10169, 0, 400, "message counter increment is missing"),
    INCREMENT_WITH_PAYLOAD(10170, 0, 400, "message counter has payload"),
    INCREMENT_INVALID(10171, 0, 400, "message counter increment is invalid"),
    COUNTER_OVERLOADED(
            10167, 50, 429, "too many requests: increment counters with many sources in fewer or smaller batches"),
    COUNTER_BROKEN(10172, 0, 400, "message counter is broken"),
    MIRROR_WITH_COUNTERS(10173, 0, 400, "stream mirrors can not also calculate counters"),
    ATOMIC_SEQUENCE_MISSING(10175, 0, 400, "atomic publish sequence is missing"),
    ATOMIC_INCOMPLETE(10176, 0, 400, "atomic publish batch is incomplete"),
    ATOMIC_HEADER_UNSUPPORTED(10177, 0, 400, "atomic publish unsupported header used: {}"),
    ATOMIC_ID_INVALID(10179, 0, 400, "atomic publish batch ID is invalid"),
    MIRROR_WITH_ATOMIC(10198, 0, 400, "stream mirrors can not also use atomic publishing"),
    ATOMIC_TOO_LARGE(10199, 0, 400, "atomic publish batch is too large: {}"),
    ATOMIC_COMMIT_INVALID(10200, 0, 400, "atomic publish batch commit is invalid"),
    ATOMIC_DUPLICATE(10201, 0, 400, "atomic publish batch contains duplicate message id"),
    FAST_DISABLED(10205, 0, 400, "batch publish is disabled"),
    FAST_PATTERN_INVALID(10206, 0, 400, "batch publish pattern is invalid"),
    FAST_ID_INVALID(10207, 0, 400, "batch publish ID is invalid"),
    FAST_ID_UNKNOWN(10208, 0, 400, "batch publish ID unknown"),
    MIRROR_WITH_FAST(10209, 0, 400, "stream mirrors can not also use batch publishing"),
    ATOMIC_TOO_MANY_OPEN(10210, 0, 429, "atomic publish too many inflight"),
    FAST_TOO_MANY_OPEN(10211, 0, 429, "batch publish too many inflight"),

    // Messages
    NO_MESSAGE_FOUND(10037, 0, 404, "no message found"),
    NO_RESULTS(10037, 60, 404, "no results"),
    TOO_MANY_RESULTS(10003, 61, 413, "too many results"),
    SEQUENCE_NOT_FOUND(10043, 0, 400, "sequence {} not found"),
    MESSAGE_TOO_LARGE(10054, 0, 400, "message size exceeds maximum allowed"),
    DELETE_NO_MESSAGE(10057, 0, 500, "no message found"),
    DELETE_PAST_END(10057, 1, 500, "stream store EOF"),
    DELETE_NOT_PERMITTED(10057, 2, 500, "message delete not permitted"),
    WRONG_STREAM(10060, 0, 400, "expected stream does not match"),
    WRONG_LAST_MESSAGE_ID(10070, 0, 400, "wrong last msg ID: {}"),
    WRONG_LAST_SEQUENCE(10071, 0, 400, "wrong last sequence: {}"),
    STORE_FAILED(10077, 0, 503, "{}"),
    STORE_WORK_EXCEEDED(10077, 70, 503, "{}"),
    MAX_MESSAGES_EXCEEDED(10077, 1, 503, "maximum messages exceeded"),
    MAX_BYTES_EXCEEDED(10077, 2, 503, "maximum bytes exceeded"),
    MAX_MESSAGES_PER_SUBJECT_EXCEEDED(10077, 3, 503, "maximum messages per subject exceeded"),
    HEADERS_TOO_LARGE(10097, 0, 400, "header size exceeds maximum allowed of 64k"),
    ROLLUP_NOT_PERMITTED(10111, 0, 500, "rollup not permitted"),
    ROLLUP_INVALID(10111, 1, 500, "rollup value invalid: {}"),
    MESSAGE_TTL_INVALID(10165, 0, 400, "invalid per-message TTL"),
    MESSAGE_TTL_DISABLED(10166, 0, 400, "per-message TTL is disabled"),
    COUNTERS_DISABLED(10168, 0, 400, "message counters is disabled"),
    ATOMIC_PUBLISH_DISABLED(10174, 0, 400, "atomic publish is disabled"),
    SCHEDULES_DISABLED(10188, 0, 400, "message schedules is disabled"),
    SCHEDULE_PATTERN_INVALID(10189, 0, 400, "message schedules pattern is invalid"),
    SCHEDULE_TARGET_INVALID(10190, 0, 400, "message schedules target is invalid"),
    SCHEDULE_TARGET_NOT_PERMITTED(
            10190, 40, 400, "the user needs the permission to publish to the target, or to the cancelled schedule"),
    SCHEDULE_TTL_INVALID(10191, 0, 400, "message schedules invalid per-message TTL"),
    SCHEDULE_ROLLUP_INVALID(10192, 0, 400, "message schedules invalid rollup"),
    SCHEDULE_SOURCE_INVALID(10203, 0, 400, "message schedules source is invalid"),
    SCHEDULE_SOURCE_NOT_PERMITTED(
            10203, 40, 400, "the user needs the permission to subscribe to the source of the schedule"),
    SCHEDULER_INVALID(10212, 0, 400, "message schedules invalid scheduler"),
    SCHEDULE_TIME_ZONE_INVALID(10223, 0, 400, "message schedules time zone is invalid"),
    MIRROR_WITH_SCHEDULES(10186, 0, 400, "stream mirrors can not also schedule messages"),
    SOURCE_WITH_SCHEDULES(10187, 0, 400, "stream source can not also schedule messages"),
    SUBJECT_SEQUENCE_MISSING(10193, 0, 400, "missing sequence for expected last sequence per subject"),

    // Consumers
    CONSUMER_CREATE_FAILED(10012, 0, 500, "{}"),
    CONSUMER_WORK_EXCEEDED(10012, 70, 500, "{}"),
    CONSUMER_FIELD_NOT_UPDATABLE(10012, 1, 500, "{} can not be updated"),
    PULL_TO_PUSH(10012, 2, 500, "can not update pull consumer to push based"),
    PUSH_TO_PULL(10012, 3, 500, "can not update push consumer to pull based"),
    CONSUMER_NAME_IN_USE(10013, 0, 400, "consumer name already in use"),
    CONSUMER_NOT_FOUND(10014, 0, 404, "consumer not found"),
    DURABLE_NAME_MISMATCH(10017, 0, 400, "consumer name in subject does not match durable name in request"),
    DURABLE_NAME_NOT_SET(10018, 0, 400, "consumer expected to be durable but a durable name was not set"),
    EPHEMERAL_WITH_DURABLE_NAME(
            10020, 0, 400, "consumer expected to be ephemeral but a durable name was set in request"),
    TOO_MANY_CONSUMERS(10026, 0, 400, "maximum consumers limit reached"),
    DELIVER_SUBJECT_HAS_WILDCARDS(10079, 0, 400, "consumer deliver subject has wildcards"),
    PUSH_WITH_MAX_WAITING(10080, 0, 400, "consumer in push mode can not set max waiting"),
    DELIVER_SUBJECT_CYCLE(10081, 0, 400, "consumer deliver subject forms a cycle"),
    MAX_ACK_PENDING_WITHOUT_ACKS(10082, 0, 400, "consumer requires ack policy for max ack pending"),
    HEARTBEAT_TOO_SHORT(10083, 0, 400, "consumer idle heartbeat needs to be >= 100ms"),
    WORKQUEUE_PULL_REQUIRES_ACK(
            10084, 0, 400, "consumer in pull mode requires explicit ack policy on workqueue stream"),
    PULL_WITH_RATE_LIMIT(10086, 0, 400, "consumer in pull mode can not have rate limit set"),
    PULL_WITH_HEARTBEAT(10088, 0, 400, "consumer idle heartbeat requires a push based consumer"),
    PULL_WITH_FLOW_CONTROL(10089, 0, 400, "consumer flow control requires a push based consumer"),
    INVALID_DELIVER_POLICY(10094, 0, 400, "{}"),
    INVALID_SAMPLING(10095, 0, 400, "failed to parse consumer sampling configuration: {}"),
    WORKQUEUE_REQUIRES_EXPLICIT_ACK(10098, 0, 400, "workqueue stream requires explicit ack"),
    WORKQUEUE_MULTIPLE_UNFILTERED(10099, 0, 400, "multiple non-filtered consumers not allowed on workqueue stream"),
    WORKQUEUE_FILTER_NOT_UNIQUE(10100, 0, 400, "filtered consumer not unique on workqueue stream"),
    WORKQUEUE_REQUIRES_DELIVER_ALL(10101, 0, 400, "consumer must be deliver all on workqueue stream"),
    CONSUMER_NAME_TOO_LONG(10102, 0, 400, "consumer name is too long, maximum allowed is {}"),
    CONSUMER_STILL_ACTIVE(10105, 0, 400, "consumer already exists and is still active"),
    CONSUMER_DESCRIPTION_TOO_LONG(10107, 0, 400, "consumer description is too long, maximum allowed is {}"),
    FLOW_CONTROL_WITHOUT_HEARTBEAT(10108, 0, 400, "consumer with flow control also needs heartbeats"),
    INVALID_DELIVER_SUBJECT(10112, 0, 400, "invalid push consumer deliver subject"),
    MAX_EXPIRES_TOO_SHORT(10115, 0, 400, "consumer max request expires needs to be >= 1ms"),
    BACKOFF_EXCEEDS_MAX_DELIVER(10116, 0, 400, "max deliver is required to be > length of backoff values"),
    MAX_ACK_PENDING_EXCEEDED(10121, 0, 400, "consumer max ack pending exceeds system limit of {}"),
    MAX_BATCH_EXCEEDED(10125, 0, 400, "consumer max request batch exceeds server limit of {}"),
    CONSUMER_REPLICAS_EXCEED_STREAM(10126, 0, 400, "consumer config replica count exceeds parent stream"),
    CONSUMER_NAME_HAS_PATH_SEPARATORS(10127, 0, 400, "Consumer name can not contain path separators"),
    FILTER_MISMATCH(10131, 0, 400, "Consumer create request did not match filtered subject from create subject"),
    DURABLE_AND_NAME_DIFFER(10132, 0, 400, "Consumer Durable and Name have to be equal if both are provided"),
    CONSUMER_REPLICAS_MUST_MATCH(
            10134, 0, 400, "consumer config replicas must match interest retention stream's replicas"),
    CONSUMER_METADATA_TOO_LARGE(10135, 0, 400, "consumer metadata exceeds maximum size of {}"),
    BOTH_FILTER_FIELDS(10136, 0, 400, "consumer cannot have both FilterSubject and FilterSubjects specified"),
    MULTIPLE_FILTERS_IN_SUBJECT(10137, 0, 400, "consumer with multiple subject filters cannot use subject based API"),
    FILTERS_OVERLAP(10138, 0, 400, "consumer subject filters cannot overlap"),
    EMPTY_FILTER(10139, 0, 400, "consumer filter in FilterSubjects cannot be empty"),
    CONSUMER_EXISTS(10148, 0, 400, "consumer already exists"),
    CONSUMER_DOES_NOT_EXIST(10149, 0, 400, "consumer does not exist"),
    INACTIVE_THRESHOLD_EXCEEDED(10153, 0, 400, "consumer inactive threshold exceeds system limit of {}"),
    PEDANTIC(10157, 0, 400, "pedantic mode: {}"),
    PRIORITY_POLICY_WITHOUT_GROUP(
            10159, 0, 400, "Setting PriorityPolicy requires at least one PriorityGroup to be set"),
    UNKNOWN_PRIORITY_GROUP(10160, 0, 400, "Provided priority group does not exist for this consumer"),
    EMPTY_GROUP_NAME(10161, 0, 400, "Group name cannot be an empty string"),
    INVALID_GROUP_NAME(
            10162,
            0,
            400,
            "Valid priority group name must match A-Z, a-z, 0-9, -_/=)+ and may not exceed 16 characters"),
    PUSH_WITH_PRIORITY_GROUP(10178, 0, 400, "priority groups can not be used with push consumers"),
    PRIORITY_GROUP_WITHOUT_POLICY(10196, 0, 400, "consumer can not have priority groups when policy is none"),
    PRIORITY_TIMEOUT_WITHOUT_POLICY(10197, 0, 400, "PinnedTTL cannot be set when PriorityPolicy is none"),
    INVALID_RESET(10204, 0, 400, "invalid reset: {}"),
    NEGATIVE_ACK_WAIT(10183, 0, 400, "consumer ack wait needs to be positive"),
    NEGATIVE_BACKOFF(10184, 0, 400, "consumer backoff needs to be positive");

    private static final int VARIANTS_MAX = 100;
    private static final Map<Integer, JetStreamError> BY_ID =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(JetStreamError::id, Function.identity()));

    private final int code;
    private final int variant;
    private final int status;
    private final String text;

    JetStreamError(int code, int variant, int status, String text) {
        this.code = code;
        this.variant = variant;
        this.status = status;
        this.text = text;
    }

    /** The kind of an error. An error that only a later version knows counts as {@link #UNAVAILABLE}. */
    public static JetStreamError of(ApiError error) {
        return BY_ID.getOrDefault(error.getId(), UNAVAILABLE);
    }

    /** The error for a command that the log has refused before it reached a stream or a consumer. */
    public static ApiError ofRefusal(Refusal refusal) {
        return switch (refusal.getCode()) {
            case OVERLOADED -> TOO_MANY_REQUESTS.toProto();
            case TOO_LARGE -> MESSAGE_TOO_LARGE.toProto();
            case INVALID_COMMAND -> INVALID_COMMAND.with(refusal.getArguments(0));
            case MARKED_BY_OPERATOR ->
                STORE_FAILED.with("refused by the operator, because such a request has stopped the server");
            case DISK_FULL -> RESOURCES_EXHAUSTED.with("the disk is nearly full, nothing can be published");
            case MEMORY_LIMIT ->
                RESOURCES_EXHAUSTED.with(
                        refusal.getArguments(0)
                                + " has used up its share of the memory; delete unused streams or consumers, or raise streaming.max_memory and the heap");
            default -> UNAVAILABLE.toProto();
        };
    }

    /** The field {@code description} of the API. */
    public static String describe(ApiError error) {
        return of(error).text.replace("{}", error.getArgument());
    }

    /** This error, if its text has no argument. */
    public ApiError toProto() {
        return ApiError.newBuilder().setId(id()).build();
    }

    public ApiError with(String argument) {
        return ApiError.newBuilder().setId(id()).setArgument(argument).build();
    }

    /** This error with an unsigned number as its argument. */
    public ApiError with(long argument) {
        return with(Long.toUnsignedString(argument));
    }

    /** The field {@code err_code} of the API. */
    public int code() {
        return code;
    }

    /** The field {@code code} of the API, which resembles an HTTP status. */
    public int status() {
        return status;
    }

    private int id() {
        return code * VARIANTS_MAX + variant;
    }
}
