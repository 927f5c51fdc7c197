package io.stanchion.systemtests.matrix;

import io.stanchion.systemtests.fixture.ComparedServer;
import io.stanchion.systemtests.matrix.Hop.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes the block {@code accounts} of one site. A reload turns lines on and off by moving them out of a comment and into it. */
final class AccountSettings {
    static final String PROBE_ACCOUNT = "PROBE";
    static final String IMPORTED_API = "origin.API";
    static final String SHARING_ON = "#sharing\n";
    static final String SHARING_OFF = "#sharing ";
    static final String UNRELATED_ON = "#unrelated\n";
    static final String UNRELATED_OFF = "#unrelated ";

    private final Map<String, Account> accounts = new TreeMap<>();

    private static final class Account {
        final List<String> imports = new ArrayList<>(List.of(UNRELATED_OFF + entry("stream", "SYS", "unrelated", "")));
        final List<String> exports = new ArrayList<>();
        final List<String> mappings = new ArrayList<>(List.of(UNRELATED_OFF + "old: new"));

        String text() {
            return "imports: [\n%s\n]\nexports: [\n%s\n]\nmappings {\n%s\n}"
                    .formatted(String.join("\n", imports), String.join("\n", exports), String.join("\n", mappings));
        }
    }

    /** Adds what the site needs for the case. The argument {@code api} leads from this site to the producer's JetStream. */
    void add(Case added, Site site, String api) {
        if (site == Site.NEIGHBOUR && !added.hop().isLink()) {
            return;
        }
        account(added.linkedAccount());
        boolean hasEvents = added.producer() == Producer.SYSTEM_EVENT
                && (site == added.hop().from || added.hop().carriesAllAccounts());
        // Stream imports are not transitive, so the receiver's account imports from the system account itself.
        boolean importsEvents = hasEvents
                && added.sharing().isStreamImport()
                && !added.receiver().isRemote();
        if (hasEvents) {
            account(added.watchedAccount());
            account(added.originAccount()).imports.add(entry("stream", "SYS", added.produced(), ""));
        }
        if (site == Site.MAIN || added.hop().carriesAllAccounts()) {
            addSharing(added, importsEvents ? "SYS" : added.originAccount());
            if (added.receiver().isRemote() && added.sharing().crossesAccounts()) {
                addService(added, api + ".>", ", to: '" + IMPORTED_API + ".>'");
                addService(added, "$JS.ACK.>", "");
                addService(added, "$JS.FC.>", "");
            }
        }
    }

    private void addSharing(Case added, String exporter) {
        Account origin = account(added.originAccount());
        Account destination = account(added.destinationAccount());
        String subject = added.entering();
        String on = added.canSuspendSharing() ? SHARING_ON : "";
        switch (added.sharing()) {
            case SAME_ACCOUNT -> {}
            case STREAM_IMPORT, PREFIXED_IMPORT -> {
                String prefix = added.sharing() == Sharing.PREFIXED_IMPORT ? ", prefix: " + Sharing.PREFIX : "";
                origin.exports.add("{ stream: '" + subject + "' }");
                destination.imports.add(on + entry("stream", exporter, subject, prefix));
            }
            case SERVICE_IMPORT -> {
                destination.exports.add("{ service: '" + subject + "' }");
                origin.imports.add(on + entry("service", added.destinationAccount(), subject, ""));
            }
            case MAPPING ->
                origin.mappings.add(on
                        + "'%s': '%s.%s'".formatted(subject, Sharing.PREFIX, subject.replace("*", "{{wildcard(1)}}")));
        }
    }

    private void addService(Case added, String subject, String options) {
        account(added.originAccount())
                .exports
                .add("{ service: '" + subject + "', response_type: stream, response_threshold: '1h' }");
        account(added.destinationAccount()).imports.add(entry("service", added.originAccount(), subject, options));
    }

    private Account account(String name) {
        return accounts.computeIfAbsent(name, unused -> new Account());
    }

    private static String entry(String kind, String exporter, String subject, String options) {
        return "{ %s: { account: %s, subject: '%s' }%s }".formatted(kind, exporter, subject, options);
    }

    String text() {
        StringBuilder text = new StringBuilder("system_account: SYS\naccounts {\n")
                .append("SYS { exports: [{ stream: '$SYS.ACCOUNT.*.CONNECT' }, { stream: unrelated }] }\n")
                .append(ComparedServer.account(PROBE_ACCOUNT, ""));
        accounts.forEach((name, account) -> text.append(ComparedServer.account(name, account.text())));
        return text.append("}\n").toString();
    }
}
