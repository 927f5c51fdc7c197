/**
 * Additions to the generated classes: varints and records without a parser, qualified names, subject filters, error
 * texts for clients, and the rules for channels that are also streams.
 */
@NullMarked
package io.stanchion.proto;

import org.jspecify.annotations.NullMarked;
