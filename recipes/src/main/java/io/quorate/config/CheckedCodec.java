package io.quorate.config;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Decodes and validates with the user's codec and validators. If one of them throws, the entries are invalid. */
final class CheckedCodec<T> implements ConfigCodec<T> {

    private final ConfigCodec<T> codec;
    private final List<Function<? super T, List<String>>> validators;

    CheckedCodec(ConfigOptions<T> options) {
        this.codec = options.codec();
        this.validators = options.validators();
    }

    @Override
    public T decode(ConfigEntries entries) {
        try {
            return validated(entries);
        } catch (InvalidConfigException e) {
            throw new InvalidConfigException(Redaction.apply(e.problems(), entries));
        }
    }

    private T validated(ConfigEntries entries) {
        T value = decoded(entries);
        List<String> problems = new ArrayList<>();
        for (Function<? super T, List<String>> validator : validators) {
            try {
                problems.addAll(List.copyOf(validator.apply(value)));
            } catch (Throwable e) {
                problems.add(describe("a validator", e));
            }
        }
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
        return value;
    }

    private T decoded(ConfigEntries entries) {
        T value;
        try {
            value = codec.decode(entries);
        } catch (InvalidConfigException e) {
            throw e;
        } catch (Throwable e) {
            throw new InvalidConfigException(describe("the codec", e));
        }
        if (value == null) {
            throw new InvalidConfigException("the codec returned null");
        }
        return value;
    }

    private static String describe(String code, Throwable thrown) {
        return thrown.getMessage() == null
                ? code + " threw " + thrown.getClass().getName()
                : thrown.getMessage();
    }
}
