package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.wire.ApiLevel;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.jetstream.AccountQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.StepDownQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The API requests about the account and the cluster. Runs on the thread {@code jetstream-api}. */
final class ClusterApi {
    record StepDownRequest(@Nullable Preference placement) {}

    record Preference(String preferred, String cluster, List<String> tags) {}

    private ClusterApi() {}

    static void accountInfo(ApiCall call) {
        ApiContext context = call.context();
        call.query(Query.newBuilder().setAccountInfo(AccountQuery.getDefaultInstance()), reply -> {
            ApiCounters counters = context.counters();
            long others = counters.requests() - 1; // nats-server counts a request when it has answered it
            AccountInfoJson.Api api = new AccountInfoJson.Api(ApiLevel.NUMBER, others, counters.errors());
            call.respond(AccountInfoJson.of(reply.getAccount(), limitsOf(context.service()), context.domain(), api));
        });
    }

    private static JetStreamAccountLimits limitsOf(JetStreamContext service) {
        return service.settings().get().getAccountsList().stream()
                .filter(limits -> limits.getAccount().equals(service.account()))
                .findFirst()
                .orElse(AccountLimits.UNLIMITED);
    }

    static void stepDown(ApiCall call) throws ApiException {
        Preference placement = JsonFieldTypeValidator.isJson(call.body())
                ? ApiJson.read(call.body(), StepDownRequest.class).placement()
                : null;
        ApiException.refuseIf(
                placement != null
                        && !(placement.cluster().isEmpty() && placement.tags().isEmpty()),
                JetStreamError.NOT_SUPPORTED,
                "a step-down to a cluster or a tag");
        StepDownQuery.Builder query = StepDownQuery.newBuilder()
                .setConsumer(call.consumer())
                .setPreferred(placement == null ? "" : placement.preferred());
        call.query(Query.newBuilder().setStepDown(query), reply -> call.respond(SuccessJson.TRUE));
    }
}
