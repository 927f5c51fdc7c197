package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.testkit.FuzzTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A configuration file is accepted, or refused with a list of problems. No other exception reaches the operator. */
class ConfigFuzzTest extends FuzzTarget {
    @Override
    protected List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>(bytesOf("""
                listen: "127.0.0.1:4222", max_payload: 512KB; write_deadline = "1m30.5s" // comment
                PASS: 'a\\x41'
                authorization { timeout: 1.5, users: [
                  {user: a, password: $PASS, permissions: {publish: {allow: ["a.*"], deny: "a.b"}, subscribe: "a.> q",
                   allow_responses: {max: 2, expires: "1m"}}} ] }
                websocket { port: 8080, no_tls: true, allowed_origins: ["https://a.example:1"], headers: {A: b} }
                """, """
                accounts {
                  A { users: [{user: a, password: "p\\t"}], limits: {max_connections: 3},
                      exports: [{stream: "n.>"}, {service: "s.*", accounts: [B], response_type: stream}] }
                  B { imports: [{stream: {account: A, subject: "n.>"}, prefix: p}, {service: {account: A, subject: "s.*"}, to: "t.$1"}] }
                }
                streaming { id: c, store: memory, store_limits { max_age: "1h", max_bytes: 1G, channels { "a.>": {max_msgs: 5} } } }
                include other.conf
                """, """
                leaf { port: 7422, min_version: "2.9.0", authorization { users: [{user: a, password: b}] },
                  remotes: [{urls: ["tls://u:p@[::1]:1"], deny_imports: "a.>", tls {ca_file: c}, disabled: true}] }
                gateway { name: g, listen: "h:7222", authorization {user: u, password: p}, gateways: [{name: w, url: "nats://w"}] }
                cluster { nats_routes: true, port: 6222, authorization {user: u, password: p}, routes: [a], permissions {import: b} }
                """));
        seeds.add("streaming { dir: \"a\0b\" }".getBytes(StandardCharsets.UTF_8));
        for (String sample : List.of("single", "three-nodes", "external-nats")) {
            seeds.add(Files.readAllBytes(Path.of("..", "..", "deploy", "conf", sample + ".conf")));
        }
        return seeds;
    }

    @Override
    protected void check(byte[] input, Path scratch) throws IOException {
        Files.writeString(scratch.resolve("other.conf"), "server_name: a\n");
        String file = Files.write(scratch.resolve("node.conf"), input).toString();
        for (ProgramName program : ProgramName.values()) {
            try {
                new ConfigLoader(program, variable -> null).loadAny(file);
            } catch (InvalidConfigException e) {
                assertThat(e.errors()).isNotEmpty().noneMatch(String::isBlank);
            }
        }
    }
}
