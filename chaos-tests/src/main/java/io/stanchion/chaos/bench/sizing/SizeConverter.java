package io.stanchion.chaos.bench.sizing;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an option such as {@code 10GB} as bytes. */
final class SizeConverter implements ITypeConverter<Long> {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,6}) ?([MG])B?", Pattern.CASE_INSENSITIVE);

    @Override
    public Long convert(String text) {
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            throw new TypeConversionException("write a size such as 500MB or 10GB, not \"" + text + "\"");
        }
        return Long.parseLong(size.group(1)) * (size.group(2).equalsIgnoreCase("G") ? 1_000_000_000 : 1_000_000);
    }
}
