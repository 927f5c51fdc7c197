package io.stanchion.node.system;

import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.status.AccountStatus;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the requests about one account or all accounts: {@code $SYS.REQ.ACCOUNT.<name>.<kind>}. */
final class AccountRequestHandler implements SystemService {
    private static final String ALL = "PING";

    private final MonitoringPageService pages;
    private final ConnectionCountEvents events;
    private final ConnectionDirectory connections;

    AccountRequestHandler(MonitoringPageService pages, ConnectionCountEvents events, ConnectionDirectory connections) {
        this.pages = pages;
        this.events = events;
        this.connections = connections;
    }

    @Override
    public @Nullable String answer(SystemRequest request) throws FailedRequestException {
        String account = request.name();
        return switch (request.kind()) {
            case "CONNZ", "SUBSZ", "LEAFZ", "JSZ" -> pages.answer(request, account);
            case "INFO" -> pages.accountInfo(account);
            case "STATZ" -> statistics(account.equals(ALL) ? "" : account, request.options());
            case "CONNS" ->
                connected(account::equals).findFirst().map(events::write).orElse(null);
            default -> throw FailedRequestException.unknown(request);
        };
    }

    /**
     * Null if there are no clients here. Tools add up the answers of the nodes, and do not need empty answers.
     *
     * @param account empty for all
     */
    @Nullable
    String statistics(String account, RequestOptions options) throws FailedRequestException {
        boolean isOfUse = options.flag("include_unused")
                || connected(name -> account.isEmpty() || name.equals(account))
                        .findAny()
                        .isPresent();
        return isOfUse ? pages.answer("/accstatz", account, options) : null;
    }

    private Stream<AccountStatus> connected(Predicate<String> name) {
        return connections.accounts().stream()
                .filter(account -> account.connections() > 0 && name.test(account.name()));
    }
}
