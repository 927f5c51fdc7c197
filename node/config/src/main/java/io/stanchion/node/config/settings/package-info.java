/**
 * The table of all settings ({@code SettingDefinitions}), the rules between settings, and the unsupported settings.
 * {@code ConfigLoader} builds a configuration from the command line, files and the environment.
 */
@NullMarked
package io.stanchion.node.config.settings;

import org.jspecify.annotations.NullMarked;
