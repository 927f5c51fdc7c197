package io.stanchion.node.system;

import io.stanchion.node.monitor.GoStyleJsonPrinter;
import io.stanchion.node.monitor.JetStreamPages;
import io.stanchion.node.monitor.MonitorEndpoints;
import io.stanchion.node.monitor.MonitorResponse;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Answers with a page of the monitoring port: {@code CONNZ} with {@code /connz}. */
final class MonitoringPageService implements SystemService {
    static final Set<String> KINDS =
            Set.of("VARZ", "CONNZ", "SUBSZ", "ROUTEZ", "GATEWAYZ", "LEAFZ", "ACCOUNTZ", "JSZ", "HEALTHZ");

    /** Options whose names differ from those of the parameters of a page. */
    private static final Map<String, String> PARAMETERS = Map.of(
            "subscriptions",
            "subs",
            "account",
            "acc",
            "include_unused",
            "unused",
            "name",
            "gw_name",
            "accounts",
            "accs",
            "account_name",
            "acc_name");

    /** The same for the pages about JetStream. */
    private static final Map<String, Map<String, String>> PARAMETERS_BY_PATH = Map.of(
            "/healthz", Map.of(),
            "/jsz",
                    Map.of(
                            "account",
                            "acc",
                            "consumer",
                            "consumers",
                            "leader_only",
                            "leader-only",
                            "stream_leader_only",
                            "stream-leader-only"));

    private static final Map<String, String> STATES = Map.of("0", "open", "1", "closed", "2", "any");

    private final ServerEnvelopeWriter envelope;
    private final MonitorEndpoints pages;

    MonitoringPageService(ServerEnvelopeWriter envelope, MonitorEndpoints pages) {
        this.envelope = envelope;
        this.pages = pages;
    }

    /** Returns null if only the leader is to answer, and this node does not lead. */
    @Override
    public @Nullable String answer(SystemRequest request) throws FailedRequestException {
        String path = path(request);
        MonitorResponse page = pages.find(path, parameters(path, request.options()));
        return page.body().equals(JetStreamPages.NOT_LEADER) ? null : answer(path, page);
    }

    /** Shows only what belongs to one account, whatever the options say. */
    String answer(SystemRequest request, String account) throws FailedRequestException {
        return answer(path(request), account, request.options());
    }

    String answer(String path, String account, RequestOptions options) throws FailedRequestException {
        Map<String, String> parameters = parameters(path, options);
        parameters.put("acc", account);
        return answer(path, path.equals("/jsz") ? pages.jetStreamAccount(parameters) : pages.find(path, parameters));
    }

    private String answer(String path, MonitorResponse page) throws FailedRequestException {
        checkJson(page);
        return envelope.data(json -> {
            if (path.equals("/healthz")) {
                json.writeNumberField(
                        "status_code", page.status()); // over HTTP the status is in the first line of the response
            }
            GoStyleJsonPrinter.copyFields(page.body(), json);
        });
    }

    private static void checkJson(MonitorResponse page) throws FailedRequestException {
        if (!page.isJson()) {
            throw new FailedRequestException(FailedRequestException.FAILED, page.body());
        }
    }

    /** The statistics of an account, without the enclosing page. */
    String accountInfo(String account) throws FailedRequestException {
        MonitorResponse page = pages.find("/accountz", Map.of("acc", account));
        checkJson(page);
        return envelope.with(json -> GoStyleJsonPrinter.copyField(page.body(), "account_detail", "data", json));
    }

    private static String path(SystemRequest request) {
        return "/" + request.kind().toLowerCase(Locale.ROOT);
    }

    private static Map<String, String> parameters(String path, RequestOptions options) {
        Map<String, String> renamed = PARAMETERS_BY_PATH.getOrDefault(path, PARAMETERS);
        Map<String, String> parameters = new TreeMap<>();
        for (String name : options.values().keySet()) {
            parameters.put(renamed.getOrDefault(name, name), options.text(name));
        }
        parameters.computeIfPresent("state", (name, state) -> STATES.getOrDefault(state, state));
        if (options.flag("subscriptions_detail")) {
            parameters.put("subs", "detail");
        }
        return parameters;
    }
}
