/** The part of the Windows launcher that a batch file cannot express. It runs in a JVM of its own, before the program. */
package io.stanchion.node.cli.launcher;
