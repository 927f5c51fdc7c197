package io.stanchion.node.config.settings;

import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Every setting of nats-server and nats-streaming-server that has no effect here, with the reason and the remedy. */
public final class UnsupportedSettings {
    private static final String DATABASE = "no effect here: messages are in a database that needs no such tuning";
    private static final String ONE_LOG =
            "no effect here: nodes share one log, and it is cut by size; see raft_log_budget";

    private static final List<UnsupportedSetting<?>> ALL = new ArrayList<>();

    static {
        server();
        security();
        jetStream();
        otherProtocols();
        links();
        streaming();
        cluster();
        files();
        sql();
    }

    private UnsupportedSettings() {}

    public static Optional<UnsupportedSetting<?>> byName(Section section, String key) {
        String name = key.toLowerCase(Locale.ROOT);
        return ALL.stream()
                .filter(unsupported -> unsupported.setting().section() == section
                        && unsupported.setting().names().contains(name))
                .findFirst();
    }

    /** Every setting that is recognized, the supported ones first. */
    static Stream<Setting<?>> withSupported() {
        return Stream.concat(SettingDefinitions.ALL.stream(), ALL.stream().map(UnsupportedSetting::setting));
    }

    static Optional<UnsupportedSetting<?>> byFlag(String flag) {
        return ALL.stream()
                .filter(unsupported -> unsupported.setting().flags().contains(flag))
                .findFirst();
    }

    public static List<UnsupportedSetting<?>> all() {
        return List.copyOf(ALL);
    }

    /** Reports a flag if it is one of these settings. */
    public static <T> void check(Setting<T> setting, T value, String flag, ConfigErrors errors) {
        for (UnsupportedSetting<?> unsupported : ALL) {
            if (unsupported.setting().equals(setting)) {
                @SuppressWarnings("unchecked") // equal settings take equal values
                UnsupportedSetting<T> found = (UnsupportedSetting<T>) unsupported;
                found.check(value, SourceLocation.flag(flag), flag, errors);
            }
        }
    }

    private static void server() {
        warn(Section.TOP, "server_metadata", ValueTypes.ANYTHING, "no effect here: nothing shows it");
        warn(Section.TOP, "trace_headers", ValueTypes.BOOL, "no effect here: traces show headers with the message");
        warn(
                Section.TOP,
                "no_fast_producer_stall max_closed_clients connect_error_reports reconnect_error_reports"
                        + " disable_sublist_cache no_sublist_cache feature_flags",
                ValueTypes.ANYTHING,
                "no effect here: this server has nothing to tune there");
        warn(
                Section.TOP,
                "prof_port prof_block_rate",
                ValueTypes.ANYTHING,
                "no effect here: profile the JVM instead, for example with jcmd PID JFR.start",
                "profile");
    }

    private static void security() {
        warn(
                Section.TOP,
                "no_system_account no_system no_sys_acc",
                ValueTypes.ANYTHING,
                "no effect here: the system account always exists");
    }

    private static void jetStream() {
        ValueType<ConfigValue> any = ValueTypes.ANYTHING;
        Section in = Section.JETSTREAM;
        refuse(in, "tpm", any, asked("the key cannot come from a TPM; remove it, and set key"));
        warn(
                in,
                "prev_key prev_ek prev_encryption_key",
                any,
                asked("no effect here: a data directory keeps the key of its first start"));
        warn(in, "cipher", any, "no effect here: see encryption_cipher in the block streaming");
        warn(in, "sync sync_interval", any, "no effect here: what is acknowledged is always forced to disk");
        warn(in, "strict", ValueTypes.BOOL, on("no effect here: unknown fields of requests are ignored"));
        warn(
                in,
                "max_buffered_size max_buffered_msgs request_queue_limit info_queue_limit",
                any,
                "no effect here: requests are limited by the memory that they take");
        warn(in, "max_concurrent_io", any, DATABASE);
        String oneGroup = "no effect here: all streams share one log, and every node stores them";
        warn(
                in,
                "unique_tag extension_hint max_outstanding_catchup compress_ok meta_compact meta_compact_size meta_compact_sync",
                any,
                oneGroup);
        warn(Section.JETSTREAM_LIMITS, "max_ha_assets", any, oneGroup);
    }

    private static void otherProtocols() {
        warn(
                Section.MQTT,
                "consumer_replicas consumer_memory_storage",
                ValueTypes.ANYTHING,
                "no effect here: every node stores every consumer on disk");
        // Accepted silently: ServerModeValidator validates them together with other settings.
        ALL.add(new UnsupportedSetting<>(ServerModeValidator.NATS_CLUSTER, false, always("")));
        ALL.add(new UnsupportedSetting<>(ServerModeValidator.ROUTES, false, always("")));
        ALL.add(new UnsupportedSetting<>(ServerModeValidator.NATS_CLUSTER_LISTEN, false, always("")));
        ALL.add(new UnsupportedSetting<>(ServerModeValidator.NATS_CLUSTER_ADVERTISE, false, always("")));
    }

    private static void links() {
        ValueType<ConfigValue> any = ValueTypes.ANYTHING;
        for (Section in : List.of(Section.LEAFNODES, Section.ROUTES)) {
            warn(in, "compression", any, asked("no effect here: links are not compressed"));
        }
        warn(Section.ROUTES, "pool_size accounts", any, "no effect here: one connection carries all accounts");
        warn(Section.ROUTES, "connect_backoff", ValueTypes.BOOL, on("no effect here: routes are dialled every second"));
    }

    private static void streaming() {
        warnFlag(
                "io_sleep_time",
                ValueTypes.NUMBER,
                "no effect here: a batch takes what has arrived and does not wait for more");
    }

    private static void cluster() {
        Section in = Section.CLUSTER;
        warn(
                in,
                "log_path",
                ValueTypes.TEXT,
                "no effect here: the Raft log is in the subdirectory raft of dir",
                "cluster_log_path");
        ValueType<Long> number = ValueTypes.NUMBER;
        warn(in, "log_cache_size", number, "no effect here: the memory for the log is fixed", "cluster_log_cache_size");
        warn(in, "log_snapshots", number, ONE_LOG, "cluster_log_snapshots");
        warn(in, "trailing_logs", number, ONE_LOG, "cluster_trailing_logs");
        warn(
                in,
                "sync",
                ValueTypes.BOOL,
                off("no effect here: what is acknowledged is forced to the disks of a majority"),
                "cluster_sync");
        warn(
                in,
                "proceed_on_restore_failure",
                ValueTypes.BOOL,
                on("no effect here: if a node cannot restore its state, the other nodes serve the clients"),
                "cluster_proceed_on_restore_failure");
        ValueType<Duration> time = ValueTypes.TIME;
        warn(
                in,
                "raft_election_timeout",
                time,
                "no effect here: use raft_heartbeat_timeout, or election_timeout_min and _max");
        warn(in, "raft_lease_timeout", time, "no effect here: a leader's lease follows from the election timeout");
        warn(in, "raft_commit_timeout", time, "no effect here: commits are announced at once");
        warn(
                in,
                "bolt_free_list_sync bolt_free_list_map",
                ValueTypes.BOOL,
                "no effect here: the Raft log is not a database");
        Section tls = Section.CLUSTER_TLS;
        warn(tls, "verify", ValueTypes.BOOL, off("no effect here: nodes always verify each other"));
        warn(tls, "timeout", ValueTypes.TIME, "no effect here: a handshake may take 10s");
        warn(in, "nodes_connections", ValueTypes.BOOL, "no effect here: nodes use dedicated connections to each other");
    }

    private static void files() {
        Section in = Section.FILE_OPTIONS;
        ValueType<Long> number = ValueTypes.NUMBER;
        ValueType<Long> bytes = ValueTypes.SIZE;
        ValueType<Duration> time = ValueTypes.TIME;
        warn(in, "compact compact_enabled", ValueTypes.BOOL, DATABASE, "file_compact_enabled");
        warn(in, "compact_fragmentation compact_frag", number, DATABASE, "file_compact_frag");
        warn(in, "compact_interval", number, DATABASE, "file_compact_interval");
        warn(in, "compact_min_size", bytes, DATABASE, "file_compact_min_size");
        warn(in, "buffer_size", bytes, DATABASE, "file_buffer_size");
        warn(in, "crc do_crc", ValueTypes.BOOL, off("no effect here: checksums are always verified"), "file_crc");
        warn(in, "crc_poly", bytes, "no effect here: the checksums use another algorithm", "file_crc_poly");
        String synced = "no effect here: what is acknowledged is always forced to disk";
        warn(in, "sync_on_flush sync do_sync", ValueTypes.BOOL, off(synced), "file_sync");
        warn(in, "slice_max_msgs slice_max_count slice_msgs slice_count", number, DATABASE, "file_slice_max_msgs");
        warn(in, "slice_max_bytes slice_max_size slice_bytes slice_size", bytes, DATABASE, "file_slice_max_bytes");
        warn(in, "slice_max_age slice_age slice_max_time slice_time_limit", time, DATABASE, "file_slice_max_age");
        warn(
                in,
                "slice_archive_script slice_archive slice_script",
                ValueTypes.TEXT,
                "no effect here: there are no segment files to archive; a durable subscriber can keep what it receives",
                "file_slice_archive_script");
        warn(in, "file_descriptors_limit fds_limit", number, DATABASE, "file_fds_limit");
        warn(in, "parallel_recovery", number, DATABASE, "file_parallel_recovery");
        warn(in, "read_buffer_size file_read_buffer_size", bytes, DATABASE, "file_read_buffer_size");
        warn(in, "auto_sync file_auto_sync", time, synced, "file_auto_sync");
    }

    private static void sql() {
        Section in = Section.SQL_OPTIONS;
        ValueType<Long> number = ValueTypes.NUMBER;
        String committed = "no effect here: each message is committed before it is acknowledged or delivered";
        warn(in, "no_caching", ValueTypes.BOOL, committed, "sql_no_caching");
        warn(in, "max_open_conns max_conns", number, "no effect here: two connections are used", "sql_max_open_conns");
        warn(in, "bulk_insert_limit", number, "no effect here: inserts are always batched", "sql_bulk_insert_limit");
    }

    private static Function<Boolean, String> on(String remark) {
        return value -> value ? remark : "";
    }

    private static Function<Boolean, String> off(String remark) {
        return value -> value ? "" : remark;
    }

    /** @param idle the keys of a block that have no effect on their own */
    private static Function<ConfigValue, String> asked(String remark, String... idle) {
        return value -> FeaturePredicate.isOff(value, idle) ? "" : remark;
    }

    private static <T> Function<T, String> always(String remark) {
        return value -> remark;
    }

    private static <T> void warn(Section section, String names, ValueType<T> type, String remark, String... flags) {
        warn(section, names, type, always(remark), flags);
    }

    private static <T> void warn(
            Section section, String names, ValueType<T> type, Function<T, String> remark, String... flags) {
        add(section, names, type, false, remark, flags);
    }

    private static <T> void refuse(
            Section section, String names, ValueType<T> type, Function<T, String> remark, String... flags) {
        add(section, names, type, true, remark, flags);
    }

    private static <T> void warnFlag(String names, ValueType<T> type, String remark) {
        add(Section.TOP, "", type, false, always(remark), names.split(" "));
    }

    private static <T> void add(
            Section section,
            String names,
            ValueType<T> type,
            boolean refused,
            Function<T, String> remark,
            String... flags) {
        ALL.add(new UnsupportedSetting<>(Setting.of(section, names, type, null, "", flags), refused, remark));
    }
}
