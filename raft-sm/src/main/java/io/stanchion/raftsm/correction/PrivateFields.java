package io.stanchion.raftsm.correction;

import java.lang.reflect.Field;

/** Reaches the fields of Ratis for which it has no API. {@link RatisRequirements} checks the version. */
final class PrivateFields {
    private PrivateFields() {}

    static Object read(Object owner, String name) throws ReflectiveOperationException {
        return field(owner, name).get(owner);
    }

    static void write(Object owner, String name, Object value) throws ReflectiveOperationException {
        field(owner, name).set(owner, value);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
