package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import java.util.List;
import java.util.function.Function;

/** The API requests for a page of streams or consumers, or of their names. Runs on the thread {@code jetstream-api}. */
final class ListApi {
    record Streams(@JsonInclude List<?> streams) {}

    record Consumers(@JsonInclude List<?> consumers) {}

    private ListApi() {}

    static void streams(ApiCall call) throws ApiException {
        ListQuery.Builder page = pageOf(call, call.endpoint() == ApiEndpoint.STREAM_NAMES)
                .setSubject(JetStreamFieldRules.filterOf(call.options(), "subject"));
        call.query(Query.newBuilder().setStreams(page), reply -> {
            List<?> infos = reply.getStreamsList().stream()
                    .map(info -> StreamInfoJson.of(
                            info, reply.getCluster(), call.context().domain()))
                    .toList();
            respond(call, page, reply, infos, Streams::new);
        });
    }

    static void consumers(ApiCall call) throws ApiException {
        ListQuery.Builder page = pageOf(call, call.endpoint() == ApiEndpoint.CONSUMER_NAMES);
        call.query(Query.newBuilder().setConsumers(page), reply -> {
            List<?> infos = reply.getConsumersList().stream()
                    .map(info -> ConsumerInfoJson.of(info, reply.getCluster()))
                    .toList();
            respond(call, page, reply, infos, Consumers::new);
        });
    }

    private static ListQuery.Builder pageOf(ApiCall call, boolean isNamesOnly) throws ApiException {
        return ListQuery.newBuilder()
                .setOffset(Paging.offsetOf(call.options()))
                .setLimit(isNamesOnly ? Paging.NAMES_MAX : Paging.INFOS_MAX)
                .setNamesOnly(isNamesOnly);
    }

    private static void respond(
            ApiCall call, ListQuery.Builder page, QueryReply reply, List<?> infos, Function<List<?>, Record> field) {
        List<?> entries = page.getNamesOnly() ? reply.getNamesList() : infos;
        call.respond(
                Paging.of(reply.getTotal(), page.getOffset(), page.getLimit(), entries.size()), field.apply(entries));
    }
}
