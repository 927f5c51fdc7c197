package io.stanchion.node.cli.logging;

import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import org.slf4j.LoggerFactory;

/** A process that changes its log from text to JSON, as a reload does, and ends with an uncaught exception. */
final class JsonLogProbe {
    private JsonLogProbe() {}

    public static void main(String[] arguments) throws Exception {
        for (String format : new String[] {"text", "json"}) {
            ConfigLoader.Run run =
                    (ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION).load("-log_format", format);
            LogSetup.apply(run.config().log());
            LoggerFactory.getLogger("io.stanchion.raftsm.Probe").info("in {}", format);
        }
        LoggerFactory.getLogger("org.apache.ratis.Probe").warn("by a library");
        java.util.logging.Logger.getLogger("some.library").warning("by the JDK's logging");
        LoggerFactory.getLogger("io.stanchion.node.Probe").error(LogSetup.fatal(), "the end");
        throw new IllegalStateException("uncaught");
    }
}
