package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.SubjectMapping;
import org.jspecify.annotations.Nullable;

/**
 * A stream or service that one account imports from another, as in nats-server.
 *
 * @param exporter name of the exporting account
 * @param mapping from the exporter's subject to the importer's subject
 * @param responses ignored for a stream
 * @param allowsTrace whether a trace follows the message. The account that receives the message decides that
 */
public record Import(Kind kind, String exporter, SubjectMapping mapping, Responses responses, boolean allowsTrace) {
    public Import(Kind kind, String exporter, SubjectMapping mapping, Responses responses) {
        this(kind, exporter, mapping, responses, false);
    }

    /** What is imported. */
    public enum Kind {
        /** Messages that are published in the exporting account. */
        STREAM,
        /** Replies to requests that are published in the importing account. */
        SERVICE;

        /** @throws IllegalArgumentException if the importer's subject does not fit the exporter's subject */
        public SubjectMapping mapping(String exported, String local) {
            return this == SERVICE ? SubjectMapping.ofService(exported, local) : SubjectMapping.of(exported, local);
        }
    }

    /**
     * @param isSingle whether only the first reply to a request is forwarded
     * @param millisMax maximum time from a request, or its latest reply, to the next reply
     * @param sharesClientInfo whether the service receives the client's details in addition to its account
     * @param latency null if no request is measured
     */
    public record Responses(
            boolean isSingle,
            long millisMax,
            boolean sharesClientInfo,
            @Nullable LatencySampling latency) {
        public static final Responses DEFAULT = new Responses(true, 120_000, false);

        public Responses(boolean isSingle, long millisMax, boolean sharesClientInfo) {
            this(isSingle, millisMax, sharesClientInfo, null);
        }
    }
}
