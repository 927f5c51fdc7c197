package io.stanchion.node.cli.command;

import io.stanchion.node.sql.SqlDialect;
import io.stanchion.node.sql.SqlSource;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options that name databases in the schema of nats-streaming-server. */
final class SqlOptions {
    static final String OPTION = "--sql";
    private static final String VARIABLE = "STANCHION_SQL_SOURCE";

    /** A value that was left out. */
    private static final String FROM_VARIABLE = "-";

    @Option(
            names = OPTION,
            paramLabel = "SOURCE",
            arity = "0..1",
            fallbackValue = FROM_VARIABLE,
            description = {
                "A database, written as in -sql_source of nats-streaming-server.",
                "Without a value, it is read from the variable " + VARIABLE
                        + ", which hides the password from other users."
            })
    private List<String> sources = List.of();

    @Option(
            names = "--sql-driver",
            paramLabel = "NAME",
            description =
                    "postgres, or mysql for MySQL and MariaDB. By default it follows from the notation of the source.")
    private String driver = "";

    /** Hides the passwords of sources that were misplaced on a command line, for example by missing quotes. */
    static String withoutPasswords(String text) {
        return text.replaceAll("(?i)(?<=password=)\\S+|(?<=:)\\S+(?=@(tcp\\(|unix\\(|/))", "***");
    }

    boolean isGiven() {
        return !sources.isEmpty();
    }

    /** @throws CommandLine.ParameterException if one is malformed */
    List<SqlSource> sources(CommandLine command) {
        List<SqlSource> parsed = new ArrayList<>();
        for (String given : sources) {
            String source = given.equals(FROM_VARIABLE) ? System.getenv().getOrDefault(VARIABLE, "") : given;
            if (source.isBlank()) {
                throw UsageErrors.error(command, OPTION + " needs a source, or the variable " + VARIABLE);
            }
            try {
                parsed.add(SqlSource.parse(driver, source));
            } catch (IllegalArgumentException e) {
                throw UsageErrors.error(command, String.valueOf(e.getMessage()));
            }
        }
        return parsed;
    }

    /** @throws CommandLine.ParameterException if no option tells it */
    SqlDialect dialect(CommandLine command) {
        try {
            return isGiven() ? sources(command).get(0).dialect() : SqlDialect.ofDriver(driver);
        } catch (IllegalArgumentException e) {
            throw UsageErrors.error(command, "name the database with --sql-driver postgres, or --sql-driver mysql");
        }
    }
}
