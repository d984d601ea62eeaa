package io.quorate.spring.internal.trial;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySourcesPropertyResolver;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.ConstructorReference;
import org.springframework.expression.spel.ast.FunctionReference;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpMinus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.StringUtils;

/**
 * Detects whether imported values would run as code in one of the application's strings, such as
 * {@code @Value("#{${shop.days} + 1}")}. No value is an expression by itself. But the application may put a placeholder
 * into its own expression, or join two values.
 *
 * <p>It parses the string twice, with the real values and with a harmless mark for each. The two syntax trees may
 * differ only in literals.
 */
final class ExpressionCode {

    /** Stands for each imported value. It is a literal both inside and outside of quotes. */
    private static final String MARK = "7907";

    private ExpressionCode() {}

    /** Returns whether imported values do more in a string than to take the place of a literal. */
    static boolean isAdded(String text, ConfigurableEnvironment environment) {
        String resolved = environment.resolvePlaceholders(text);
        if (!resolved.contains("#{") && !resolved.contains("${")) {
            return false;
        }
        Set<String> reads = new HashSet<>();
        String own = withoutValues(text, environment, reads);
        if (reads.isEmpty()) {
            return false;
        }
        try {
            if (StringUtils.countOccurrencesOf(resolved, "${") > StringUtils.countOccurrencesOf(own, "${")
                    && wouldChange(resolved, environment)) {
                // Some readers resolve twice, and no rule has seen the result.
                return true;
            }
            List<SpelNode> expected = expressions(own);
            List<SpelNode> actual = expressions(resolved);
            return expected.size() != actual.size()
                    || !IntStream.range(0, actual.size()).allMatch(i -> matches(expected.get(i), actual.get(i)));
        } catch (RuntimeException | StackOverflowError malformed) {
            return true;
        }
    }

    /** Resolves a string with a mark for each imported value, and adds the properties of those values to a set. */
    static String withoutValues(String text, ConfigurableEnvironment environment, Set<String> reads) {
        return withMarks(environment, reads).resolvePlaceholders(text);
    }

    /** Returns a copy of an environment that has a mark for each imported value. */
    static ConfigurableEnvironment withMarks(ConfigurableEnvironment environment, Set<String> reads) {
        return RecordingSource.copy(environment, source -> marked(source, reads));
    }

    /** Returns whether resolving would change a string. It inserts only marks, because no limit covers the string. */
    private static boolean wouldChange(String text, ConfigurableEnvironment environment) {
        MutablePropertySources marks = new MutablePropertySources();
        marks.addFirst(new PropertySource<Object>("marks") {
            @Override
            public @Nullable Object getProperty(String property) {
                return RecordingSource.unresolved(environment, property) == null ? null : MARK;
            }
        });
        return !new PropertySourcesPropertyResolver(marks)
                .resolvePlaceholders(text)
                .equals(text);
    }

    static Expression parse(String text) {
        return new SpelExpressionParser().parseExpression(text, ParserContext.TEMPLATE_EXPRESSION);
    }

    private static PropertySource<?> marked(PropertySource<?> source, Set<String> reads) {
        return RecordingSource.ofReads(
                source.getName(),
                RecordingSource.imported(source).stream().collect(Collectors.toMap(name -> name, name -> MARK)),
                reads);
    }

    private static List<SpelNode> expressions(String text) {
        Expression whole = parse(text);
        return (whole instanceof CompositeStringExpression parts ? Stream.of(parts.getExpressions()) : Stream.of(whole))
                .filter(SpelExpression.class::isInstance)
                .map(part -> ((SpelExpression) part).getAST())
                .toList();
    }

    private static boolean matches(SpelNode own, SpelNode actual) {
        String code = own.toStringAST();
        if (!code.contains(MARK)) {
            return code.equals(actual.toStringAST());
        }
        if (own instanceof Literal) {
            return isData(actual);
        }
        // The dimensions of a new array are not among its children.
        return own.getChildCount() > 0
                && own.getChildCount() == actual.getChildCount()
                && kindOf(own).equals(kindOf(actual))
                && !(own instanceof ConstructorReference && code.contains("["))
                && IntStream.range(0, own.getChildCount()).allMatch(i -> matches(own.getChild(i), actual.getChild(i)));
    }

    private static String kindOf(SpelNode node) {
        boolean isCall = node instanceof MethodReference || node instanceof FunctionReference;
        return node.getClass().getName() + (isCall ? node.toStringAST().split("\\(", 2)[0] : "");
    }

    private static boolean isData(SpelNode node) {
        boolean isMap = node instanceof InlineMap;
        return (isMap || node instanceof Literal || node instanceof InlineList || node instanceof OpMinus)
                && IntStream.range(0, node.getChildCount())
                        .allMatch(i -> isData(node.getChild(i))
                                || (isMap && i % 2 == 0 && node.getChild(i) instanceof PropertyOrFieldReference));
    }
}
