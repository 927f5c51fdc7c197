package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.NodeConfig.LogFormat;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.StreamingConfig.DeadLetterRule;
import io.stanchion.node.config.security.Authorization;
import io.stanchion.node.config.security.AuthorizationType;
import io.stanchion.node.config.security.OcspCacheType;
import io.stanchion.node.config.security.OcspStaplingType;
import io.stanchion.node.config.security.ProxiesType;
import io.stanchion.node.config.security.TlsType;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All that can be set. This table is what files, command line, help and the printed configuration are made from. */
public final class SettingDefinitions {
    private static final List<Setting<?>> TABLE = new ArrayList<>();

    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final int ANY = Integer.MAX_VALUE;

    public static final Setting<HostPort> LISTEN =
            top("listen", ValueTypes.HOST_PORT, null, "address and port for clients");
    public static final Setting<String> HOST =
            top("host net", ValueTypes.TEXT, "0.0.0.0", "address for clients", "a", "addr", "net");
    public static final Setting<Integer> PORT =
            top("port", ValueTypes.PORT, 4222, "port for clients, -1 for any free one", "p", "port");
    public static final Setting<String> CLIENT_ADVERTISE = top(
            ReloadScope.CLIENTS,
            "client_advertise",
            ValueTypes.TEXT,
            "",
            "host[:port] that clients are told",
            "client_advertise");
    static final Setting<List<Nkey>> PROXIES =
            top(ReloadScope.CLIENTS, "proxies", new ProxiesType(), List.of(), "the keys of trusted NATS proxies");
    static final Setting<Boolean> PROXY_PROTOCOL = top(
            ReloadScope.CLIENTS,
            "proxy_protocol",
            ValueTypes.BOOL,
            false,
            "take the addresses of clients from PROXY headers");
    public static final Setting<String> SERVER_NAME =
            top("server_name", ValueTypes.TEXT, "", "name of this server", "n", "name", "server_name");
    public static final Setting<Boolean> DEBUG =
            top(ReloadScope.LOG, "debug", ValueTypes.BOOL, false, "log what happens to connections", "D", "debug");
    public static final Setting<Boolean> TRACE =
            top(ReloadScope.LOG, "trace trace_verbose", ValueTypes.BOOL, false, "log the protocol", "V", "trace", "VV");
    static final Setting<Integer> MAX_TRACED_MSG_LEN = top(
            ReloadScope.CLIENTS,
            "max_traced_msg_len",
            ValueTypes.count(0, ANY),
            0,
            "bytes of a message that a trace shows, 0 for all",
            "max_traced_msg_len");
    static final Setting<LogFormat> LOG_FORMAT =
            top(ReloadScope.LOG, "log_format", new LogFormatType(), LogFormat.TEXT, "text or json", "log_format");
    static final Setting<Boolean> LOG_TIME =
            top(ReloadScope.LOG, "logtime", ValueTypes.BOOL, true, "times in the log", "T", "logtime");
    static final Setting<Boolean> LOG_TIME_UTC =
            top(ReloadScope.LOG, "logtime_utc", ValueTypes.BOOL, false, "times in the log are UTC", "logtime_utc");
    static final Setting<String> LOG_FILE = top(
            ReloadScope.LOG,
            "log_file logfile",
            ValueTypes.TEXT,
            "",
            "file for the log, instead of the terminal",
            "l",
            "log");
    static final Setting<Long> LOG_SIZE_LIMIT = top(
            ReloadScope.LOG,
            "log_size_limit logfile_size_limit",
            ValueTypes.size(0, Long.MAX_VALUE),
            0L,
            "size at which the log file is rotated, 0 for never",
            "log_size_limit");
    static final Setting<Integer> LOG_FILES_MAX = top(
            ReloadScope.LOG,
            "log_max_num logfile_max_num",
            ValueTypes.count(0, ANY),
            0,
            "log files to keep, 0 for all");
    static final Setting<String> PID_FILE =
            top(ReloadScope.FILES, "pid_file pidfile", ValueTypes.TEXT, "", "file for the process ID", "P", "pid");
    static final Setting<String> PORTS_FILE_DIR = top(
            ReloadScope.FILES,
            "ports_file_dir",
            ValueTypes.TEXT,
            "",
            "directory for a file with the ports in use",
            "ports_file_dir");
    public static final Setting<HostPort> HTTP =
            top("http", ValueTypes.HOST_PORT, null, "address and port for monitoring");
    static final Setting<Integer> HTTP_PORT = top(
            "http_port monitor_port", ValueTypes.PORT, 0, "port for monitoring, off if not given", "m", "http_port");
    public static final Setting<HostPort> HTTPS =
            top("https", ValueTypes.HOST_PORT, null, "address and port for monitoring over TLS");
    static final Setting<Integer> HTTPS_PORT =
            top("https_port", ValueTypes.PORT, 0, "port for monitoring over TLS, off if not given", "ms", "https_port");
    static final Setting<String> HTTP_BASE_PATH =
            top("http_base_path", new BasePathType(), "", "prefix of all paths of the monitoring port");
    static final Setting<Integer> METRICS_MAX = top(
            "metrics_max",
            ValueTypes.count(0, ANY),
            1_000,
            "channels and subscriptions that have metrics of their own");
    static final Setting<Authorization> AUTHORIZATION = top(
            ReloadScope.CLIENTS,
            "authorization",
            new AuthorizationType(),
            null,
            "who may connect, and what each may do");
    static final Setting<String> NO_AUTH_USER =
            top(ReloadScope.CLIENTS, "no_auth_user", ValueTypes.TEXT, "", "user that clients without a login become");
    static final Setting<TlsSettings> TLS = top(
            ReloadScope.CLIENTS,
            "tls",
            new TlsType(TlsType.Port.CLIENTS),
            TlsSettings.OFF,
            "certificate of this server, and of its clients");
    static final Setting<OcspSettings.Stapling> OCSP = top(
            ReloadScope.CLIENTS,
            "ocsp",
            new OcspStaplingType(),
            OcspSettings.Stapling.DEFAULTS,
            "OCSP stapling for the certificates of this server");
    static final Setting<OcspSettings.Cache> OCSP_CACHE = top(
            ReloadScope.CLIENTS,
            "ocsp_cache",
            new OcspCacheType(),
            OcspSettings.Cache.DEFAULTS,
            "cache for the responses of ocsp_peer");
    static final Setting<Boolean> ALLOW_NON_TLS = top(
            ReloadScope.CLIENTS,
            "allow_non_tls",
            ValueTypes.BOOL,
            false,
            "clients may connect without TLS although there is tls");
    static final Setting<Boolean> TLS_ON =
            top("", ValueTypes.BOOL, false, "TLS for clients; needs the next two", "tls");
    static final Setting<String> TLS_CERT =
            top("", ValueTypes.TEXT, "", "file with this server's certificate", "tlscert");
    static final Setting<String> TLS_KEY =
            top("", ValueTypes.TEXT, "", "file with the key of this certificate", "tlskey");
    static final Setting<Boolean> TLS_VERIFY =
            top("", ValueTypes.BOOL, false, "clients must present a certificate", "tlsverify");
    static final Setting<String> TLS_CA =
            top("", ValueTypes.TEXT, "", "file with the authorities that sign it", "tlscacert");
    static final Setting<Integer> MAX_CONNECTIONS =
            top(ReloadScope.CLIENTS, "max_connections max_conn", ValueTypes.count(1, ANY), 65_536, "clients at a time");
    static final Setting<Integer> MAX_SUBSCRIPTIONS = top(
            "max_subscriptions max_subs",
            ValueTypes.count(0, ANY),
            0,
            "subscriptions of one connection, 0 for no limit");
    static final Setting<Integer> MAX_SUB_TOKENS = top(
            "max_sub_tokens max_subscription_tokens",
            ValueTypes.count(0, ANY),
            0,
            "tokens in a subject, 0 for no limit");
    static final Setting<Long> MAX_CONTROL_LINE = top(
            ReloadScope.CLIENTS, "max_control_line", ValueTypes.size(64, ANY), 4 * KIB, "length of a protocol line");
    static final Setting<Long> MAX_PAYLOAD =
            top(ReloadScope.CLIENTS, "max_payload", ValueTypes.size(1, ANY), 1 * MIB, "size of a message");
    static final Setting<Long> MAX_PENDING =
            top("max_pending", ValueTypes.size(1, Long.MAX_VALUE), 64 * MIB, "bytes that wait for one client");
    static final Setting<Duration> WRITE_DEADLINE = top(
            ReloadScope.CLIENTS,
            "write_deadline",
            ValueTypes.duration(Duration.ofMillis(1)),
            Duration.ofSeconds(10),
            "for a client to take its bytes");
    static final Setting<Boolean> WRITE_TIMEOUT =
            top("write_timeout", new WriteTimeoutType(false), false, "retry keeps a client that reads slowly");
    static final Setting<Boolean> NO_HEADER_SUPPORT =
            top("no_header_support", ValueTypes.BOOL, false, "clients neither send nor receive headers");
    static final Setting<Duration> PING_INTERVAL = top(
            ReloadScope.CLIENTS,
            "ping_interval",
            ValueTypes.duration(Duration.ofMillis(1)),
            Duration.ofMinutes(2),
            "between two pings");
    static final Setting<Integer> PING_MAX =
            top(ReloadScope.CLIENTS, "ping_max", ValueTypes.count(0, ANY), 2, "unanswered pings");
    static final Setting<Duration> LAME_DUCK_DURATION = top(
            "lame_duck_duration",
            ValueTypes.duration(Duration.ofMillis(1)),
            Duration.ofSeconds(2),
            "from the first word about a stop until the last client is parted with");
    static final Setting<Duration> LAME_DUCK_GRACE_PERIOD = top(
            "lame_duck_grace_period",
            ValueTypes.duration(Duration.ZERO),
            Duration.ofMillis(250),
            "of this, before the first client is parted with");

    static {
        TABLE.addAll(SyslogSettings.ALL);
        TABLE.add(AdminAuthSettings.HTTP_ADMINS);
        TABLE.addAll(AccountSettings.ALL);
        TABLE.addAll(OperatorSettings.ALL);
        TABLE.addAll(AuthCalloutSettings.ALL);
        TABLE.addAll(WebSocketSettings.ALL);
        TABLE.addAll(MqttSettings.ALL);
        TABLE.addAll(JetStreamBlock.ALL);
        TABLE.add(DefaultDomainSettings.DOMAINS);
    }

    public static final Setting<String> CLUSTER_ID = streaming(
            "id cluster_id cid",
            ValueTypes.CLUSTER_NAME,
            "test-cluster",
            "cluster ID of streaming clients",
            "cid",
            "cluster_id");
    public static final Setting<String> DIR =
            streaming("dir datastore", ValueTypes.TEXT, "", "directory for all data", "dir");
    public static final Setting<String> STORE = streaming(
            "store store_type storetype st",
            ValueTypes.STORE,
            ServerModeValidator.FILE,
            "FILE, MEMORY or SQL",
            "st",
            "store");
    public static final Setting<String> DISCOVER_PREFIX =
            streaming("discover_prefix", ValueTypes.TEXT, "_STAN.discover", "subject of connect requests");
    static final Setting<Duration> HB_INTERVAL = streaming(
            ReloadScope.LEADER,
            "hb_interval hbi server_to_client_hb_interval",
            ValueTypes.duration(Duration.ZERO),
            Duration.ofSeconds(30),
            "between two heartbeats",
            "hbi",
            "hb_interval");
    static final Setting<Duration> HB_TIMEOUT = streaming(
            ReloadScope.LEADER,
            "hb_timeout hbt server_to_client_hb_timeout",
            ValueTypes.duration(Duration.ZERO),
            Duration.ofSeconds(10),
            "for a client to answer a heartbeat",
            "hbt",
            "hb_timeout");
    static final Setting<Integer> HB_FAIL_COUNT = streaming(
            ReloadScope.LEADER,
            "hb_fail_count hbf server_to_client_hb_fail_count",
            ValueTypes.count(0, ANY),
            10,
            "missed heartbeats that are forgiven",
            "hbf",
            "hb_fail_count");
    static final Setting<Boolean> REPLACE_DURABLE = streaming(
            ReloadScope.LEADER,
            "replace_durable replace_durables replace_duplicate_durable replace_duplicate_durables",
            ValueTypes.BOOL,
            false,
            "a durable subscribed again replaces the old one",
            "replace_durable");
    static final Setting<Boolean> SERVE_LINKS =
            streaming("serve_links", ValueTypes.BOOL, true, "serve the streaming clients behind links");
    static final Setting<Boolean> QUEUE_GROUP_PREFETCH = streaming(
            ReloadScope.LEADER,
            "queue_group_prefetch",
            ValueTypes.BOOL,
            true,
            "prefetch messages for fast members of queue groups");
    public static final Setting<List<DeadLetterRule>> DEAD_LETTERS = streaming(
            ReloadScope.LEADER,
            "dead_letters",
            new DeadLettersType(),
            List.of(),
            "how often messages are delivered without an ack, and where they go then");
    public static final Setting<Boolean> WAIT_FOR_IMPORT = streaming(
            "wait_for_import", ValueTypes.BOOL, false, "serve no client until an import has ended", "wait_for_import");
    static final Setting<Boolean> ENCRYPT =
            streaming("encrypt", ValueTypes.BOOL, false, "encrypt all data on disk", "encrypt");
    static final Setting<String> ENCRYPTION_CIPHER = streaming(
            "encryption_cipher", EncryptionSettings.CIPHER, "AUTO", "AES, CHACHA or auto", "encryption_cipher");
    static final Setting<Secret> ENCRYPTION_KEY = streaming(
            "encryption_key",
            ValueTypes.SECRET,
            Secret.NONE,
            "key for encrypt; better in the environment: NATS_STREAMING_ENCRYPTION_KEY",
            "encryption_key");
    static final Setting<Boolean> SD = streaming(
            ReloadScope.LOG, "sd stan_debug", ValueTypes.BOOL, false, "log what streaming does", "SD", "stan_debug");
    static final Setting<Boolean> SV = streaming(
            ReloadScope.LOG, "sv stan_trace", ValueTypes.BOOL, false, "log each streaming request", "SV", "stan_trace");
    static final Setting<Long> BATCH_BYTES =
            streaming("batch_bytes", ValueTypes.size(1 * KIB, 2 * MIB), 512 * KIB, "size of a log entry");
    static final Setting<Integer> BATCH_COMMANDS =
            streaming("batch_commands", ValueTypes.count(1, 100_000), 1_000, "messages or requests in a log entry");
    static final Setting<Integer> IO_BATCH_SIZE = streaming(
            "", ValueTypes.count(1, 100_000), null, "the same as batch_commands in the file", "io_batch_size");
    static final Setting<Integer> BATCHES_IN_FLIGHT =
            streaming("batches_in_flight", ValueTypes.count(1, 8), 3, "log entries of one node under way");
    static final Setting<Long> PARKED_BYTES = streaming(
            "parked_bytes",
            ValueTypes.size(1 * MIB, Long.MAX_VALUE),
            null,
            "waiting while there is no leader; 1/64 of the heap, up to 32MB, if not given");
    static final Setting<Long> MAX_MEMORY = streaming(
            ReloadScope.LEADER,
            "max_memory",
            ValueTypes.size(1 * MIB, Long.MAX_VALUE),
            null,
            "for sessions, channels and subscriptions; a quarter to a third of the heap if not given");
    static final Setting<Long> RAFT_LOG_BUDGET = streaming(
            "raft_log_budget", ValueTypes.size(64 * MIB, Long.MAX_VALUE), 1 * GIB, "size of the Raft log on disk");

    static final Setting<Long> DISK_FREE_MIN = streaming(
            "disk_free_min",
            ValueTypes.size(0, Long.MAX_VALUE),
            256 * MIB,
            "nothing can be published while less is free; 5% of the disk at most");
    static final Setting<Duration> SCRUB_INTERVAL = streaming(
            "scrub_interval",
            ValueTypes.duration(Duration.ZERO),
            Duration.ofDays(1),
            "between two scrubs, which read all data to find corruption; 0 for none");
    static final Setting<Long> SCRUB_RATE =
            streaming("scrub_rate", ValueTypes.size(64 * KIB, Long.MAX_VALUE), 8 * MIB, "how fast, per second");

    static final Setting<Boolean> TRUNCATE_BAD_EOF = add(
            Section.FILE_OPTIONS,
            ReloadScope.RESTART,
            "truncate_bad_eof",
            ValueTypes.BOOL,
            false,
            "cut the log off where its end can't be read; may lose what was acknowledged",
            "file_truncate_bad_eof");

    static {
        TABLE.addAll(FaultToleranceSettings.ALL);
        TABLE.addAll(ExternalNatsSettings.ALL);
        TABLE.add(PartitionSettings.PARTITIONING);
        TABLE.addAll(StoreLimitSettings.ALL);
        TABLE.addAll(SqlSettings.ALL);
        TABLE.addAll(TieredStorageSettings.ALL);
    }

    /** Only for tests, which cannot wait for seconds. Not documented. */
    public static final Setting<Boolean> ACK_WAIT_MILLIS =
            streaming("ack_wait_millis", ValueTypes.BOOL, null, "ack waits below 0 are milliseconds");

    static {
        TABLE.addAll(ClusterSettings.ALL);
        TABLE.addAll(LinkSettings.ALL);
    }

    /** All of them, in the order of this table. */
    public static final List<Setting<?>> ALL = List.copyOf(TABLE);

    /** 0 selects the default of these keys, in any block: as in nats-server, or as {@code -t} prints it. */
    private static final Set<String> DEFAULT_IF_ZERO = Set.of(
            "max_payload",
            "max_pending",
            "max_control_line",
            "ping_interval",
            "ping_max",
            "write_deadline",
            "reconnect",
            "dial_timeout",
            "handshake_timeout",
            "peer_port",
            "raft_port",
            "election_timeout_first");

    /** These limits are off by default, and nats-server also takes -1 for that. */
    private static final Set<Setting<?>> OFF_IF_NEGATIVE = Set.of(
            MAX_SUBSCRIPTIONS,
            MAX_TRACED_MSG_LEN,
            JetStreamBlock.MAX_ACK_PENDING,
            JetStreamBlock.MAX_REQUEST_BATCH,
            JetStreamBlock.DEFAULT_MAX_CONSUMERS);

    /** Blocks inside of blocks. */
    private static final Map<Section, Map<String, Section>> BLOCKS = Map.of(
            Section.TOP,
            Map.of(
                    "streaming",
                    Section.STREAMING,
                    "websocket",
                    Section.WEBSOCKET,
                    "mqtt",
                    Section.MQTT,
                    "tiered_storage",
                    Section.TIERED_STORAGE,
                    "ws",
                    Section.WEBSOCKET,
                    "jetstream",
                    Section.JETSTREAM,
                    "leafnodes",
                    Section.LEAFNODES,
                    "leaf",
                    Section.LEAFNODES,
                    "gateway",
                    Section.GATEWAY),
            Section.WEBSOCKET,
            Map.of(),
            Section.JETSTREAM,
            Map.of("limits", Section.JETSTREAM_LIMITS),
            Section.JETSTREAM_LIMITS,
            Map.of("batch", Section.JETSTREAM_BATCH),
            Section.STREAMING,
            Map.of(
                    "store_limits",
                    Section.STORE_LIMITS,
                    "limits",
                    Section.STORE_LIMITS,
                    "storelimits",
                    Section.STORE_LIMITS,
                    "file_options",
                    Section.FILE_OPTIONS,
                    "file",
                    Section.FILE_OPTIONS,
                    "sql_options",
                    Section.SQL_OPTIONS,
                    "sql",
                    Section.SQL_OPTIONS,
                    "sql_mirror",
                    Section.SQL_MIRROR,
                    "cluster",
                    Section.CLUSTER,
                    "tls",
                    Section.STREAMING_TLS),
            Section.STREAMING_TLS,
            Map.of(),
            Section.STORE_LIMITS,
            Map.of(),
            Section.CLUSTER,
            Map.of("tls", Section.CLUSTER_TLS),
            Section.CLUSTER_TLS,
            Map.of());

    private SettingDefinitions() {}

    public static Optional<Setting<?>> byName(Section section, String key) {
        String name = key.toLowerCase(Locale.ROOT);
        return ALL.stream()
                .filter(setting ->
                        setting.section() == section && setting.names().contains(name))
                .findFirst();
    }

    /** Whether this value in a file means the same as no value. */
    static boolean selectsDefault(Setting<?> setting, ConfigValue value) {
        return (DEFAULT_IF_ZERO.contains(setting.name()) && FeaturePredicate.isZero(value))
                || (OFF_IF_NEGATIVE.contains(setting) && "-1".equals(value.text()));
    }

    /** Null if this is no block. */
    static @Nullable Section blockIn(Section section, String key) {
        return BLOCKS.getOrDefault(section, Map.of()).get(key);
    }

    static List<String> blockNamesIn(Section section) {
        return BLOCKS.getOrDefault(section, Map.of()).keySet().stream().sorted().toList();
    }

    /** The ports of a node besides those for the other nodes, each with the words that complete "the port for". */
    public static Map<Setting<Integer>, String> ports() {
        Map<Setting<Integer>, String> ports = new LinkedHashMap<>();
        ports.put(PORT, "clients");
        ports.put(WebSocketSettings.PORT, "WebSockets");
        ports.put(MqttSettings.PORT, "MQTT");
        ports.put(HTTP_PORT, "monitoring");
        ports.put(HTTPS_PORT, "monitoring");
        ports.putAll(LinkSettings.ports());
        return ports;
    }

    static Optional<Setting<?>> byFlag(String flag) {
        return ALL.stream().filter(setting -> setting.flags().contains(flag)).findFirst();
    }

    private static <T> Setting<T> top(
            String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return add(Section.TOP, ReloadScope.RESTART, names, type, preset, about, flags);
    }

    private static <T> Setting<T> top(
            ReloadScope scope, String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return add(Section.TOP, scope, names, type, preset, about, flags);
    }

    private static <T> Setting<T> streaming(
            String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return add(Section.STREAMING, ReloadScope.RESTART, names, type, preset, about, flags);
    }

    private static <T> Setting<T> streaming(
            ReloadScope scope, String names, ValueType<T> type, @Nullable T preset, String about, String... flags) {
        return add(Section.STREAMING, scope, names, type, preset, about, flags);
    }

    private static <T> Setting<T> add(
            Section section,
            ReloadScope scope,
            String names,
            ValueType<T> type,
            @Nullable T preset,
            String about,
            String... flags) {
        Setting<T> setting = Setting.of(section, scope, names, type, preset, about, flags);
        TABLE.add(setting);
        return setting;
    }
}
