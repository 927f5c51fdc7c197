@NullUnmarked
package io.stanchion.node.cli.importer;

import org.jspecify.annotations.NullUnmarked;
