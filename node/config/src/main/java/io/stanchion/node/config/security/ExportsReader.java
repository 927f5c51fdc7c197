package io.stanchion.node.config.security;

import io.stanchion.gateway.core.AccountHashes;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.Import.Responses;
import io.stanchion.gateway.core.account.LatencySampling;
import io.stanchion.gateway.core.trace.Tracer;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the list {@code exports} of an account. */
final class ExportsReader {
    private final String account;
    private final List<Fault> faults;

    /** @param faults collects the errors */
    ExportsReader(String account, List<Fault> faults) {
        this.account = account;
        this.faults = faults;
    }

    /** @param value null if there is no list */
    List<Export> read(@Nullable ConfigValue value) {
        List<Export> exports = new ArrayList<>();
        for (ConfigValue element : elements("exports", value, faults)) {
            Export export = export(new BlockReader(element, faults));
            if (export != null) {
                exports.add(export);
            }
        }
        return List.copyOf(exports);
    }

    static List<ConfigValue> elements(String key, @Nullable ConfigValue value, List<Fault> faults) {
        if (value instanceof Listing list) {
            return list.elements();
        }
        if (value != null && !FeaturePredicate.isOff(value)) {
            faults.add(new Fault(value.location(), key + ": must be a list in [ ], not " + value.describe()));
        }
        return List.of();
    }

    private @Nullable Export export(BlockReader block) {
        String stream = block.takeText("stream");
        String service = block.takeText("service");
        List<String> accounts = names(block.take("accounts"));
        Long token = block.take("account_token_position", ValueTypes.NUMBER);
        Responses responses = responses(block);
        if (responses.latency() != null && (stream != null || !responses.isSingle())) {
            block.fault("latency: is only for a service with a single response; remove it");
        }
        boolean allowsTrace = block.takeFlag("allow_trace");
        if (allowsTrace && stream != null) {
            block.fault("allow_trace: the importer of a stream decides that; move it to the import");
        }
        block.finish();
        if ((stream == null) == (service == null)) {
            block.fault("an export is a stream or a service: {stream: \"news.>\"}");
            return null;
        }
        Subject subject = Subject.of(AccountHashes.expand(stream == null ? service : stream, account));
        if (!subject.isPattern()) {
            block.fault("is not a subject");
            return null;
        }
        return new Export(
                stream == null ? Kind.SERVICE : Kind.STREAM,
                subject,
                accounts,
                token == null ? 0 : token.intValue(),
                responses,
                allowsTrace);
    }

    private List<String> names(@Nullable ConfigValue value) {
        List<String> names = new ArrayList<>();
        for (ConfigValue element : elements("accounts", value, faults)) {
            String name = element.text();
            if (name != null) {
                names.add(name);
            }
        }
        return List.copyOf(names);
    }

    private Responses responses(BlockReader block) {
        String type = block.takeText("response_type response");
        Duration most = block.take("response_threshold threshold response_max_time response_time", ValueTypes.TIME);
        boolean isSingle = true;
        if (type != null) {
            switch (type.toLowerCase(Locale.ROOT)) {
                case "single", "singleton" -> isSingle = true;
                case "stream", "chunk", "chunked" -> isSingle = false;
                default -> block.fault("response_type: must be single, stream or chunked");
            }
        }
        return new Responses(
                isSingle, most == null ? Import.Responses.DEFAULT.millisMax() : most.toMillis(), false, latency(block));
    }

    /** A subject, or a block with {@code subject} and {@code sampling}. */
    private @Nullable LatencySampling latency(BlockReader export) {
        ConfigValue value = export.take("latency");
        if (value == null) {
            return null;
        }
        String subject = value.text();
        String sampling = "100";
        if (subject == null) {
            BlockReader block = new BlockReader(value, faults);
            subject = block.takeTextOr("subject", "");
            sampling = block.takeTextOr("sampling", sampling).strip();
            block.finish();
        }
        Subject results = Subject.of(subject);
        if (!Tracer.isDestination(results)) {
            export.fault(
                    value, "latency: needs a subject without wildcards that does not begin with $, _STAN. or _GR_.");
        } else if (sampling.equalsIgnoreCase("headers")) {
            return new LatencySampling(results, LatencySampling.HEADERS_ONLY);
        } else if (sampling.matches("([1-9]\\d?|100)%?")) {
            return new LatencySampling(results, Integer.parseInt(sampling.replace("%", "")));
        } else {
            export.fault(value, "latency: sampling must be from 1 to 100, or headers");
        }
        return null;
    }
}
