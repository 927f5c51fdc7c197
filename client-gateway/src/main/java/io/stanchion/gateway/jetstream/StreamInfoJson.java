package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.SourceInfo;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The configuration and the state of a stream. */
public record StreamInfoJson(
        StreamConfigJson config,
        String created,
        State state,
        String domain,
        @Nullable RaftGroupInfoJson cluster,
        @Nullable Source mirror,
        List<Source> sources,
        String ts) {

    record State(
            @JsonInclude long messages,
            @JsonInclude long bytes,
            @JsonInclude long firstSeq,
            String firstTs,
            @JsonInclude long lastSeq,
            String lastTs,
            long numSubjects,
            Map<String, Long> subjects,
            long numDeleted,
            List<Long> deleted,
            @JsonInclude int consumerCount) {
        static State of(StreamState state) {
            Map<String, Long> subjects = new LinkedHashMap<>();
            state.getSubjectsList().forEach(count -> subjects.put(count.getSubject(), count.getMessages()));
            return new State(
                    state.getMessages(),
                    state.getBytes(),
                    state.getFirstSeq(),
                    JsonTimes.format(state.getFirstTimeNanos()),
                    state.getLastSeq(),
                    JsonTimes.format(state.getLastTimeNanos()),
                    state.getNumSubjects(),
                    subjects,
                    state.getNumDeleted(),
                    state.getDeletedList(),
                    state.getConsumerCount());
        }
    }

    /** @param active nanoseconds since the origin was last read; -1 for never */
    record Source(
            String name,
            StreamConfigJson.@Nullable ExternalJson external,
            @JsonInclude long lag,
            long seq,
            @JsonInclude long active,
            @Nullable ErrorJson error,
            String filterSubject,
            List<StreamConfigJson.TransformJson> subjectTransforms) {
        static Source of(SourceInfo info) {
            StreamConfigJson.SourceJson source = StreamConfigJson.SourceJson.of(info.getSource());
            long nowNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
            return new Source(
                    source.name(),
                    source.external(),
                    info.getLag(),
                    info.getSeq(),
                    info.getActiveTimeNanos() == 0 ? -1 : Math.max(0, nowNanos - info.getActiveTimeNanos()),
                    info.hasError() ? ErrorJson.of(info.getError()) : null,
                    source.filterSubject(),
                    source.subjectTransforms());
        }
    }

    public static StreamInfoJson of(StreamInfo info, @Nullable ClusterInfo cluster, String domain) {
        return new StreamInfoJson(
                StreamConfigJson.of(VersionMetadata.addTo(info.getConfig())),
                JsonTimes.format(info.getCreatedNanos()),
                State.of(info.getState()),
                domain,
                cluster == null ? null : RaftGroupInfoJson.of(cluster),
                info.hasMirror() ? Source.of(info.getMirror()) : null,
                info.getSourcesList().stream().map(Source::of).toList(),
                JsonTimes.now());
    }
}
