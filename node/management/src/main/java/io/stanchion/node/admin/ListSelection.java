package io.stanchion.node.admin;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.Refused;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The page of a list that a request asks for. {@code ListRequest} in {@code admin.proto} describes the components. */
record ListSelection(String search, String sort, boolean descending, long offset, long limit) {
    /** The time of a search grows with its length. */
    private static final int SEARCH_LETTERS_MAX = 200;

    /** An item with the value by which it is sorted, because reflection is too slow for each comparison. */
    private record Keyed<T>(T item, long number, String text) {}

    /** @param request has a field for each component */
    static ListSelection of(Message request) {
        long limit = Integer.toUnsignedLong((Integer) field(request, "limit"));
        return new ListSelection(
                (String) field(request, "search"),
                (String) field(request, "sort"),
                (Boolean) field(request, "descending"),
                Integer.toUnsignedLong((Integer) field(request, "offset")),
                limit == 0 ? ChannelInventory.LIST_MAX : Math.min(limit, ChannelInventory.LIST_MAX));
    }

    private static Object field(Message request, String name) {
        return request.getField(request.getDescriptorForType().findFieldByName(name));
    }

    /** Returns the page, and sets {@code total} and {@code left_out}. Items with equal values keep their order. */
    <T extends Message> List<T> page(List<T> items, AdminReply.Builder reply) throws AdminException {
        if (search.length() > SEARCH_LETTERS_MAX) {
            throw new AdminException(Refused.INVALID, "search takes at most " + SEARCH_LETTERS_MAX + " characters");
        }
        Predicate<String> hasText = MessageSearch.containing(search);
        List<T> found = search.isEmpty()
                ? items
                : items.stream().filter(item -> matches(item, hasText)).toList();
        List<T> page =
                AdminQueries.fitting(sorted(found).skip(offset).limit(limit).toList());
        reply.setTotal(found.size()).setLeftOut(found.size() - page.size());
        return page;
    }

    private static boolean matches(Object value, Predicate<String> hasText) {
        if (value instanceof Message item) {
            return item.getDescriptorForType().getFields().stream()
                    .filter(field -> field.getJavaType() == JavaType.STRING || field.isRepeated())
                    .filter(field -> !field.getName().equals("retention")) // or "limits" would find most streams
                    .anyMatch(field -> matches(item.getField(field), hasText));
        } else if (value instanceof List<?> values) {
            return values.stream().anyMatch(each -> matches(each, hasText));
        }
        return value instanceof String text && hasText.test(text);
    }

    private <T extends Message> Stream<T> sorted(List<T> items) throws AdminException {
        if (sort.isEmpty() || items.isEmpty()) {
            return items.stream();
        }
        FieldDescriptor field = sortField(items.get(0).getDescriptorForType());
        Comparator<Keyed<T>> order = Comparator.<Keyed<T>>comparingLong(Keyed::number)
                .thenComparing(Keyed::text, String.CASE_INSENSITIVE_ORDER);
        return items.stream()
                .map(item -> keyed(item, field))
                .sorted(descending ? order.reversed() : order)
                .map(Keyed::item);
    }

    private FieldDescriptor sortField(Descriptor type) throws AdminException {
        List<String> names = type.getFields().stream()
                .filter(field -> !field.isRepeated() && field.getJavaType() != JavaType.MESSAGE)
                .map(FieldDescriptor::getName)
                .toList();
        if (!names.contains(sort)) {
            throw new AdminException(Refused.INVALID, "sort must be one of " + String.join(", ", names));
        }
        return type.findFieldByName(sort);
    }

    /** An item without the value comes last in both directions. */
    private <T extends Message> Keyed<T> keyed(T item, FieldDescriptor field) {
        Object value = item.getField(field);
        if (field.hasPresence() && !item.hasField(field)) {
            return new Keyed<>(item, descending ? Long.MIN_VALUE : Long.MAX_VALUE, "");
        } else if (value instanceof Number number) {
            return new Keyed<>(item, number.longValue(), "");
        } else if (value instanceof EnumValueDescriptor constant) {
            return new Keyed<>(item, constant.getNumber(), "");
        }
        return new Keyed<>(item, 0, value.toString());
    }
}
