package io.stanchion.node.sql;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates the data source names of lib/pq: {@code host=h dbname=d user=u} and {@code postgres://u:p@h/d?sslmode=disable}. */
final class PostgresDsnParser {
    private static final Pattern URL_FORM = Pattern.compile(
            "postgres(?:ql)?://(?:([^:/?]*)(?::([^/?]*))?@)?(?:\\[([^\\]]*)]|([^:/?@]*))(?::(\\d*))?(?:/([^?@]*))?(?:\\?(.*))?");
    private static final Pattern PAIR =
            Pattern.compile("\\G\\s*([\\w.]+)\\s*=\\s*(?:'((?:\\\\.|[^'\\\\])*+)'|(?!')((?:\\\\.|[^\\s\\\\])*+))\\s*");

    /** The variables that supply what a source leaves out. */
    private static final Map<String, String> VARIABLES = Map.ofEntries(
            Map.entry("PGHOST", "host"),
            Map.entry("PGPORT", "port"),
            Map.entry("PGDATABASE", "dbname"),
            Map.entry("PGUSER", "user"),
            Map.entry("PGPASSWORD", "password"),
            Map.entry("PGOPTIONS", "options"),
            Map.entry("PGAPPNAME", "application_name"),
            Map.entry("PGSSLMODE", "sslmode"),
            Map.entry("PGSSLCERT", "sslcert"),
            Map.entry("PGSSLKEY", "sslkey"),
            Map.entry("PGSSLROOTCERT", "sslrootcert"),
            Map.entry("PGCONNECT_TIMEOUT", "connect_timeout"));

    private static final List<String> SSL_MODES =
            List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

    private final Map<String, String> options = new LinkedHashMap<>();

    private PostgresDsnParser() {}

    static boolean isUrl(String source) {
        return source.startsWith("postgres://") || source.startsWith("postgresql://");
    }

    /** @throws IllegalArgumentException if the source is malformed, or asks for what JDBC cannot do */
    static SqlSource parse(String source, Map<String, String> environment) {
        PostgresDsnParser parsed = new PostgresDsnParser();
        VARIABLES.forEach((variable, option) -> parsed.put(option, environment.get(variable)));
        if (isUrl(source)) {
            parsed.readUrl(source);
        } else {
            parsed.readPairs(source);
        }
        return parsed.translate();
    }

    private void put(String option, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            options.put(option.toLowerCase(Locale.ROOT), value);
        }
    }

    private void readUrl(String source) {
        Matcher url = URL_FORM.matcher(source);
        if (!url.matches()) {
            throw new IllegalArgumentException(
                    "the SQL source is no URL like postgres://user:password@host:5432/database;"
                            + " write special characters of the password with %");
        }
        List<String> parts = List.of("user", "password", "host", "host", "port", "dbname");
        for (int i = 0; i < parts.size(); i++) {
            String part = url.group(i + 1);
            put(parts.get(i), part == null ? null : JdbcTarget.unescape(part.replace("+", "%2B")));
        }
        JdbcTarget.query(Objects.requireNonNullElse(url.group(7), "")).forEach(this::put);
    }

    private void readPairs(String source) {
        Matcher pair = PAIR.matcher(source);
        int end = 0;
        while (pair.find()) {
            put(pair.group(1), pair.group(pair.group(2) != null ? 2 : 3).replaceAll("\\\\(.)", "$1"));
            end = pair.end();
        }
        if (end < source.length()) {
            throw new IllegalArgumentException("the SQL source is malformed at character " + (end + 1)
                    + "; write it like \"host=db dbname=stan user=stan password='a b'\", or as a postgres:// URL");
        }
    }

    private String take(String option, String otherwise) {
        return Objects.requireNonNullElse(options.remove(option), otherwise);
    }

    private SqlSource translate() {
        String host = take("host", "localhost");
        if (host.startsWith("/") || host.startsWith("@")) {
            throw new IllegalArgumentException(SqlSource.NO_UNIX_SOCKETS + "host=localhost");
        }
        String address = JdbcTarget.address(host, take("port", "5432"));
        String user = take("user", System.getProperty("user.name", ""));
        String database = take("dbname", user);
        Map<String, String> properties = new HashMap<>();
        properties.put("user", user);
        properties.put("ApplicationName", take("application_name", take("fallback_application_name", "stanchion")));
        properties.put("tcpKeepAlive", "true");
        properties.put("reWriteBatchedInserts", "true");
        properties.put("logServerErrorDetail", "false"); // errors would quote payloads
        translateTimeouts(properties);
        translateTls(properties);
        if (options.containsKey("password")) {
            properties.put("password", take("password", ""));
        }
        translateServerParameters(properties);
        String url = "jdbc:postgresql://" + address + "/" + URLEncoder.encode(database, StandardCharsets.UTF_8);
        return new SqlSource(
                SqlDialect.POSTGRES,
                "postgres://" + user + "@" + address + "/" + database,
                List.of(new JdbcTarget(url, properties)));
    }

    /** nats-streaming-server adds readTimeout and writeTimeout to the options of lib/pq. JDBC has no timeout for writes. */
    private void translateTimeouts(Map<String, String> properties) {
        String connect = take("connect_timeout", Long.toString(JdbcTarget.CONNECT_TIMEOUT.toSeconds()));
        if (!connect.matches("\\d{1,6}")) {
            throw new IllegalArgumentException("connect_timeout in the SQL source must be a number of seconds");
        }
        properties.put("connectTimeout", connect);
        properties.put("loginTimeout", connect);
        long read = JdbcTarget.duration("readTimeout", take("readtimeout", "0"), TimeUnit.SECONDS);
        properties.put("socketTimeout", Long.toString(read));
        options.remove("writetimeout");
    }

    /** Unlike JDBC, lib/pq requires TLS by default, and checks the issuer whenever it is given a root certificate. */
    private void translateTls(Map<String, String> properties) {
        String mode = take("sslmode", "require");
        if (!SSL_MODES.contains(mode)) {
            throw new IllegalArgumentException(
                    "sslmode in the SQL source must be one of " + String.join(", ", SSL_MODES));
        } else if (take("sslinline", "false").equals("true")) {
            throw new IllegalArgumentException(
                    "sslinline in the SQL source is not supported; put the certificates into files");
        }
        boolean hasRoot = options.containsKey("sslrootcert");
        properties.put("sslmode", mode.equals("require") && hasRoot ? "verify-ca" : mode);
        if (mode.startsWith("verify-") && !hasRoot && !options.containsKey("sslcert")) {
            properties.put("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory"); // the system's root certificates
        }
        for (String option : List.of("sslrootcert", "sslcert", "sslkey", "sslpassword")) {
            if (options.containsKey(option)) {
                properties.put(option, take(option, ""));
            }
        }
    }

    /** lib/pq passes all options that it does not know to the server, such as search_path. */
    private void translateServerParameters(Map<String, String> properties) {
        List.of("sslsni", "binary_parameters", "disable_prepared_binary_result", "client_encoding", "datestyle")
                .forEach(options::remove);
        StringBuilder arguments = new StringBuilder(take("options", ""));
        options.forEach((name, value) ->
                arguments.append(" -c ").append(name).append('=').append(value.replaceAll("[\\\\ ]", "\\\\$0")));
        if (!arguments.isEmpty()) {
            properties.put("options", arguments.toString().strip());
        }
    }
}
