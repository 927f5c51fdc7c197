package io.stanchion.node.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates the data source names of go-sql-driver/mysql, {@code u:p@tcp(h:3306)/d?tls=true}, for the drivers of MariaDB and MySQL. */
final class MySqlDsnParser {
    /** The password is not escaped: it ends at the last at sign before the last slash. */
    private static final Pattern FORM =
            Pattern.compile("(?:([^:]*)(?::(.*))?@)?(\\w*)(?:\\(([^)]*)\\))?/([^/?@]*)(?:\\?([^/]*))?", Pattern.DOTALL);

    private static final Pattern ADDRESS = Pattern.compile("(?:\\[(.*)]|([^:]*))(?::(.*))?");

    /** Options of the Go driver that change nothing for the statements of a store. Unknown options are system variables. */
    private static final Set<String> IGNORED = Set.of(
            "allowAllFiles",
            "allowCleartextPasswords",
            "allowNativePasswords",
            "allowOldPasswords",
            "charset",
            "checkConnLiveness",
            "clientFoundRows",
            "collation",
            "columnsWithAlias",
            "interpolateParams",
            "loc",
            "maxAllowedPacket",
            "multiStatements",
            "parseTime",
            "rejectReadOnly",
            "writeTimeout");

    private static final Set<String> TRANSLATED = Set.of("tls", "allowFallbackToPlaintext", "timeout", "readTimeout");

    private enum Tls {
        OFF("disable", "DISABLED"),
        PREFERRED("trust", "PREFERRED"),
        UNVERIFIED("trust", "REQUIRED"),
        VERIFIED("verify-full", "VERIFY_IDENTITY");

        final String inMariaDb;
        final String inMySql;

        Tls(String inMariaDb, String inMySql) {
            this.inMariaDb = inMariaDb;
            this.inMySql = inMySql;
        }

        static Tls of(String option) {
            return switch (option.toLowerCase(Locale.ROOT)) {
                case "false", "0" -> OFF;
                case "preferred" -> PREFERRED;
                case "skip-verify" -> UNVERIFIED;
                case "true", "1" -> VERIFIED;
                default ->
                    throw new IllegalArgumentException(
                            "tls in the SQL source must be true, false, skip-verify or preferred");
            };
        }
    }

    private MySqlDsnParser() {}

    /** @throws IllegalArgumentException if the source is malformed, or asks for what JDBC cannot do */
    static SqlSource parse(String source) {
        Matcher form = FORM.matcher(source);
        if (!form.matches() || !List.of("", "tcp", "tcp4", "tcp6", "unix").contains(form.group(3))) {
            throw new IllegalArgumentException(
                    "the SQL source is malformed; write it like user:password@tcp(host:3306)/database");
        } else if (form.group(3).equals("unix")) {
            throw new IllegalArgumentException(SqlSource.NO_UNIX_SOCKETS + "tcp(127.0.0.1:3306)");
        } else if (form.group(5).isEmpty()) {
            throw new IllegalArgumentException("the SQL source names no database; add it after the slash");
        }
        String user = or(form.group(1), "");
        String location = address(or(form.group(4), "")) + "/" + form.group(5);
        Map<String, String> options = JdbcTarget.query(or(form.group(6), ""));
        Map<String, String> properties = translate(options);
        properties.put("user", user);
        properties.put("password", or(form.group(2), ""));

        Tls tls = Tls.of(options.getOrDefault("tls", "false"));
        JdbcTarget mariaDb = new JdbcTarget("jdbc:mariadb://" + location, properties);
        List<JdbcTarget> targets = new ArrayList<>(List.of(mariaDb.with("sslMode", tls.inMariaDb)));
        if (tls == Tls.PREFERRED) {
            targets.add(mariaDb.with("sslMode", Tls.OFF.inMariaDb)); // this driver has no such mode
        }
        targets.add(new JdbcTarget("jdbc:mysql://" + location, properties)
                .with("sslMode", tls.inMySql)
                .with("rewriteBatchedStatements", "true"));
        return new SqlSource(SqlDialect.MYSQL, "mysql://" + user + "@" + location, targets);
    }

    private static String address(String text) {
        Matcher address = ADDRESS.matcher(text);
        return address.matches()
                ? JdbcTarget.address(
                        or(address.group(1), or(address.group(2), "127.0.0.1")), or(address.group(3), "3306"))
                : JdbcTarget.address(text, "");
    }

    private static Map<String, String> translate(Map<String, String> options) {
        Map<String, String> properties = new HashMap<>();
        String connectTimeout = options.getOrDefault("timeout", JdbcTarget.CONNECT_TIMEOUT.toSeconds() + "s");
        properties.put("connectTimeout", millis("timeout", connectTimeout));
        properties.put("socketTimeout", millis("readTimeout", options.getOrDefault("readTimeout", "0")));
        properties.put("tcpKeepAlive", "true");
        properties.put("allowLocalInfile", "false");
        properties.put("allowPublicKeyRetrieval", "true"); // as the Go driver does for MySQL's default login
        String variables = options.entrySet().stream()
                .filter(option -> !IGNORED.contains(option.getKey()) && !TRANSLATED.contains(option.getKey()))
                .map(option -> option.getKey() + "=" + option.getValue())
                .collect(Collectors.joining(","));
        if (!variables.isEmpty()) {
            properties.put("sessionVariables", variables);
        }
        return properties;
    }

    private static String millis(String option, String duration) {
        return Long.toString(JdbcTarget.duration(option, duration, TimeUnit.MILLISECONDS));
    }

    private static String or(@Nullable String text, String otherwise) {
        return text == null || text.isEmpty() ? otherwise : text;
    }
}
