package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** What a stream needs from its consumers. Owned by the apply thread. */
public interface StreamConsumers {
    /** A stream that has never had a consumer. */
    static StreamConsumers noneOf(Stream stream) {
        return new StreamConsumers() {
            @Override
            public LongPredicate neededOf(ByteString subject) {
                return sequence -> stream.config().getRetention() != StreamConfig.Retention.INTEREST;
            }

            @Override
            public LongPredicate possiblyNeededOf(ByteString subject) {
                return neededOf(subject);
            }

            @Override
            public int count() {
                return 0;
            }

            @Override
            public int listedCount() {
                return 0;
            }

            @Override
            public List<String> listedNames() {
                return List.of();
            }

            @Override
            public Candidates candidatesFor(ByteString subject) {
                return new Candidates(0, 0);
            }

            @Override
            public @Nullable ApiError checkUpdate(StreamConfig wanted) {
                return null;
            }

            @Override
            public void onUpdatedToInterest() {}

            @Override
            public void onChanged(StreamChange change, EffectCollector out) {}

            @Override
            public void onDeleted(EffectCollector out) {}
        };
    }

    /** Which messages of a subject the retention policy keeps. Never asked if the policy is {@code LIMITS}. */
    LongPredicate neededOf(ByteString subject);

    /** Keeps all that {@link #neededOf} keeps, and possibly more, because it compares no filter with the subject. */
    LongPredicate possiblyNeededOf(ByteString subject);

    int count();

    /** Without the direct consumers, which no list shows. */
    int listedCount();

    List<String> listedNames();

    /** The work of {@link #neededOf}: it matches a subject with the filters, and asks the consumers about each message. */
    record Candidates(int consumers, int filters) {}

    /** A consumer without a filter counts as one filter. Many similar filters of one consumer may count as fewer. */
    Candidates candidatesFor(ByteString subject);

    /** Returns why the consumers do not allow this configuration, or null if they do. */
    @Nullable
    ApiError checkUpdate(StreamConfig wanted);

    void onUpdatedToInterest();

    /** Must not change the messages of the stream. */
    void onChanged(StreamChange change, EffectCollector out);

    /** The stream is about to be deleted. */
    void onDeleted(EffectCollector out);
}
