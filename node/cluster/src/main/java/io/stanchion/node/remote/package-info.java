/** The client for S3-compatible object storage. No other package knows the AWS SDK. */
@NullMarked
package io.stanchion.node.remote;

import org.jspecify.annotations.NullMarked;
