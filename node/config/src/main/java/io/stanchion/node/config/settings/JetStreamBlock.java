package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.jetstream.PublishBatchLimits;
import io.stanchion.gateway.security.User;
import io.stanchion.node.config.JetStreamConfig;
import io.stanchion.node.config.JetStreamConfig.StepDown;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.ChannelExposure;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import java.io.File;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The block {@code jetstream}, as nats-server has it. The block turns JetStream on, unless it says otherwise. */
final class JetStreamBlock {
    static final Setting<Boolean> ENABLED = Setting.of(
            Section.JETSTREAM, "enabled enable", ValueTypes.BOOL, false, "serve JetStream", "js", "jetstream");
    static final Setting<String> STORE_DIR = Setting.of(
            Section.JETSTREAM,
            "store_dir storedir store",
            ValueTypes.TEXT,
            "",
            "without -dir, all data is in the subdirectory stanchion of this one",
            "sd",
            "store_dir");
    static final Setting<String> DOMAIN = Setting.of(
            Section.JETSTREAM, "domain", ValueTypes.NAME, "", "the name of this JetStream behind leaf links");
    static final Setting<Secret> KEY = Setting.of(
            Section.JETSTREAM,
            "key ek encryption_key",
            ValueTypes.SECRET,
            Secret.NONE,
            "encrypts all data, like streaming.encryption_key");
    static final Setting<List<String>> EXPOSE = Setting.of(
            Section.JETSTREAM,
            ReloadScope.LEADER,
            "expose",
            new StringListType("a channel or a pattern of channels, or a list of them"),
            List.of(),
            "the channels that are streams too");

    static final Setting<Long> MAX_MEMORY =
            size("max_memory_store max_mem_store max_mem", "bytes of all memory streams, -1 for no limit");
    static final Setting<Long> MAX_FILE = size("max_file_store max_file", "bytes of all file streams, -1 for no limit");
    static final Setting<Boolean> ALLOW_STEP_DOWN = Setting.of(
            Section.JETSTREAM,
            ReloadScope.LEADER,
            "allow_step_down",
            ValueTypes.BOOL,
            null,
            "step-down requests of clients move the leader of the whole cluster; by default only if one account has data");
    static final Setting<Boolean> STRICT_PERMISSIONS = Setting.of(
            Section.JETSTREAM,
            ReloadScope.CLIENTS,
            "strict_permissions",
            ValueTypes.BOOL,
            false,
            "streams and consumers may read and publish only what their creator may");
    static final Setting<List<JetStreamConfig.DeadLetterRule>> DEAD_LETTERS = Setting.of(
            Section.JETSTREAM,
            ReloadScope.LEADER,
            "dead_letters",
            new StreamDeadLettersType(),
            List.of(),
            "where messages go that exceed max_deliver or are terminated");
    static final Setting<Integer> MAX_ACK_PENDING =
            limit("max_ack_pending", ValueTypes.count(0, Integer.MAX_VALUE), 0, "of each consumer, 0 for no limit");
    static final Setting<Integer> MAX_REQUEST_BATCH = limit(
            "max_request_batch", ValueTypes.count(0, Integer.MAX_VALUE), 0, "of each pull request, 0 for no limit");
    static final Setting<Integer> DEFAULT_MAX_CONSUMERS = limit(
            "default_max_consumers",
            ValueTypes.count(0, Integer.MAX_VALUE),
            0,
            "of each stream without another limit, 0 for no limit");
    static final Setting<Duration> DUPLICATE_WINDOW = limit(
            "duplicate_window", ValueTypes.duration(Duration.ZERO), Duration.ZERO, "of each stream, 0 for no limit");

    static final Setting<Integer> BATCHES_PER_STREAM =
            batchLimit("max_inflight_per_stream", 0, "open batches of a user in a stream, 0 for the defaults");
    static final Setting<Integer> BATCHES =
            batchLimit("max_inflight_total", 0, "open batches of a user, 0 for the defaults");
    static final Setting<Integer> BATCH_MESSAGES =
            batchLimit("max_msgs", PublishBatchLimits.DEFAULTS.messagesMax(), "messages of an atomic batch");
    static final Setting<Duration> BATCH_TIMEOUT = Setting.of(
            Section.JETSTREAM_BATCH,
            "timeout",
            ValueTypes.duration(Duration.ZERO),
            Duration.ofMillis(PublishBatchLimits.DEFAULTS.timeoutMillis()),
            "a batch without a message for this time is abandoned");

    static final List<Setting<?>> ALL = List.of(
            ENABLED,
            STORE_DIR,
            DOMAIN,
            KEY,
            EXPOSE,
            MAX_MEMORY,
            MAX_FILE,
            ALLOW_STEP_DOWN,
            STRICT_PERMISSIONS,
            DEAD_LETTERS,
            MAX_ACK_PENDING,
            MAX_REQUEST_BATCH,
            DEFAULT_MAX_CONSUMERS,
            DUPLICATE_WINDOW,
            BATCHES_PER_STREAM,
            BATCHES,
            BATCH_MESSAGES,
            BATCH_TIMEOUT);

    /** Whether no directory is configured. */
    private static final Setting<Boolean> IS_STORE_IMPLICIT =
            Setting.of(Section.JETSTREAM, "", ValueTypes.BOOL, false, "");

    /** Derived from other settings. */
    private static final Setting<String> NATS_SERVER_STORE = Setting.of(Section.JETSTREAM, "", ValueTypes.TEXT, "", "");

    /** nats-server keeps its files in the subdirectory {@code jetstream}, which stays untouched. */
    private static final String SUBDIRECTORY = "stanchion";

    private JetStreamBlock() {}

    private static Setting<Long> size(String names, String about) {
        return Setting.of(
                Section.JETSTREAM,
                ReloadScope.LEADER,
                names,
                ValueTypes.size(AccountLimits.NO_LIMIT, Long.MAX_VALUE),
                AccountLimits.NO_LIMIT,
                about);
    }

    private static <T> Setting<T> limit(String names, ValueType<T> type, T preset, String about) {
        return Setting.of(Section.JETSTREAM_LIMITS, ReloadScope.LEADER, names, type, preset, about);
    }

    private static Setting<Integer> batchLimit(String name, int preset, String about) {
        return Setting.of(Section.JETSTREAM_BATCH, name, ValueTypes.count(0, Integer.MAX_VALUE), preset, about);
    }

    static boolean isOn(SettingValues values) {
        return values.get(ENABLED);
    }

    /**
     * Two linked servers with the files of nats-servers would both offer streaming as {@code test-cluster}, and take each other for rivals. Call
     * this before any setting of streaming is derived from another setting.
     */
    static void hideUnaskedStreaming(SettingValues values, ProgramName program) {
        if (isOn(values) && isWithoutStreaming(values, program)) {
            values.put(SettingDefinitions.SERVE_LINKS, false, values.locationOf(ENABLED));
        }
    }

    /** Whether the configuration says nothing of NATS Streaming, like that of a nats-server. */
    static boolean isWithoutStreaming(SettingValues values, ProgramName program) {
        List<Setting<?>> alsoForJetStream = List.of(
                SettingDefinitions.DIR,
                SettingDefinitions.WAIT_FOR_IMPORT,
                ExternalNatsSettings.USERNAME,
                ExternalNatsSettings.PASSWORD,
                ExternalNatsSettings.TOKEN);
        return program != ProgramName.NATS_STREAMING_SERVER
                && values.get(EXPOSE).isEmpty()
                && SettingDefinitions.ALL.stream()
                        .filter(setting -> setting.section().path().startsWith(Section.STREAMING.path()))
                        .filter(setting ->
                                values.get(ClusterSettings.CLUSTERED) || setting.section() != Section.CLUSTER)
                        .noneMatch(setting -> values.isSet(setting) && !alsoForJetStream.contains(setting));
    }

    /** Streams and channels share one log, so they share one directory. Call this before the defaults of the store are set. */
    static void chooseDirectory(SettingValues values, ConfigErrors errors) {
        String parent = values.get(STORE_DIR);
        if (parent.isEmpty() || !isOn(values)) {
            return;
        }
        SourceLocation location = values.locationOf(STORE_DIR);
        if (!values.get(SettingDefinitions.DIR).isEmpty()) {
            errors.warn(location, "store_dir: no effect here: streams are stored with the channels, in streaming.dir");
            return;
        }
        values.put(SettingDefinitions.DIR, new File(parent, SUBDIRECTORY).getPath(), location);
    }

    /** Without any directory, nats-server uses a temporary one. */
    static void locateNatsServerStore(SettingValues values, Function<String, @Nullable String> environment) {
        String directory = values.get(STORE_DIR).isEmpty() ? values.get(SettingDefinitions.DIR) : values.get(STORE_DIR);
        if (directory.isEmpty()) {
            values.put(IS_STORE_IMPLICIT, true, values.locationOf(STORE_DIR));
            String temporary = environment.apply("TMPDIR");
            boolean isUnset = temporary == null || temporary.isEmpty();
            directory = new File(isUnset ? System.getProperty("java.io.tmpdir") : temporary, "nats").getPath();
        }
        values.put(NATS_SERVER_STORE, directory, values.locationOf(STORE_DIR));
    }

    static void check(SettingValues values, ConfigErrors errors) {
        List<String> accounts = limitsOfAccounts(values).stream()
                .map(JetStreamAccountLimits::getAccount)
                .toList();
        if (!isOn(values)) {
            if (!values.get(DOMAIN).isEmpty()) {
                errors.warn(
                        values.locationOf(DOMAIN),
                        "domain: no effect here: JetStream is off, and this node cannot extend that of another server; use default_js_domain");
            }
            if (!accounts.isEmpty()) {
                errors.warn(
                        values.locationOf(AccountSettings.ACCOUNTS),
                        "jetstream in accounts: no effect here: JetStream is off; add jetstream: enabled outside of all blocks");
            }
            return;
        }
        SourceLocation location = values.locationOf(ENABLED);
        String conflict = conflict(values);
        if (!conflict.isEmpty()) {
            errors.add(location, "JetStream " + conflict);
        } else if (values.get(SettingDefinitions.STORE).equals(ServerModeValidator.MEMORY)) {
            errors.warn(
                    location,
                    "the store is MEMORY, so all streams end with this process, also those with storage file");
        } else if (SqlSettings.build(values).isOn()) {
            errors.warn(location, "streams are not mirrored: the database of sql_mirror holds channels only");
        }
        for (String pattern : values.get(EXPOSE)) {
            String problem = problemOfExposed(pattern, accounts, values);
            if (!problem.isEmpty()) {
                errors.add(
                        values.locationOf(EXPOSE),
                        "jetstream.expose",
                        '"' + Secret.withoutLogin(pattern) + "\" " + problem);
            }
        }
        if (accounts.contains(values.get(AccountSettings.SYSTEM))) {
            errors.add(
                    values.locationOf(AccountSettings.ACCOUNTS),
                    "accounts",
                    "the system account cannot have JetStream; remove jetstream from it");
        }
    }

    /** An operator who has written {@code strict_permissions: false} knows. */
    static void warnOfWiderAccess(SettingValues values, ConfigErrors errors) {
        if (!isOn(values) || values.isSet(STRICT_PERMISSIONS)) {
            return;
        }
        Set<String> accounts = enabledAccounts(values);
        List<String> names = AccountSettings.users(values)
                .filter(user -> accounts.contains(user.account()))
                .filter(user -> hasWiderAccess(user.permissions(), values.get(DOMAIN)))
                .map(User::name)
                .toList();
        if (!names.isEmpty() || OperatorSettings.areOn(values)) {
            errors.warn(
                    values.locationOf(ENABLED),
                    "as in nats-server, these users can read or publish more through JetStream than directly: "
                            + (names.isEmpty()
                                    ? "all whose JWT has permissions that allow the API"
                                    : String.join(", ", names))
                            + "; set jetstream.strict_permissions to true to prevent that, or to false to accept it");
        }
    }

    private static boolean hasWiderAccess(Permissions user, String domain) {
        SubjectRules publish = user.publish();
        if (mayRequest(publish, domain, "API.STREAM.CREATE.*", "API.STREAM.UPDATE.*")) {
            return isLimited(publish) || isLimited(user.subscribe());
        }
        return mayRequest(publish, domain, "API.CONSUMER.CREATE.>", "API.CONSUMER.DURABLE.CREATE.>");
    }

    private static boolean isLimited(SubjectRules rules) {
        Subject everything = Subject.of(">");
        return !rules.permits(everything) || rules.deniesAnyOf(everything, null);
    }

    private static boolean mayRequest(SubjectRules publish, String domain, String... paths) {
        List<SubjectRules.Entry> allow = publish.allow();
        return Stream.of(paths)
                .filter(path -> !publish.denies(Subject.of("$JS." + path), null))
                .flatMap(path -> domain.isEmpty() ? Stream.of(path) : Stream.of(path, domain + "." + path))
                .map(path -> Subject.of("$JS." + path))
                .anyMatch(requests -> allow == null
                        || allow.stream().anyMatch(entry -> entry.pattern().intersect(requests) != null));
    }

    /** The accounts with JetStream; none in operator mode. */
    static Set<String> enabledAccounts(SettingValues values) {
        return build(values).settings().getAccountsList().stream()
                .map(JetStreamAccountLimits::getAccount)
                .collect(Collectors.toSet());
    }

    /** Completes a sentence that begins with the pattern; empty if the pattern can have an effect. */
    private static String problemOfExposed(String pattern, List<String> accountsWithJetStream, SettingValues values) {
        QualifiedName name = QualifiedName.of(pattern);
        boolean isHome = name.account().equals(QualifiedName.HOME);
        String account = isHome ? AccountSettings.streaming(values) : name.account();
        if (!QualifiedPattern.isValid(pattern)) {
            return "is neither a channel nor a pattern like orders.>";
        } else if (!ChannelExposure.canInclude(name.name())) {
            return "cannot be exposed, because it has a blank or begins with _ or $; remove it";
        } else if (!account.equals(AccountSettings.streaming(values))
                && !values.get(AccountSettings.MORE_STREAMING).contains(account)) {
            return "is in an account without streaming; add " + account + " to streaming.more_accounts";
        }
        boolean hasJetStream = OperatorSettings.areOn(values)
                || accountsWithJetStream.contains(account)
                || (account.equals(Account.GLOBAL) && hasGlobalAccountOnly(values));
        return hasJetStream ? "" : "is in the account " + account + ", which has no JetStream; enable jetstream there";
    }

    /** Completes a sentence that begins with "JetStream"; empty if the other settings allow it. */
    private static String conflict(SettingValues values) {
        if (!values.get(ExternalNatsSettings.NATS_SERVER).isEmpty()) {
            return "needs the NATS server of this node, but an external one is configured; enable JetStream there, or remove nats_server_url";
        } else if (SqlSettings.isStore(values)) {
            return "cannot be stored in an SQL database; set store to FILE, or turn JetStream off";
        } else if (values.get(PartitionSettings.PARTITIONING)) {
            return "cannot be partitioned; remove partitioning, or turn JetStream off";
        } else if (LinkSettings.blocksInUse(values).contains(Section.ROUTES)) {
            return "cannot be shared with the nats-servers of one cluster; remove nats_routes and join them by a leaf link, or turn JetStream off";
        }
        return "";
    }

    private static List<JetStreamAccountLimits> limitsOfAccounts(SettingValues values) {
        return values.get(AccountSettings.ACCOUNTS).accounts().stream()
                .flatMap(account -> Stream.ofNullable(account.jetStream()))
                .sorted(Comparator.comparing(JetStreamAccountLimits::getAccount))
                .toList();
    }

    static JetStreamConfig build(SettingValues values) {
        Map<String, String> defaultDomains = values.get(DefaultDomainSettings.DOMAINS);
        if (!isOn(values)) {
            return new JetStreamConfig(
                    JetStreamSettings.getDefaultInstance(),
                    StepDown.NO_ACCOUNT,
                    PublishBatchLimits.DEFAULTS,
                    false,
                    defaultDomains,
                    "",
                    false,
                    List.of());
        }
        JetStreamSettings.Builder settings = JetStreamSettings.newBuilder()
                .setEnabled(true)
                .setDomain(values.get(DOMAIN))
                .setMaxMemoryBytes(replicatedSize(values.get(MAX_MEMORY)))
                .setMaxStorageBytes(replicatedSize(values.get(MAX_FILE)))
                .setMaxAckPending(values.get(MAX_ACK_PENDING))
                .setMaxRequestBatch(values.get(MAX_REQUEST_BATCH))
                .setDefaultMaxConsumers(values.get(DEFAULT_MAX_CONSUMERS))
                .setMaxDuplicateWindowNanos(values.get(DUPLICATE_WINDOW).toNanos())
                .addAllAccounts(limitsOfAccounts(values))
                .addAllExpose(values.get(EXPOSE))
                .setHomeAccount(AccountSettings.streaming(values));
        if (hasGlobalAccountOnly(values)) {
            settings.addAccounts(AccountLimits.UNLIMITED.toBuilder().setAccount(Account.GLOBAL));
        }
        PublishBatchLimits batches = new PublishBatchLimits(
                values.get(BATCHES_PER_STREAM),
                values.get(BATCHES),
                values.get(BATCH_MESSAGES),
                values.get(BATCH_TIMEOUT).toMillis());
        return new JetStreamConfig(
                settings.build(),
                stepDown(values),
                batches,
                values.get(STRICT_PERMISSIONS),
                defaultDomains,
                values.get(NATS_SERVER_STORE),
                values.get(IS_STORE_IMPLICIT),
                values.get(DEAD_LETTERS));
    }

    private static StepDown stepDown(SettingValues values) {
        if (!values.isSet(ALLOW_STEP_DOWN)) {
            return StepDown.ONLY_ACCOUNT;
        }
        return values.get(ALLOW_STEP_DOWN) ? StepDown.ANY_ACCOUNT : StepDown.NO_ACCOUNT;
    }

    private static long replicatedSize(long configured) {
        return configured == AccountLimits.NO_LIMIT ? 0 : Math.max(AccountLimits.NO_ROOM, configured);
    }

    /** As in nats-server, the global account has JetStream only then. */
    private static boolean hasGlobalAccountOnly(SettingValues values) {
        String system = values.get(AccountSettings.SYSTEM);
        return !OperatorSettings.areOn(values)
                && values.get(AccountSettings.ACCOUNTS).names().stream().allMatch(system::equals);
    }
}
