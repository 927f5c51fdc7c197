package io.stanchion.gateway.core.router;

import java.util.Arrays;

/** Copy-on-write operations on arrays, so that other threads can keep reading the old array. */
final class CopyOnWriteArrays {
    private CopyOnWriteArrays() {}

    static <T> T[] with(T[] array, T added) {
        T[] copy = Arrays.copyOf(array, array.length + 1);
        copy[array.length] = added;
        return copy;
    }

    /** Without the first element that equals {@code removed}; the array itself if there is none. */
    static <T> T[] without(T[] array, T removed) {
        int index = Arrays.asList(array).indexOf(removed);
        return index < 0 ? array : withoutAt(array, index);
    }

    static <T> T[] withoutAt(T[] array, int index) {
        T[] copy = Arrays.copyOf(array, array.length - 1);
        System.arraycopy(array, index + 1, copy, index, copy.length - index);
        return copy;
    }

    static <T> T[] withAt(T[] array, int index, T added) {
        T[] copy = Arrays.copyOf(array, array.length + 1);
        System.arraycopy(array, index, copy, index + 1, array.length - index);
        copy[index] = added;
        return copy;
    }

    static <T> T[] replacedAt(T[] array, int index, T element) {
        T[] copy = array.clone();
        copy[index] = element;
        return copy;
    }
}
