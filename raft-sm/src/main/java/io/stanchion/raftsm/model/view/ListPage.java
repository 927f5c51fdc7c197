package io.stanchion.raftsm.model.view;

import java.util.List;

/**
 * One page of a list.
 *
 * @param total the number of items in the whole list
 */
public record ListPage<T>(List<T> items, int total) {}
