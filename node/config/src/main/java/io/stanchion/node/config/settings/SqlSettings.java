package io.stanchion.node.config.settings;

import io.stanchion.node.config.SqlConfig;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import java.util.Set;

/** The database of {@code store: SQL}, and the database that mirrors another store. */
final class SqlSettings {
    private static final Set<String> DRIVERS = Set.of("postgres", "mysql");

    private static final Setting<String> DRIVER = Setting.of(
            Section.SQL_OPTIONS, "driver", ValueTypes.TEXT, "", "postgres or mysql, for store SQL", "sql_driver");
    private static final Setting<Secret> SOURCE = Setting.of(
            Section.SQL_OPTIONS, "source", ValueTypes.SECRET, Secret.NONE, "the database of store SQL", "sql_source");
    private static final Setting<String> MIRROR_DRIVER = Setting.of(
            Section.SQL_MIRROR,
            "driver",
            ValueTypes.TEXT,
            "",
            "postgres or mysql, for the mirror",
            "sql_mirror_driver");
    private static final Setting<Secret> MIRROR_SOURCE = Setting.of(
            Section.SQL_MIRROR,
            "source",
            ValueTypes.SECRET,
            Secret.NONE,
            "a database that gets a copy of all channels and durables",
            "sql_mirror_source");

    static final List<Setting<?>> ALL = List.of(DRIVER, SOURCE, MIRROR_DRIVER, MIRROR_SOURCE);

    private SqlSettings() {}

    /** Whether the database is the store. */
    static boolean isStore(SettingValues values) {
        return values.get(SettingDefinitions.STORE).equals(ServerModeValidator.SQL);
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (isStore(values)) {
            checkStore(values, errors);
            return;
        }
        if (!values.get(SOURCE).isEmpty()) {
            errors.warn(
                    values.locationOf(SOURCE),
                    "no effect here: the store is not SQL; for a copy in a database, use sql_mirror");
        } else if (!values.get(DRIVER).isEmpty()) {
            errors.warn(values.locationOf(DRIVER), "no effect here: the store is not SQL");
        }
        if (values.isSet(MIRROR_DRIVER) || values.isSet(MIRROR_SOURCE)) {
            checkMirror(values, errors);
        }
    }

    private static void checkStore(SettingValues values, ConfigErrors errors) {
        SourceLocation store = values.locationOf(SettingDefinitions.STORE);
        checkDatabase(DRIVER, SOURCE, store, values, errors);
        if (values.get(ClusterSettings.CLUSTERED)) {
            errors.add(
                    store,
                    "the nodes of a cluster keep their data on their own disks; set store to FILE and a dir, and use"
                            + " sql_mirror for a copy in a database");
        }
        if (!values.get(MIRROR_SOURCE).isEmpty()) {
            errors.add(values.locationOf(MIRROR_SOURCE), "store SQL cannot have a mirror; remove sql_mirror");
        }
        if (!values.get(AccountSettings.MORE_STREAMING).isEmpty()) {
            errors.add(
                    values.locationOf(AccountSettings.MORE_STREAMING),
                    "a database holds the channels of one account; remove more_accounts, or set store to FILE");
        }
    }

    private static void checkMirror(SettingValues values, ConfigErrors errors) {
        SourceLocation mirror = values.locationOf(values.isSet(MIRROR_SOURCE) ? MIRROR_SOURCE : MIRROR_DRIVER);
        checkDatabase(MIRROR_DRIVER, MIRROR_SOURCE, mirror, values, errors);
        if (values.get(SettingDefinitions.STORE).equals(ServerModeValidator.MEMORY)) {
            errors.add(mirror, "a memory store cannot have a mirror; set store to FILE or SQL");
        }
        if (!values.get(AccountSettings.MORE_STREAMING).isEmpty()) {
            errors.warn(mirror, "the channels of more_accounts are not mirrored: a database holds one account");
        }
    }

    /** @param asked the setting that asks for this database */
    private static void checkDatabase(
            Setting<String> driver,
            Setting<Secret> source,
            SourceLocation asked,
            SettingValues values,
            ConfigErrors errors) {
        if (!DRIVERS.contains(values.get(driver))) {
            errors.add(
                    values.isSet(driver) ? values.locationOf(driver) : asked,
                    "set " + driver.path() + " to postgres or mysql");
        }
        if (values.get(source).isEmpty()) {
            errors.add(asked, "set " + source.path() + " to the address of the database");
        }
    }

    static SqlConfig build(SettingValues values) {
        Setting<Secret> source = isStore(values) ? SOURCE : MIRROR_SOURCE;
        SourceLocation location = values.locationOf(source);
        return new SqlConfig(
                values.get(isStore(values) ? DRIVER : MIRROR_DRIVER),
                values.get(source),
                location.line() > 0 ? location + ": " + source.path() : location.toString(),
                !values.get(SettingDefinitions.DIR).isEmpty());
    }
}
