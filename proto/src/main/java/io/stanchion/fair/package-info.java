/** Fair queuing: how accounts take turns on the threads that they share. */
package io.stanchion.fair;
