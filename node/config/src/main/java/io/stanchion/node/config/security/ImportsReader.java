package io.stanchion.node.config.security;

import io.stanchion.gateway.core.AccountHashes;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.Import.Responses;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.ValueTypes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the lists {@code imports} of all accounts. They can be resolved only when all exports are known. */
final class ImportsReader {
    private final Map<String, List<Export>> exports;
    private final List<Fault> faults;
    private final Map<String, List<Located>> found = new LinkedHashMap<>();

    private record Located(SourceLocation location, Import value) {}

    /**
     * @param exports the exports of all accounts, by account name
     * @param faults collects the errors
     */
    ImportsReader(Map<String, List<Export>> exports, List<Fault> faults) {
        this.exports = exports;
        this.faults = faults;
    }

    /** @param value null if there is no list */
    void read(String importer, @Nullable ConfigValue value) {
        List<Located> imports = new ArrayList<>();
        found.put(importer, imports);
        for (ConfigValue element : ExportsReader.elements("imports", value, faults)) {
            Import each = readOne(importer, element);
            if (each != null) {
                checkDoubles(element.location(), each, imports);
                imports.add(new Located(element.location(), each));
            }
        }
    }

    List<Import> of(String importer) {
        return found.getOrDefault(importer, List.of()).stream()
                .map(Located::value)
                .toList();
    }

    private @Nullable Import readOne(String importer, ConfigValue element) {
        int before = faults.size();
        BlockReader block = new BlockReader(element, faults);
        ConfigValue stream = block.take("stream");
        ConfigValue service = block.take("service");
        String prefix = block.takeText("prefix");
        String to = block.takeText("to");
        boolean isShared = block.takeFlag("share");
        boolean allowsTrace = block.takeFlag("allow_trace");
        if (allowsTrace && service != null) {
            block.fault("allow_trace: the exporter of a service decides that; move it to the export");
        }
        block.finish();
        if ((stream == null) == (service == null)) {
            block.fault("an import is a stream or a service: {stream: {account: NEWS, subject: \"news.>\"}}");
            return null;
        }
        if (prefix != null && to != null && stream != null) {
            block.fault("prefix: is for a stream, and without to; write to, with the whole subject");
        }
        BlockReader from = new BlockReader(stream == null ? service : stream, faults);
        String account = from.takeText("account");
        String subject = from.takeText("subject");
        from.finish();
        if (account == null || subject == null) {
            from.fault("needs an account and a subject");
        }
        if (faults.size() > before || account == null || subject == null) {
            return null;
        }
        // As in nats-server, a prefix has no effect on a service.
        String local = to != null
                ? to
                : prefix == null || stream == null ? subject : prefix.replaceFirst("\\.$", "") + "." + subject;
        Import resolved = resolve(
                importer,
                stream == null ? Kind.SERVICE : Kind.STREAM,
                account,
                AccountHashes.expandImport(subject, importer, account),
                AccountHashes.expandImport(local, importer, account),
                isShared,
                block);
        return resolved != null && allowsTrace
                ? new Import(resolved.kind(), account, resolved.mapping(), resolved.responses(), true)
                : resolved;
    }

    private @Nullable Import resolve(
            String importer,
            Kind kind,
            String account,
            String subject,
            String local,
            boolean isShared,
            BlockReader block) {
        List<Export> offered = exports.get(account);
        if (offered == null) {
            block.fault("there is no account of this name; add it, or correct the name");
            return null;
        }
        Export export = offered.stream()
                .filter(each -> each.admits(importer, kind, Subject.of(subject)))
                .min(Comparator.comparing(each -> !each.subject().equals(Subject.of(subject))))
                .orElse(null);
        if (export == null) {
            block.fault("the other account does not export this subject to " + importer + "; add it to its exports");
            return null;
        }
        try {
            Responses responses = new Responses(
                    export.responses().isSingle(),
                    export.responses().millisMax(),
                    isShared,
                    export.responses().latency());
            return new Import(kind, account, kind.mapping(subject, local), responses, export.allowsTrace());
        } catch (IllegalArgumentException e) {
            block.fault("to: " + e.getMessage());
            return null;
        }
    }

    private void checkDoubles(SourceLocation location, Import added, List<Located> imports) {
        boolean isDouble = imports.stream()
                .map(Located::value)
                .anyMatch(other -> other.kind() == added.kind()
                        && other.exporter().equals(added.exporter())
                        && (added.kind() == Kind.SERVICE
                                ? other.mapping()
                                        .target()
                                        .equals(added.mapping().target())
                                : other.mapping()
                                        .source()
                                        .equals(added.mapping().source())));
        if (isDouble) {
            faults.add(new Fault(location, "imports: the same subject is imported twice; remove one"));
        }
    }

    /** To be called when all lists are read. */
    void checkCycles() {
        found.forEach((importer, imports) -> {
            for (Located each : imports) {
                Set<String> passed = new HashSet<>(Set.of(importer));
                if (each.value.kind() == Kind.SERVICE
                        && isInCircle(each.value, each.value.mapping().target(), passed)) {
                    faults.add(new Fault(
                            each.location,
                            "imports: a request would come back to this account; remove one of the imports"));
                }
            }
        });
    }

    /** Follows a request through the chain of service imports to detect a cycle. */
    private boolean isInCircle(Import through, Subject subject, Set<String> passed) {
        if (!passed.add(through.exporter())) {
            return true;
        }
        Subject there = through.mapping().reversed().apply(subject);
        for (Located next : found.getOrDefault(through.exporter(), List.of())) {
            Subject common = there.intersect(next.value.mapping().target());
            if (next.value.kind() == Kind.SERVICE
                    && common != null
                    && isInCircle(next.value, common, new HashSet<>(passed))) {
                return true;
            }
        }
        return false;
    }

    /** Formats the import as a configuration line. */
    static String show(Import value) {
        boolean isStream = value.kind() == Kind.STREAM;
        return (isStream ? "{ stream: { account: " : "{ service: { account: ") + ValueTypes.TEXT.show(value.exporter())
                + ", subject: " + ValueTypes.TEXT.show(value.mapping().source().toString()) + " }, to: "
                + ValueTypes.TEXT.show(value.mapping().targetText())
                + (isStream && value.allowsTrace() ? ", allow_trace: true" : "")
                + (value.responses().sharesClientInfo() ? ", share: true }" : " }");
    }
}
