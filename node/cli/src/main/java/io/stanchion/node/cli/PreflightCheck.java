package io.stanchion.node.cli;

import io.stanchion.gateway.external.ExternalNatsConfig;
import io.stanchion.gateway.external.ExternalNatsConnection;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.cli.logging.LogSetup;
import io.stanchion.node.config.AccountServerConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.server.NatsServerStoreCheck;
import io.stanchion.node.server.NodeSqlDatabase;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the directories and files that a configuration names, for {@code -t}. It changes nothing, and a running node is not disturbed. */
public final class PreflightCheck {
    private PreflightCheck() {}

    private interface Check {
        void run() throws IOException;
    }

    /** Each reason why a node could not start with them, as one line. */
    public static List<String> problems(NodeConfig config) {
        List<String> problems = new ArrayList<>();
        for (Check check : List.<Check>of(
                () -> LogSetup.check(config.log()),
                () -> PidAndPortsFiles.checkDirectories(config.files()),
                () -> NatsServerStoreCheck.run(config),
                () -> checkData(config),
                () -> checkSql(config),
                () -> checkTls(config.gateway().tls(), "tls"),
                () -> checkTls(config.gateway().webSocket().tls(), "websocket.tls"),
                () -> checkTls(config.gateway().mqtt().tls(), "mqtt.tls"),
                () -> config.links().readFiles(),
                () -> checkAccountServer(config.accounts().resolver().server()),
                () -> checkExternal(config.streaming().external()),
                () -> config.cluster().security().identity())) {
            try {
                check.run();
            } catch (IOException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        return problems;
    }

    private static void checkData(NodeConfig config) throws IOException {
        if (config.store() != NodeConfig.Store.FILE) {
            return;
        }
        StreamingConfig streaming = config.streaming();
        try {
            DataDirectory.check(
                    streaming.directory(),
                    streaming.clusterId(),
                    config.cluster().nodeId(),
                    streaming.encryption().derive(streaming.clusterId()));
        } catch (DataDirectoryException e) {
            throw new IOException(streaming.directoryLocation() + ": " + e.getMessage(), e);
        }
    }

    private static void checkSql(NodeConfig config) throws IOException {
        if (config.sql().isOn()) {
            var unused = NodeSqlDatabase.sourceOf(config);
        }
    }

    private static void checkTls(TlsSettings tls, String block) throws IOException {
        if (tls.isOn()) {
            ServerTls.load(tls, block);
        }
    }

    private static void checkAccountServer(@Nullable AccountServerConfig server) throws IOException {
        if (server != null && server.isSecure()) {
            server.tls().newContext();
        }
    }

    private static void checkExternal(ExternalNatsConfig external) throws IOException {
        if (external.isOn()) {
            ExternalNatsConnection.checkFiles(external);
        }
    }
}
