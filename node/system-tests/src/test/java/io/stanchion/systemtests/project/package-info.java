/** Rules for the whole repository: architecture, tidiness, documents, suites and workflows. */
@NullMarked
package io.stanchion.systemtests.project;

import org.jspecify.annotations.NullMarked;
