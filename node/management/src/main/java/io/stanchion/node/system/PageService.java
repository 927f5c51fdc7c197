package io.stanchion.node.system;

import io.stanchion.node.monitor.Pages;
import io.stanchion.node.monitor.page.JsonPage;
import io.stanchion.node.monitor.page.Page;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Answers with a page of the monitoring port: {@code CONNZ} with {@code /connz}. */
final class PageService implements SystemService {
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

    private static final Map<String, String> STATES = Map.of("0", "open", "1", "closed", "2", "any");

    private final Envelope envelope;
    private final Pages pages;

    PageService(Envelope envelope, Pages pages) {
        this.envelope = envelope;
        this.pages = pages;
    }

    @Override
    public String answer(SystemRequest request) throws FailedRequestException {
        return answer(path(request), parameters(request.options()));
    }

    /** Shows only what belongs to one account, whatever the options say. */
    String answer(SystemRequest request, String account) throws FailedRequestException {
        return answer(path(request), account, request.options());
    }

    String answer(String path, String account, RequestOptions options) throws FailedRequestException {
        Map<String, String> parameters = parameters(options);
        parameters.put("acc", account);
        return answer(path, parameters);
    }

    private String answer(String path, Map<String, String> parameters) throws FailedRequestException {
        Page page = find(path, parameters);
        return envelope.data(json -> {
            if (path.equals("/healthz")) {
                json.writeNumberField(
                        "status_code", page.status()); // over HTTP the status is in the first line of the response
            }
            JsonPage.copyFields(page.body(), json);
        });
    }

    private Page find(String path, Map<String, String> parameters) throws FailedRequestException {
        Page page = pages.find(path, parameters);
        if (!page.isJson()) {
            throw new FailedRequestException(FailedRequestException.FAILED, page.body());
        }
        return page;
    }

    /** The statistics of an account, without the enclosing page. */
    String accountInfo(String account) throws FailedRequestException {
        Page page = find("/accountz", Map.of("acc", account));
        return envelope.with(json -> JsonPage.copyField(page.body(), "account_detail", "data", json));
    }

    private static String path(SystemRequest request) {
        return "/" + request.kind().toLowerCase(Locale.ROOT);
    }

    private static Map<String, String> parameters(RequestOptions options) {
        Map<String, String> parameters = new TreeMap<>();
        for (String name : options.values().keySet()) {
            parameters.put(PARAMETERS.getOrDefault(name, name), options.text(name));
        }
        parameters.computeIfPresent("state", (name, state) -> STATES.getOrDefault(state, state));
        if (options.flag("subscriptions_detail")) {
            parameters.put("subs", "detail");
        }
        return parameters;
    }
}
