package io.quorate.config.internal.binding;

import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import io.quorate.recipe.UserCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Decodes and validates with the user's codec and validators. If one of them throws, the entries are invalid. Their
 * messages may quote a secret, so {@code Redaction} masks the values before a problem is reported.
 */
public final class CheckedCodec<T> implements ConfigCodec<T> {

    /** Bounds the work and the messages that one hostile configuration can cause. */
    public static final int MAX_PROBLEMS = 100;

    private final ConfigCodec<T> codec;
    private final List<Function<? super T, List<String>>> validators;

    public CheckedCodec(ConfigCodec<T> codec, List<Function<? super T, List<String>>> validators) {
        this.codec = codec;
        this.validators = List.copyOf(validators);
    }

    @Override
    public boolean hasDefaults() {
        return codec.hasDefaults();
    }

    @Override
    public T decode(ConfigEntries entries) {
        return decode(entries, new KeyUsage());
    }

    @Override
    public T decode(ConfigEntries entries, KeyReport keys) {
        try {
            return validated(entries, keys);
        } catch (InvalidConfigException e) {
            throw new InvalidConfigException(
                    Redaction.apply(e.problems().stream().limit(MAX_PROBLEMS).toList(), entries));
        }
    }

    private T validated(ConfigEntries entries, KeyReport keys) {
        T value = decoded(entries, keys);
        List<String> problems = new ArrayList<>();
        for (Function<? super T, List<String>> validator : validators) {
            try {
                problems.addAll(List.copyOf(validator.apply(value)));
            } catch (Throwable e) {
                problems.add(describe("a validator", UserCode.readable(e)));
            }
        }
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
        return value;
    }

    private T decoded(ConfigEntries entries, KeyReport keys) {
        T value;
        try {
            value = codec.decode(entries, keys);
        } catch (InvalidConfigException e) {
            throw e;
        } catch (Throwable e) {
            throw new InvalidConfigException(describe("the codec", UserCode.readable(e)));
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
