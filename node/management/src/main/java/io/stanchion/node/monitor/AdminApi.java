package io.stanchion.node.monitor;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.stanchion.node.admin.NamedAdminRequest;
import io.stanchion.node.admin.NamedAdminRequest.BadParameterException;
import io.stanchion.node.admin.NamedAdminRequest.Kind;
import io.stanchion.node.admin.RequestJson;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.node.monitor.AdminApiAuthorizer.DeniedException;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.Refused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The admin API over HTTP: {@code GET /api/channels}, {@code POST /api/purge}. The names are those of the command line. Thread-safe;
 * {@link #answer} blocks for as long as the cluster needs.
 */
final class AdminApi {
    private static final String ROOT = "/api";
    private static final String WHO_AM_I = "whoami";
    private static final String JSON = "application/json";

    private static final Map<String, String> HEADERS = Map.of(
            "cache-control", "no-store",
            "cross-origin-resource-policy", "same-origin",
            "x-content-type-options", "nosniff");

    private final String root;
    private final AdminApiAuthorizer access;
    private final Function<AdminRequest, AdminReply> operator;

    /**
     * @param basePath the prefix of all paths, for answers that name paths; requests arrive without it
     * @param operator serves the admin requests of this node
     */
    AdminApi(
            String basePath,
            Supplier<AdminConfig> admin,
            LoginThrottle loginThrottle,
            Function<AdminRequest, AdminReply> operator) {
        this.access = new AdminApiAuthorizer(admin, loginThrottle);
        this.operator = operator;
        this.root = basePath + ROOT;
    }

    static boolean isAt(String path) {
        return path.equals(ROOT) || path.startsWith(ROOT + "/");
    }

    /** Whether the request only asks for names and statistics, which needs no login. */
    boolean isQuery(ApiRequest request) {
        return NamedAdminRequest.of(word(request)).map(NamedAdminRequest::kind).orElse(Kind.QUERY) == Kind.QUERY
                && !word(request).equals(WHO_AM_I);
    }

    /**
     * Whether the login takes much CPU time. A request that is refused before authentication has no login. Otherwise the timing of that
     * refusal would reveal whether the password is right, and the guess would be neither counted nor logged.
     */
    boolean hasSlowLogin(ApiRequest request) {
        return !isQuery(request) && reachesLogin(request) && access.isSlow(request);
    }

    private static boolean reachesLogin(ApiRequest request) {
        return !AdminApiAuthorizer.isForeign(request)
                && NamedAdminRequest.of(word(request))
                        .map(named -> hasMethodOf(named, request))
                        .orElse(true);
    }

    private static boolean hasMethodOf(NamedAdminRequest named, ApiRequest request) {
        return named.kind() == Kind.CHANGE ? request.isPost() : request.isGet();
    }

    /** Whether the credentials are those of a user. Takes as long as the login. */
    boolean isLoggedIn(ApiRequest request) {
        return access.isLoggedIn(request);
    }

    /** Called when the client disconnects while its slow login is queued. */
    void onLoginAbandoned(ApiRequest request) {
        access.countFailedLogin(request);
    }

    private static String word(ApiRequest request) {
        String path = request.target().path();
        return path.length() <= ROOT.length() + 1 ? "" : path.substring(ROOT.length() + 1);
    }

    MonitorResponse answer(ApiRequest request) {
        try {
            access.checkOrigin(request);
            String word = word(request);
            return switch (word) {
                case "" -> page(RecordJsonWriter.compact(index()));
                case WHO_AM_I -> whoAmI(request);
                default -> {
                    NamedAdminRequest named = NamedAdminRequest.of(word)
                            .orElseThrow(() -> new DeniedException(
                                    MonitorResponse.NOT_FOUND,
                                    "there is no request \"" + word + "\"; " + root + " lists them"));
                    yield answer(named, request);
                }
            };
        } catch (DeniedException e) {
            return refusal(e.status(), String.valueOf(e.getMessage()), "");
        } catch (BadParameterException e) {
            return refusal(MonitorResponse.BAD_REQUEST, String.valueOf(e.getMessage()), kind(Refused.INVALID));
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
    }

    private MonitorResponse answer(NamedAdminRequest named, ApiRequest request) throws IOException, DeniedException {
        boolean isChange = named.kind() == Kind.CHANGE;
        if (!hasMethodOf(named, request)) {
            String method = isChange ? "POST" : "GET";
            Map<String, String> headers = new HashMap<>(HEADERS);
            headers.put("allow", isChange ? method : "GET, HEAD");
            return refusal(MonitorResponse.METHOD_NOT_ALLOWED, named.word() + " needs the method " + method, "")
                    .with(headers);
        }
        String caller = named.kind() == Kind.QUERY ? "" : access.adminOf(request);
        AdminRequest.Builder asked =
                named.with(isChange ? body(request) : request.target().query().all());
        AdminReply reply = operator.apply(asked.setCaller(caller)
                .setAddress(request.client().getHostAddress())
                .build());
        return reply.getRefusal().isEmpty()
                ? page(named.answer(reply))
                : refusal(status(reply.getRefused()), reply.getRefusal(), kind(reply.getRefused()));
    }

    /** A browser sends this content type cross-origin only after a CORS preflight request, which this server rejects. */
    private static Map<String, List<String>> body(ApiRequest request) throws IOException, DeniedException {
        String type = request.header(HttpHeaderNames.CONTENT_TYPE).toLowerCase(Locale.ROOT);
        if (!type.equals(JSON) && !type.startsWith(JSON + ";")) {
            throw new DeniedException(
                    MonitorResponse.UNSUPPORTED_TYPE,
                    "send the parameters as JSON, with the header Content-Type: " + JSON);
        }
        return RequestJson.parameters(request.body());
    }

    private static int status(Refused kind) {
        return switch (kind) {
            case INVALID -> MonitorResponse.BAD_REQUEST;
            case UNKNOWN -> MonitorResponse.NOT_FOUND;
            case UNAVAILABLE -> MonitorResponse.UNAVAILABLE;
            default -> MonitorResponse.CONFLICT;
        };
    }

    private static String kind(Refused refused) {
        return refused.name().toLowerCase(Locale.ROOT);
    }

    private static MonitorResponse page(String json) {
        return MonitorResponse.json(MonitorResponse.OK, json).with(HEADERS);
    }

    private static MonitorResponse refusal(int status, String reason, String kind) {
        String body = RecordJsonWriter.compact(new Refusal(reason, kind));
        Map<String, String> headers = new HashMap<>(HEADERS);
        if (status == MonitorResponse.UNAUTHORIZED) {
            headers.put("www-authenticate", "Basic realm=\"Stanchion\", charset=\"UTF-8\"");
        }
        return MonitorResponse.json(status, body).with(headers);
    }

    /** Reports whether the user of the web UI may read messages and make changes, before the user tries. */
    private MonitorResponse whoAmI(ApiRequest request) throws DeniedException {
        String operator = "";
        String reason = "";
        try {
            operator = access.adminOf(request);
        } catch (DeniedException e) {
            if (!request.header(HttpHeaderNames.AUTHORIZATION).isEmpty()) {
                throw e;
            }
            reason = String.valueOf(e.getMessage());
        }
        return page(RecordJsonWriter.compact(new WhoAmI(!operator.isEmpty(), operator, access.hasAdmins(), reason)));
    }

    private Index index() {
        return new Index(Arrays.stream(NamedAdminRequest.values())
                .map(named -> Endpoint.of(root, named))
                .toList());
    }

    private record Refusal(
            String error, @JsonInclude(NON_EMPTY) String kind) {}

    private record WhoAmI(
            boolean operator,
            String name,
            boolean login,
            @JsonInclude(NON_EMPTY) String reason) {}

    private record Index(List<Endpoint> requests) {}

    private record Endpoint(String method, String path, List<String> parameters, boolean operatorsOnly) {
        static Endpoint of(String root, NamedAdminRequest named) {
            return new Endpoint(
                    named.kind() == Kind.CHANGE ? "POST" : "GET",
                    root + "/" + named.word(),
                    List.copyOf(named.parameters()),
                    named.kind() != Kind.QUERY);
        }
    }
}
