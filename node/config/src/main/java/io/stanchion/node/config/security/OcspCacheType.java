package io.stanchion.node.config.security;

import io.stanchion.gateway.security.ocsp.OcspSettings.Cache;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the setting {@code ocsp_cache}. */
public final class OcspCacheType extends NestedType<Cache> {
    public OcspCacheType() {
        super("true, false, or a block in { }");
    }

    @Override
    public Cache read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        if (!(value instanceof ConfigValue.Block)) {
            return new Cache(ValueTypes.BOOL.read(value), null, false, Cache.DEFAULTS.saveInterval());
        }
        BlockReader block = new BlockReader(value, faults);
        String type = block.takeTextOr("type", "local").toLowerCase(Locale.ROOT);
        if (!type.equals("local") && !type.equals("none")) {
            block.fault("type: must be local or none");
        }
        Cache cache = new Cache(
                type.equals("local"),
                takeDirectory(block),
                block.takeFlag("preserve_revoked"),
                OcspPeerBlock.takeSeconds(block, "save_interval", Cache.DEFAULTS.saveInterval()));
        block.finish();
        return cache;
    }

    private static @Nullable Path takeDirectory(BlockReader block) {
        String name = block.takeTextOr("local_store", "");
        try {
            return name.isEmpty() ? null : Path.of(name);
        } catch (InvalidPathException e) {
            block.fault("local_store: must be the path of a directory");
            return null;
        }
    }

    @Override
    public String show(Cache value) {
        return new Shown()
                .add("type", value.isOn() ? "local" : "none")
                .text("local_store", Objects.toString(value.directory(), ""))
                .flag("preserve_revoked", value.preservesRevoked())
                .time("save_interval", value.saveInterval())
                .toString();
    }
}
