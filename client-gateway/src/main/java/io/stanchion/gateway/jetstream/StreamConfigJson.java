package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ConsumerLimits;
import io.stanchion.proto.jetstream.Placement;
import io.stanchion.proto.jetstream.Republish;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.jetstream.SubjectTransform;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The configuration of a stream, with the fields of nats-server 2.10. */
record StreamConfigJson(
        @JsonInclude String name,
        String description,
        List<String> subjects,
        String retention,
        long maxConsumers,
        long maxMsgs,
        long maxBytes,
        @JsonInclude long maxAge,
        long maxMsgsPerSubject,
        int maxMsgSize,
        String discard,
        String storage,
        int numReplicas,
        boolean noAck,
        long duplicateWindow,
        @Nullable PlacementJson placement,
        @Nullable SourceJson mirror,
        List<SourceJson> sources,
        String compression,
        long firstSeq,
        @Nullable TransformJson subjectTransform,
        @Nullable RepublishJson republish,
        @JsonInclude boolean allowDirect,
        @JsonInclude boolean mirrorDirect,
        boolean discardNewPerSubject,
        boolean allowMsgCounter,
        boolean allowAtomic,
        boolean allowBatched,
        String persistMode,
        @JsonInclude boolean sealed,
        @JsonInclude boolean denyDelete,
        @JsonInclude boolean denyPurge,
        @JsonInclude boolean allowRollupHdrs,
        @JsonInclude boolean allowMsgTtl,
        long subjectDeleteMarkerTtl,
        boolean allowMsgSchedules,
        @Nullable ConsumerLimitsJson consumerLimits,
        Map<String, String> metadata) {

    record PlacementJson(String cluster, List<String> tags, String preferred) {
        Placement toProto() throws ApiException {
            refuseIf(
                    !preferred.isEmpty(), JetStreamError.INVALID_CONFIG, "preferred server not permitted in placement");
            return Placement.newBuilder().setCluster(cluster).addAllTags(tags).build();
        }
    }

    record TransformJson(
            @JsonInclude String src, @JsonInclude String dest) {
        static TransformJson of(SubjectTransform transform) {
            return new TransformJson(transform.getSrc(), transform.getDest());
        }

        SubjectTransform toProto() {
            return SubjectTransform.newBuilder().setSrc(src).setDest(dest).build();
        }
    }

    record RepublishJson(String src, @JsonInclude String dest, boolean headersOnly) {
        static RepublishJson of(Republish republish) {
            return new RepublishJson(republish.getSrc(), republish.getDest(), republish.getHeadersOnly());
        }

        Republish toProto() {
            return Republish.newBuilder()
                    .setSrc(src.isEmpty() ? ">" : src)
                    .setDest(dest)
                    .setHeadersOnly(headersOnly)
                    .build();
        }
    }

    record ConsumerLimitsJson(long inactiveThreshold, long maxAckPending) {}

    record ExternalJson(
            @JsonInclude String api, @JsonInclude String deliver) {}

    record SourceConsumerJson(String name, String deliverSubject) {}

    record SourceJson(
            @JsonInclude String name,
            long optStartSeq,
            String optStartTime,
            String filterSubject,
            List<TransformJson> subjectTransforms,
            @Nullable ExternalJson external,
            @Nullable SourceConsumerJson consumer) {
        static SourceJson of(StreamSource source) {
            return new SourceJson(
                    source.getName(),
                    source.getOptStartSeq(),
                    source.hasOptStartTimeNanos() ? JsonTimes.format(source.getOptStartTimeNanos()) : "",
                    source.getFilterSubject(),
                    source.getSubjectTransformsList().stream()
                            .map(TransformJson::of)
                            .toList(),
                    source.hasExternal()
                            ? new ExternalJson(
                                    source.getExternal().getApi(),
                                    source.getExternal().getDeliver())
                            : null,
                    source.hasConsumer()
                            ? new SourceConsumerJson(
                                    source.getConsumer().getName(),
                                    source.getConsumer().getDeliverSubject())
                            : null);
        }

        StreamSource toProto() throws ApiException {
            StreamSource.Builder source = StreamSource.newBuilder()
                    .setName(name)
                    .setOptStartSeq(ConfigFieldConverter.unsigned("opt_start_seq", optStartSeq))
                    .setFilterSubject(filterSubject);
            if (!optStartTime.isEmpty()) {
                source.setOptStartTimeNanos(JsonTimes.parse("opt_start_time", optStartTime));
            }
            if (external != null && !external.equals(new ExternalJson("", ""))) {
                source.getExternalBuilder().setApi(external.api).setDeliver(external.deliver);
            }
            if (consumer != null) {
                source.getConsumerBuilder().setName(consumer.name).setDeliverSubject(consumer.deliverSubject);
            }
            subjectTransforms.forEach(transform -> source.addSubjectTransforms(transform.toProto()));
            return source.build();
        }
    }

    /** Reads a request. The result is not validated, and has no defaults. */
    static StreamConfig.Builder read(byte[] json) throws ApiException {
        StreamConfigJson config = ApiJson.read(json, StreamConfigJson.class);
        return config.withObjects(config.scalars());
    }

    private StreamConfig.Builder scalars() throws ApiException {
        refuseIf(numReplicas < 0, JetStreamError.NEGATIVE_REPLICAS);
        return StreamConfig.newBuilder()
                .setName(name)
                .setDescription(description)
                .setRetention(
                        ConfigFieldConverter.constant("retention", retention, StreamConfig.Retention.values(), ""))
                .setMaxConsumers(maxConsumers)
                .setMaxMsgs(maxMsgs)
                .setMaxBytes(maxBytes)
                .setMaxAgeNanos(maxAge)
                .setMaxMsgsPerSubject(maxMsgsPerSubject)
                .setMaxMsgSize(maxMsgSize)
                .setDiscard(ConfigFieldConverter.constant("discard", discard, StreamConfig.Discard.values(), ""))
                .setStorage(ConfigFieldConverter.constant("storage", storage, StreamConfig.Storage.values(), ""))
                .setNumReplicas(numReplicas)
                .setNoAck(noAck)
                .setDuplicateWindowNanos(duplicateWindow)
                .setCompression(ConfigFieldConverter.constant(
                        "compression", compression, StreamConfig.Compression.values(), ""))
                .setFirstSeq(ConfigFieldConverter.unsigned("first_seq", firstSeq))
                .setAllowDirect(allowDirect)
                .setMirrorDirect(mirrorDirect)
                .setDiscardNewPerSubject(discardNewPerSubject)
                .setAllowMsgCounter(allowMsgCounter)
                .setAllowAtomic(allowAtomic)
                .setAllowBatched(allowBatched)
                .setPersistMode(ConfigFieldConverter.constant(
                        "persist_mode", persistMode, StreamConfig.PersistMode.values(), ""))
                .setAllowMsgTtl(allowMsgTtl)
                .setSubjectDeleteMarkerTtlNanos(subjectDeleteMarkerTtl)
                .setAllowMsgSchedules(allowMsgSchedules)
                .setSealed(sealed)
                .setDenyDelete(denyDelete)
                .setDenyPurge(denyPurge)
                .setAllowRollup(allowRollupHdrs);
    }

    private StreamConfig.Builder withObjects(StreamConfig.Builder config) throws ApiException {
        config.addAllSubjects(subjects).addAllMetadata(ConfigFieldConverter.entries(metadata));
        if (placement != null && !placement.toProto().equals(Placement.getDefaultInstance())) {
            config.setPlacement(placement.toProto());
        }
        if (mirror != null) {
            config.setMirror(mirror.toProto());
        }
        for (SourceJson source : sources) {
            config.addSources(source.toProto());
        }
        if (subjectTransform != null) {
            config.setSubjectTransform(subjectTransform.toProto());
        }
        if (republish != null) {
            config.setRepublish(republish.toProto());
        }
        // Always present, because an empty object and none are the same configuration.
        ConsumerLimits.Builder limits = ConsumerLimits.newBuilder();
        if (consumerLimits != null) {
            limits.setInactiveThresholdNanos(consumerLimits.inactiveThreshold)
                    .setMaxAckPending(consumerLimits.maxAckPending);
        }
        return config.setConsumerLimits(limits);
    }

    static StreamConfigJson of(StreamConfig config) {
        Placement placement = config.getPlacement();
        ConsumerLimits limits = config.getConsumerLimits();
        return new StreamConfigJson(
                config.getName(),
                config.getDescription(),
                config.getSubjectsList(),
                ConfigFieldConverter.word(config.getRetention(), ""),
                config.getMaxConsumers(),
                config.getMaxMsgs(),
                config.getMaxBytes(),
                config.getMaxAgeNanos(),
                config.getMaxMsgsPerSubject(),
                config.getMaxMsgSize(),
                ConfigFieldConverter.word(config.getDiscard(), ""),
                ConfigFieldConverter.word(config.getStorage(), ""),
                config.getNumReplicas(),
                config.getNoAck(),
                config.getDuplicateWindowNanos(),
                config.hasPlacement() ? new PlacementJson(placement.getCluster(), placement.getTagsList(), "") : null,
                config.hasMirror() ? SourceJson.of(config.getMirror()) : null,
                config.getSourcesList().stream().map(SourceJson::of).toList(),
                ConfigFieldConverter.word(config.getCompression(), ""),
                config.getFirstSeq(),
                config.hasSubjectTransform() ? TransformJson.of(config.getSubjectTransform()) : null,
                config.hasRepublish() ? RepublishJson.of(config.getRepublish()) : null,
                config.getAllowDirect(),
                config.getMirrorDirect(),
                config.getDiscardNewPerSubject(),
                config.getAllowMsgCounter(),
                config.getAllowAtomic(),
                config.getAllowBatched(),
                config.getPersistMode() == StreamConfig.PersistMode.ASYNC ? "async" : "",
                config.getSealed(),
                config.getDenyDelete(),
                config.getDenyPurge(),
                config.getAllowRollup(),
                config.getAllowMsgTtl(),
                config.getSubjectDeleteMarkerTtlNanos(),
                config.getAllowMsgSchedules(),
                new ConsumerLimitsJson(limits.getInactiveThresholdNanos(), limits.getMaxAckPending()),
                ConfigFieldConverter.metadata(config.getMetadataList()));
    }
}
