package io.stanchion.node.config;

import io.stanchion.node.config.ConfigMap.Entry;
import io.stanchion.node.config.ConfigValue.Block;
import io.stanchion.node.config.ConfigValue.Unreadable;
import io.stanchion.node.config.Setting.Section;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Takes the settings out of a parsed file. An unknown key is a problem, because its author believes that it has an effect. */
final class SectionReader {
    private final Values values;
    private final Problems problems;

    SectionReader(Values values, Problems problems) {
        this.values = values;
        this.problems = problems;
    }

    /**
     * A file without a block {@code streaming} holds the keys of that block beside those of NATS.
     *
     * @param part what the file is for
     */
    void readFile(ConfigMap map, FilePart part) {
        boolean isFlat =
                map.entries().stream().noneMatch(entry -> entry.key().equalsIgnoreCase(Section.STREAMING.path()));
        for (Entry entry : map.entries()) {
            String key = entry.key().toLowerCase(Locale.ROOT);
            if (part == FilePart.NATS && key.equals(Section.STREAMING.path())) {
                problems.warn(entry.place(), key + ": no effect here: -sc names another file for it");
                continue;
            }
            boolean isStreaming = isKnown(Section.STREAMING, key)
                    && (!isKnown(Section.TOP, key) || part == FilePart.STREAMING || isForStreaming(key, entry.value()));
            read(isFlat && isStreaming ? Section.STREAMING : Section.TOP, map, entry);
        }
    }

    private static boolean isKnown(Section section, String key) {
        return Settings.blockIn(section, key) != null
                || Settings.byName(section, key).isPresent()
                || ForeignSettings.byName(section, key).isPresent();
    }

    /** Both NATS and streaming have clusters and TLS. What is inside tells which one is meant, unless both have it. */
    private static boolean isForStreaming(String key, ConfigValue value) {
        return value instanceof Block block
                && block.map().entries().stream()
                        .map(entry -> entry.key().toLowerCase(Locale.ROOT))
                        .anyMatch(inner -> key.equals("cluster")
                                ? isKnown(Section.CLUSTER, inner) && !inner.equals("listen") && !inner.equals("tls")
                                : inner.startsWith("client_"));
    }

    private void read(Section section, ConfigMap map) {
        map.entries().forEach(entry -> read(section, map, entry));
    }

    private void read(Section section, ConfigMap map, Entry entry) {
        String key = entry.key().toLowerCase(Locale.ROOT);
        Section inner = Settings.blockIn(section, key);
        Optional<Setting<?>> setting = Settings.byName(section, key);
        Optional<Foreign<?>> foreign = ForeignSettings.byName(section, key);
        if (entry.value() instanceof Unreadable) {
            setting.ifPresent(values::markUnusable);
            foreign.map(Foreign::setting).ifPresent(values::markUnusable);
        } else if (inner != null) {
            readBlock(inner, entry);
        } else if (setting.isPresent()) {
            readSetting(setting.get(), entry);
        } else if (foreign.isPresent()) {
            readForeign(foreign.get(), entry);
        } else if (!map.isVariable(entry.key())) {
            reportUnknown(section, map, entry);
        }
    }

    private <T> void readForeign(Foreign<T> foreign, Entry entry) {
        try {
            T value = foreign.setting().kind().read(entry.value());
            values.put(foreign.setting(), value, entry.place());
            foreign.judge(value, entry.place(), entry.key(), problems);
        } catch (MisfitException e) {
            report(foreign.setting(), entry, e);
        }
    }

    private void readBlock(Section inner, Entry entry) {
        if (entry.value() instanceof Block block) {
            if (inner == Section.CLUSTER) {
                values.put(Settings.CLUSTERED, true, entry.place());
            }
            read(inner, block.map());
        } else if (!Demand.isOff(entry.value())) {
            problems.add(
                    entry.value().place(),
                    inner.path(),
                    "must be a block in { }, not " + entry.value().describe());
        }
    }

    private <T> void readSetting(Setting<T> setting, Entry entry) {
        Place place = entry.value().place();
        try {
            T value = setting.kind().read(entry.value());
            values.put(setting, value, place);
            if (value instanceof HostPort address) {
                readAddress(setting, address, place);
            } else if (value instanceof Authorization || setting.equals(AccountSettings.ACCOUNTS)) {
                PermissionsReader.warnOfEmptyLists(entry.key(), entry.value(), problems);
            }
        } catch (MisfitException e) {
            report(setting, entry, e);
        }
    }

    private void report(Setting<?> setting, Entry entry, MisfitException misfit) {
        for (MisfitException.Fault fault : misfit.faults()) {
            Place where = fault.place() == null ? entry.value().place() : fault.place();
            problems.add(where, setting.section().pathOf(setting.name()), fault.message());
        }
        values.markUnusable(setting);
    }

    /** {@code listen} and {@code http} say in one word what others say in two; the last one in the file counts. */
    private void readAddress(Setting<?> setting, HostPort address, Place place) {
        if (setting.equals(Settings.LISTEN)) {
            putAddress(Settings.HOST, Settings.PORT, address, place);
        } else if (setting.equals(WebSocketSettings.LISTEN)) {
            putAddress(WebSocketSettings.HOST, WebSocketSettings.PORT, address, place);
        } else {
            values.put(
                    setting.equals(Settings.HTTPS) ? Settings.HTTPS_PORT : Settings.HTTP_PORT, address.port(), place);
        }
    }

    private void putAddress(Setting<String> host, Setting<Integer> port, HostPort address, Place place) {
        values.put(port, address.port(), place);
        if (!address.host().isEmpty()) {
            values.put(host, address.host(), place);
        }
    }

    private void reportUnknown(Section section, ConfigMap map, Entry entry) {
        if (mayBePartOfASecret(section, map, entry)) {
            problems.add(
                    entry.place(),
                    "unknown field; its name is not shown because it may be the end of the value before it. If so, put"
                            + " that value in quotes");
            return;
        }
        String key = entry.key().toLowerCase(Locale.ROOT);
        problems.add(entry.place(), "unknown field \"" + entry.key() + "\"; " + advice(section, key));
    }

    /** A password without quotes ends at a comma or a semicolon, and then its rest looks like the next key. */
    private static boolean mayBePartOfASecret(Section section, ConfigMap map, Entry entry) {
        return map.entries().stream()
                .filter(other -> other.place().isBeforeOnLine(entry.place()))
                .anyMatch(before -> Settings.byName(section, before.key())
                        .filter(setting -> !setting.isSecret())
                        .isEmpty());
    }

    private String advice(Section section, String key) {
        Optional<Setting<?>> elsewhere = Settings.ALL.stream()
                .filter(setting ->
                        setting.section() != section && setting.names().contains(key))
                .findFirst();
        if (elsewhere.isPresent()) {
            String path = elsewhere.get().section().path();
            return path.isEmpty() ? "it belongs outside of all blocks" : "it belongs in the block " + path;
        }
        return Spelling.nearest(key, namesIn(section))
                .map(name -> {
                    Settings.byName(section, name).ifPresent(values::markUnusable);
                    return "did you mean " + name + "?";
                })
                .orElse("remove it, or correct its name");
    }

    private static List<String> namesIn(Section section) {
        return Stream.concat(
                        Settings.ALL.stream(), ForeignSettings.all().stream().map(Foreign::setting))
                .filter(setting -> setting.section() == section)
                .flatMap(setting -> setting.names().stream())
                .toList();
    }
}
