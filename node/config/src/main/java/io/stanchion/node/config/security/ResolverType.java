package io.stanchion.node.config.security;

import io.stanchion.node.config.AccountServerConfig;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.node.config.ResolverConfig.Deletion;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the setting {@code resolver} of nats-server. */
public final class ResolverType implements ValueType<ResolverConfig> {
    private static final String FULL = "FULL";
    private static final String CACHE = "CACHE";
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMillis(1_900);
    private static final Pattern URL = Pattern.compile("(?i)URL\\(\\s*\"?([^\\s\"]*)\"?\\s*\\)");

    @Override
    public ResolverConfig read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        if (!(value instanceof ConfigValue.Block)) {
            return read(value);
        }
        BlockReader block = new BlockReader(value, faults);
        String type = block.takeTextOr("type", "").toUpperCase(Locale.ROOT);
        String directory = block.takeTextOr("dir", "");
        if (directory.isEmpty() && (type.equals(FULL) || type.equals(CACHE))) {
            block.fault("dir: is missing; set a directory for the account JWTs");
        }
        if (type.equals(CACHE)) {
            return readCache(block, directory);
        }
        boolean mayDelete = block.takeFlag("allow_delete");
        boolean removes = block.takeFlag("hard_delete");
        Long limit = block.take("limit", ValueTypes.NUMBER);
        Duration interval = block.take("interval", ValueTypes.duration(Duration.ofMillis(1)));
        block.ignore("timeout ttl", "a node stores all accounts");
        block.finish();
        if (isMemory(type)) {
            return ResolverConfig.MEMORY;
        }
        if (!type.equals(FULL)) {
            block.fault("type: must be full, cache or memory");
        }
        if (removes && !mayDelete) {
            block.fault("hard_delete: has no effect without allow_delete: true");
        }
        return new ResolverConfig(
                directory,
                mayDelete ? (removes ? Deletion.REMOVES : Deletion.RENAMES) : Deletion.REFUSED,
                limit == null || limit <= 0 ? Long.MAX_VALUE : limit,
                interval == null ? ResolverConfig.COMPARE_INTERVAL : interval,
                null,
                null);
    }

    private static ResolverConfig readCache(BlockReader block, String directory) {
        ResolverConfig cache = ResolverConfig.ofCache(
                directory,
                NestedType.seconds(block, "ttl", Duration.ZERO),
                NestedType.seconds(block, "timeout", LOOKUP_TIMEOUT));
        block.ignore("limit", "the cache is limited by the memory that it takes");
        block.ignore("allow_delete hard_delete interval", "it is for the type full");
        block.finish();
        return cache;
    }

    private static boolean isMemory(String type) {
        return type.equals("MEM") || type.equals("MEMORY");
    }

    @Override
    public ResolverConfig parse(String text) throws InvalidValueException {
        if (isMemory(text.strip().toUpperCase(Locale.ROOT))) {
            return ResolverConfig.MEMORY;
        }
        Matcher url = URL.matcher(text.strip());
        Optional<AccountServerConfig> server =
                url.matches() ? AccountServerConfig.parse(url.group(1)) : Optional.empty();
        return ResolverConfig.of(server.orElseThrow(() -> new InvalidValueException("must be " + expected())));
    }

    @Override
    public String show(ResolverConfig value) {
        AccountServerConfig server = value.server();
        if (server != null) {
            String login = server.login().isEmpty() ? "" : server.login() + "@";
            return ValueTypes.TEXT.show("URL(" + server.url().toString().replaceFirst("://", "://" + login) + ")");
        } else if (value.lookupTimeout() != null) {
            return new NestedType.Shown()
                    .add("type", "cache")
                    .text("dir", value.directory())
                    .time("ttl", value.compareInterval())
                    .time("timeout", value.lookupTimeout())
                    .toString();
        } else if (!value.hasDirectory()) {
            return "MEMORY";
        }
        String deletion = switch (value.deletion()) {
            case REFUSED -> "";
            case RENAMES -> ", allow_delete: true";
            case REMOVES -> ", allow_delete: true, hard_delete: true";
        };
        return "{ type: full, dir: " + ValueTypes.TEXT.show(value.directory()) + deletion + ", interval: "
                + GoDuration.print(value.compareInterval()) + " }";
    }

    @Override
    public String expected() {
        return "MEMORY, { type: full, dir: \"jwt\" }, or URL(http://HOST:9090/jwt/v1/accounts/)";
    }
}
