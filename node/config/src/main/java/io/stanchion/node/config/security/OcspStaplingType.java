package io.stanchion.node.config.security;

import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.ocsp.OcspSettings.Mode;
import io.stanchion.gateway.security.ocsp.OcspSettings.Stapling;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the setting {@code ocsp}. */
public final class OcspStaplingType extends NestedType<Stapling> {
    public OcspStaplingType() {
        super("true, false, or a block in { }");
    }

    @Override
    public Stapling read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        if (!(value instanceof ConfigValue.Block)) {
            return ValueTypes.BOOL.read(value) ? Stapling.ON : Stapling.OFF;
        }
        BlockReader block = new BlockReader(value, faults);
        String name = block.takeTextOr("mode", "auto");
        Optional<Mode> mode = Stream.of(Mode.values())
                .filter(known -> known.name().equalsIgnoreCase(name))
                .findAny();
        if (mode.isEmpty()) {
            block.fault("mode: must be auto, must, always or never");
        }
        List<URI> responders = new ArrayList<>();
        ConfigValue urls = block.take("url urls");
        for (ConfigValue url : urls == null ? List.<ConfigValue>of() : urls.asList()) {
            Optional.ofNullable(url.text())
                    .flatMap(OcspSettings::parseResponder)
                    .filter(responder -> responder.getUserInfo() == null)
                    .ifPresentOrElse(
                            responders::add,
                            () -> block.fault(
                                    url,
                                    "url: must be like http://ocsp.example.net, without a login, and without _ in the host"));
        }
        block.finish();
        return new Stapling(mode.orElse(Mode.AUTO), List.copyOf(responders), true);
    }

    @Override
    public String show(Stapling value) {
        return new Shown()
                .add("mode", value.mode().name().toLowerCase(Locale.ROOT))
                .add("urls", value.responders().isEmpty() ? "" : ValueTypes.showList(value.responders(), URI::toString))
                .toString();
    }
}
