package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.account.Account;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.RemoteStorageConfig;
import io.stanchion.node.config.TieredStorageConfig;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.settings.TierOverridesType.LocalLimits;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.QualifiedName;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import io.stanchion.raftsm.model.limits.TierPolicy;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The block {@code tiered_storage}. */
final class TieredStorageSettings {
    private static final Setting<String> URL = Setting.of(Section.TIERED_STORAGE, "url", ValueTypes.TEXT, "", "s3://bucket/prefix, or a directory that all nodes share");
    private static final Setting<String> ENDPOINT = Setting.of(Section.TIERED_STORAGE, "endpoint", ValueTypes.TEXT, "", "the URL of another S3 server than Amazon's");
    private static final Setting<String> REGION = Setting.of(Section.TIERED_STORAGE, "region", ValueTypes.TEXT, "", "the region of the bucket");
    private static final Setting<Boolean> PATH_STYLE = Setting.of(Section.TIERED_STORAGE, "path_style", ValueTypes.BOOL, null, "name the bucket in the path");
    private static final Setting<String> CA_FILE = Setting.of(Section.TIERED_STORAGE, "ca_file", ValueTypes.TEXT, "", "the authorities of the S3 server");
    private static final Setting<Secret> ACCESS_KEY_ID = Setting.of(Section.TIERED_STORAGE, "access_key_id", ValueTypes.SECRET, Secret.NONE, "the login at the S3 server");
    private static final Setting<Secret> SECRET_ACCESS_KEY = Setting.of(Section.TIERED_STORAGE, "secret_access_key", ValueTypes.SECRET, Secret.NONE, "the secret of that login");
    private static final Setting<Duration> TIMEOUT = Setting.of(Section.TIERED_STORAGE, "timeout", ValueTypes.duration(Duration.ofSeconds(1)), RemoteStorageConfig.DEFAULT_TIMEOUT, "for one S3 request with its retries");
    private static final Setting<Duration> LOCAL_AGE = Setting.of(Section.TIERED_STORAGE, "local_age", LocalLimits.AGE, Duration.ZERO, "older messages move");
    private static final Setting<Long> LOCAL_BYTES = Setting.of(Section.TIERED_STORAGE, "local_bytes", LocalLimits.BYTES, 0L, "what a node keeps locally");
    private static final Setting<Long> OBJECT_BYTES = Setting.of(Section.TIERED_STORAGE, "object_bytes", ValueTypes.size(1024, TierPolicy.OBJECT_BYTES_MAX), (long) TierPolicy.OBJECT_BYTES_MAX, "the size of an object");
    private static final Setting<Duration> GRACE_PERIOD = Setting.of(Section.TIERED_STORAGE, "grace_period", ValueTypes.duration(Duration.ofSeconds(1)), Duration.ofDays(7), "how long unused objects stay");
    private static final Setting<Map<String, LocalLimits>> CHANNELS = Setting.of(Section.TIERED_STORAGE, "channels", new TierOverridesType("a channel, or a pattern like orders.>", QualifiedPattern::isValid), Map.of(), "channels with other local limits");
    private static final Setting<Map<String, LocalLimits>> STREAMS = Setting.of(Section.TIERED_STORAGE, "streams", new TierOverridesType("the name of a stream, or *", name -> QualifiedPattern.isValid(name) && !QualifiedName.of(name).name().contains(".")), Map.of(), "streams with other local limits");

    static final List<Setting<?>> ALL = List.of(URL, ENDPOINT, REGION, PATH_STYLE, CA_FILE, ACCESS_KEY_ID, SECRET_ACCESS_KEY, TIMEOUT, LOCAL_AGE, LOCAL_BYTES, OBJECT_BYTES, GRACE_PERIOD, CHANNELS, STREAMS);

    private TieredStorageSettings() {}

    static boolean areOn(SettingValues values) {
        return !values.get(URL).isEmpty();
    }

    static void check(SettingValues values, ConfigErrors errors) {
        if (!areOn(values)) {
            ALL.stream().filter(values::isSet).findFirst()
                    .ifPresent(set -> errors.add(values.locationOf(set), "set " + URL.path() + " to " + URL.description()));
            return;
        }
        RemoteStorageConfig storage = storage(values);
        storage.urlProblem().ifPresent(problem -> errors.add(values.locationOf(URL), URL.path(), problem));
        storage.endpointProblem().ifPresent(problem -> errors.add(values.locationOf(ENDPOINT), ENDPOINT.path(), problem));
        if (storage.accessKeyId().isEmpty() != storage.secretAccessKey().isEmpty()) {
            errors.add(values.locationOf(storage.accessKeyId().isEmpty() ? SECRET_ACCESS_KEY : ACCESS_KEY_ID), "set both access_key_id and secret_access_key, or neither");
        }
        if (!values.get(SettingDefinitions.STORE).equals(NodeConfig.Store.FILE.name())) {
            errors.add(values.locationOf(URL), "tiered storage needs a file store; set store to FILE");
        }
        if (!storage.isS3() && storage.urlProblem().isEmpty()) {
            checkDirectory(values, errors);
        }
        for (String pattern : values.get(CHANNELS).keySet()) {
            String account = QualifiedName.accountOf(pattern);
            if (!account.isEmpty() && !values.get(AccountSettings.MORE_STREAMING).contains(account)) {
                errors.warn(values.locationOf(CHANNELS), "\"" + pattern + "\" has no effect: only the channels of more_accounts have an account in their names");
            }
        }
    }

    private static void checkDirectory(SettingValues values, ConfigErrors errors) {
        Path directory = Path.of(values.get(URL)).normalize();
        if (!directory.isAbsolute() || directory.startsWith(NodeConfigBuilder.directory(values))) {
            errors.add(values.locationOf(URL), URL.path(), "must be s3://bucket/prefix, or an absolute path outside of the data directory");
        }
        Stream.<Setting<?>>of(ENDPOINT, REGION, PATH_STYLE, CA_FILE, ACCESS_KEY_ID)
                .filter(values::isSet)
                .forEach(set -> errors.warn(values.locationOf(set), set.name() + ": no effect here: url is a directory"));
    }

    static TieredStorageConfig build(SettingValues values) {
        TierPolicy.Local defaults = new TierPolicy.Local(values.get(LOCAL_AGE).toNanos(), values.get(LOCAL_BYTES));
        return new TieredStorageConfig(storage(values), new TierPolicy(
                defaults,
                resolve(values.get(CHANNELS), "", defaults),
                resolve(values.get(STREAMS), Account.GLOBAL + "/", defaults),
                values.get(OBJECT_BYTES).intValue(),
                values.get(GRACE_PERIOD).toNanos()));
    }

    /** @param prefix for the names that have no account */
    private static Map<QualifiedPattern, TierPolicy.Local> resolve(Map<String, LocalLimits> overrides, String prefix, TierPolicy.Local defaults) {
        Map<QualifiedPattern, TierPolicy.Local> resolved = new TreeMap<>();
        overrides.forEach((name, limits) -> resolved.put(QualifiedPattern.of(name.contains("/") ? name : prefix + name), limits.orElse(defaults)));
        return resolved;
    }

    private static RemoteStorageConfig storage(SettingValues values) {
        return new RemoteStorageConfig(values.get(URL), values.get(ENDPOINT), values.get(REGION), values.find(PATH_STYLE), values.get(CA_FILE),
                values.get(ACCESS_KEY_ID), values.get(SECRET_ACCESS_KEY), values.get(TIMEOUT));
    }
}
