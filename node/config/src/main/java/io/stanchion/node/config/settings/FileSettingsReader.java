package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.security.PermissionsReader;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigMap;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Scalar;
import io.stanchion.node.config.syntax.ConfigValue.Unreadable;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.syntax.Suggestions;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the settings from a parsed file. An unknown key is an error, because its author expects it to have an effect. */
final class FileSettingsReader {
    private final SettingValues values;
    private final ConfigErrors errors;

    FileSettingsReader(SettingValues values, ConfigErrors errors) {
        this.values = values;
        this.errors = errors;
    }

    /**
     * A file without a block {@code streaming} holds the keys of that block next to those of NATS.
     *
     * @param part which settings the file provides
     */
    void readFile(ConfigMap map, ConfigFileScope part) {
        boolean isFlat = isFlat(map);
        for (Entry entry : map.entries()) {
            String key = entry.key().toLowerCase(Locale.ROOT);
            if (part == ConfigFileScope.NATS && key.equals(Section.STREAMING.path())) {
                errors.warn(entry.location(), key + ": no effect here: -sc names another file for it");
                continue;
            }
            boolean isStreaming = isKnown(Section.STREAMING, key)
                    && (!isKnown(Section.TOP, key)
                            || part == ConfigFileScope.STREAMING
                            || isForStreaming(key, entry.value()));
            read(isFlat && isStreaming ? Section.STREAMING : Section.TOP, map, entry);
        }
    }

    private static boolean isFlat(ConfigMap file) {
        return file.entries().stream().noneMatch(entry -> entry.key().equalsIgnoreCase(Section.STREAMING.path()));
    }

    private static boolean isKnown(Section section, String key) {
        return SettingDefinitions.blockIn(section, key) != null
                || SettingDefinitions.byName(section, key).isPresent()
                || UnsupportedSettings.byName(section, key).isPresent();
    }

    /**
     * Both NATS and streaming have {@code cluster} and {@code tls} blocks. The keys inside decide which is meant, unless both have them.
     */
    private static boolean isForStreaming(String key, ConfigValue value) {
        if (key.equals("cluster")
                && FeaturePredicate.asksFor(value, "routes", "name")
                && !FeaturePredicate.asksFor(value, "peers")) {
            return false; // the block of a JetStream cluster may have keys of both
        }
        return value instanceof Block block
                && block.map().entries().stream()
                        .map(entry -> entry.key().toLowerCase(Locale.ROOT))
                        .anyMatch(inner -> key.equals("cluster")
                                ? isKnown(Section.CLUSTER, inner) && !inner.equals("listen") && !inner.equals("tls")
                                : inner.startsWith("client_"));
    }

    void read(Section section, ConfigMap map) {
        map.entries().forEach(entry -> read(section, map, entry));
    }

    void read(Section section, ConfigMap map, Entry entry) {
        String key = entry.key().toLowerCase(Locale.ROOT);
        boolean isRoutes =
                section == Section.TOP && key.equals(Section.ROUTES.path()) && RouteSettings.areAskedFor(entry.value());
        Section inner = isRoutes ? Section.ROUTES : SettingDefinitions.blockIn(section, key);
        boolean isStoreDir = section == Section.TOP
                && (key.equals("store_dir") || key.equals("storedir")); // also valid outside of its block
        Optional<Setting<?>> setting = SettingDefinitions.byName(isStoreDir ? Section.JETSTREAM : section, key);
        Optional<UnsupportedSetting<?>> unsupported = UnsupportedSettings.byName(section, key);
        if (entry.value() instanceof Unreadable) {
            setting.ifPresent(values::markUnusable);
            unsupported.map(UnsupportedSetting::setting).ifPresent(values::markUnusable);
        } else if (inner != null) {
            readBlock(inner, entry);
        } else if (setting.isPresent()) {
            readSetting(setting.get(), entry);
        } else if (unsupported.isPresent()) {
            readUnsupported(unsupported.get(), entry);
        } else if (!map.isVariable(entry.key())) {
            reportUnknown(section, map, entry);
        }
    }

    private <T> void readUnsupported(UnsupportedSetting<T> unsupported, Entry entry) {
        try {
            T value = unsupported.setting().type().read(entry.value());
            values.put(unsupported.setting(), value, entry.location());
            unsupported.check(value, entry.location(), entry.key(), errors);
        } catch (InvalidValueException e) {
            report(unsupported.setting(), entry, e);
        }
    }

    private void readBlock(Section inner, Entry entry) {
        if (entry.value() instanceof Block block) {
            if (inner == Section.CLUSTER) {
                values.put(ClusterSettings.CLUSTERED, true, entry.location());
            } else if (inner == Section.STREAMING) {
                values.put(SettingDefinitions.SERVE_LINKS, true, entry.location());
            } else if (inner == Section.JETSTREAM) {
                values.put(JetStreamBlock.ENABLED, true, entry.location());
            }
            read(inner, block.map());
        } else if (inner == Section.JETSTREAM && FeaturePredicate.isOn(entry.value())) {
            values.put(JetStreamBlock.ENABLED, true, entry.location());
        } else if (!FeaturePredicate.isOff(entry.value())) {
            errors.add(
                    entry.value().location(),
                    inner.path(),
                    (inner == Section.JETSTREAM
                                    ? "must be enabled, disabled or a block in { }, not "
                                    : "must be a block in { }, not ")
                            + entry.value().describe());
        }
    }

    private <T> void readSetting(Setting<T> setting, Entry entry) {
        SourceLocation location = entry.value().location();
        if (SettingDefinitions.selectsDefault(setting, entry.value())) {
            values.forget(setting);
            return;
        }
        try {
            List<Fault> faults = new ArrayList<>();
            T value = setting.type().read(entry.value(), faults);
            InvalidValueException.throwIfAny(faults);
            faults.forEach(warning -> errors.warn(
                    Objects.requireNonNullElse(warning.location(), location),
                    setting.path() + ": " + warning.message()));
            values.put(setting, value, location);
            if (value instanceof HostPort address) {
                readAddress(setting, address, location);
            } else if (value instanceof Authorization
                    || value instanceof Permissions
                    || setting.equals(AccountSettings.ACCOUNTS)) {
                PermissionsReader.warnOfEmptyLists(entry.key(), entry.value(), errors);
            }
        } catch (InvalidValueException e) {
            report(setting, entry, e);
        }
    }

    private void report(Setting<?> setting, Entry entry, InvalidValueException invalid) {
        for (Fault fault : invalid.faults()) {
            SourceLocation where = fault.location() == null ? entry.value().location() : fault.location();
            errors.add(where, setting.path(), fault.message());
        }
        values.markUnusable(setting);
    }

    /** {@code listen} and {@code http} set host and port in one value; the last setting in the file wins. */
    private void readAddress(Setting<?> setting, HostPort address, SourceLocation location) {
        if (setting.isHostAndPort()) {
            readPart(setting.section(), "port", String.valueOf(address.port()), location);
            if (!address.host().isEmpty()) {
                readPart(setting.section(), "host", address.host(), location);
            }
        } else {
            values.put(
                    setting.equals(SettingDefinitions.HTTPS)
                            ? SettingDefinitions.HTTPS_PORT
                            : SettingDefinitions.HTTP_PORT,
                    address.port(),
                    location);
        }
    }

    private void readPart(Section section, String key, String text, SourceLocation location) {
        readSetting(
                SettingDefinitions.byName(section, key).orElseThrow(),
                new Entry(key, location, new Scalar(location, text)));
    }

    private void reportUnknown(Section section, ConfigMap map, Entry entry) {
        List<String> known = section == Section.TOP && isFlat(map)
                ? Stream.concat(namesIn(section), namesIn(Section.STREAMING)).toList()
                : namesIn(section).toList();
        if (mayBePartOfASecret(section, map, entry)) {
            errors.add(
                    entry.location(),
                    "unknown field; its name is not shown because it may be the end of the value before it. If so, put"
                            + " that value in quotes" + Suggestions.hint(entry.key(), known));
            return;
        }
        String key = entry.key().toLowerCase(Locale.ROOT);
        errors.add(entry.location(), "unknown field \"" + entry.key() + "\"; " + advice(section, key, known));
    }

    /** A password without quotes ends at a comma or a semicolon, and then its rest looks like the next key. */
    private static boolean mayBePartOfASecret(Section section, ConfigMap map, Entry entry) {
        return map.entries().stream()
                .filter(other -> other.location().isBeforeOnLine(entry.location()))
                .anyMatch(before -> SettingDefinitions.byName(section, before.key())
                        .filter(setting -> !setting.isSecret())
                        .isEmpty());
    }

    private String advice(Section section, String key, List<String> known) {
        Optional<Setting<?>> elsewhere = SettingDefinitions.ALL.stream()
                .filter(setting ->
                        setting.section() != section && setting.names().contains(key))
                .findFirst();
        if (elsewhere.isPresent()) {
            return switch (elsewhere.get().section()) {
                case TOP -> "it belongs outside of all blocks";
                case ROUTES -> "it belongs in the block cluster outside of streaming";
                default ->
                    "it belongs in the block " + elsewhere.get().section().path();
            };
        }
        return Suggestions.intended(key, known)
                .map(name -> {
                    SettingDefinitions.byName(section, name).ifPresent(values::markUnusable);
                    return Suggestions.question(name);
                })
                .orElse("remove it, or correct its name");
    }

    /** A suggestion for the first mistyped key of a block that is not read. That key may be why the block has no effect. */
    static String hintForIgnored(Section section, ConfigValue value) {
        if (!(value instanceof Block block)) {
            return "";
        }
        return block.map().entries().stream()
                .filter(entry -> !isKnown(section, entry.key().toLowerCase(Locale.ROOT)))
                .map(entry -> Suggestions.hint(entry.key(), namesIn(section).toList()))
                .filter(hint -> !hint.isEmpty())
                .findFirst()
                .map(hint -> ". The block has an unknown field" + hint)
                .orElse("");
    }

    private static Stream<String> namesIn(Section section) {
        Stream<String> keys = UnsupportedSettings.withSupported()
                .filter(setting -> setting.section() == section)
                .flatMap(setting -> setting.names().stream());
        return Stream.concat(keys, SettingDefinitions.blockNamesIn(section).stream());
    }
}
