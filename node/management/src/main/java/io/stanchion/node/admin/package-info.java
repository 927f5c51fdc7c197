/**
 * The admin queries and commands of a running cluster, for NATS Streaming and JetStream, and their JSON format. Start
 * with {@code AdminService}.
 */
@NullMarked
package io.stanchion.node.admin;

import org.jspecify.annotations.NullMarked;
