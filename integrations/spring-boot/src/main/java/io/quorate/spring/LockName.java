package io.quorate.spring;

import static io.quorate.internal.Printable.printable;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.NativeDetector;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** Computes the name of a lock from the arguments of a call. Checks the template at the start. */
final class LockName {

    private final BeanFactory beans;
    private final Method method;
    private final List<Expression> parts;

    /** The position of each parameter, by the names under which expressions know it. */
    private final Map<String, Integer> variables = new HashMap<>();

    LockName(String template, Method method, BeanFactory beans) {
        Assert.hasText(template, "the name of the lock is empty");
        this.beans = beans;
        this.method = method;
        String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method);
        for (int i = 0; i < method.getParameterCount(); i++) {
            variables.putIfAbsent("p" + i, i);
            variables.putIfAbsent("a" + i, i);
            // Kotlin has no name for the continuation of a suspending function.
            if (names != null && i < names.length) {
                variables.put(names[i], i);
            }
        }
        Expression whole = new SpelExpressionParser().parseExpression(template, ParserContext.TEMPLATE_EXPRESSION);
        parts = whole instanceof CompositeStringExpression composite
                ? List.of(composite.getExpressions())
                : List.of(whole);
        for (Expression part : parts) {
            if (part instanceof SpelExpression expression) {
                check(expression.getAST(), true);
            } else {
                checkLiteral(part.getExpressionString());
            }
        }
    }

    /** The forms of {@code @Cacheable} and {@code @GetMapping} would give all calls the same lock. */
    private void checkLiteral(String text) {
        for (String name : variables.keySet()) {
            Assert.isTrue(
                    !Pattern.compile("[#{]" + Pattern.quote(name) + "\\b")
                            .matcher(text)
                            .find(),
                    "'" + text + "' is plain text; write #{#" + name + "} for the argument");
        }
    }

    /** Checks a node. {@code atRoot} says that no object precedes it. */
    private void check(SpelNode node, boolean atRoot) {
        String text = node.toStringAST();
        if (node instanceof VariableReference) {
            Assert.isTrue(
                    variables.containsKey(text.substring(1)) || text.equals("#this"),
                    text + " is no parameter; correct it, compile with -parameters, or use a position such as #p0");
        } else if (node instanceof BeanReference) {
            Assert.isTrue(beans.containsBean(text.substring(1).replace("'", "")), "there is no bean " + text);
        } else if (node instanceof PropertyOrFieldReference) {
            Assert.isTrue(!atRoot, "write #" + text + " for an argument, or @" + text + " for a bean");
        } else if (node instanceof CompoundExpression) {
            checkProperty(node.getChild(0), node.getChild(1));
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            check(node.getChild(i), atRoot && (i == 0 || !(node instanceof CompoundExpression)));
        }
    }

    /** Checks only records. For other types, a subclass may have the property. */
    private void checkProperty(SpelNode owner, SpelNode member) {
        Integer index = variables.get(owner.toStringAST().substring(1));
        if (owner instanceof VariableReference
                && index != null
                && member instanceof PropertyOrFieldReference property) {
            Class<?> type = method.getParameterTypes()[index];
            String name = property.getName();
            Assert.isTrue(
                    !type.isRecord()
                            || ClassUtils.hasAtLeastOneMethodWithName(type, name)
                            || BeanUtils.getPropertyDescriptor(type, name) != null,
                    type.getSimpleName() + " has no property '" + name + "'");
        }
    }

    String of(@Nullable Object[] arguments) {
        StandardEvaluationContext context = new StandardEvaluationContext();
        context.setBeanResolver(new BeanFactoryResolver(beans));
        variables.forEach((name, index) -> context.setVariable(name, arguments[index]));
        StringBuilder name = new StringBuilder();
        for (Expression part : parts) {
            Object value = evaluate(part, context);
            if (value == null || hasNoText(value)) {
                throw new IllegalArgumentException(printable(part.getExpressionString() + " in the lock name of "
                        + method
                        + (value == null ? " is null" : " has no toString(), so equal values would not share a lock")
                        + "; use a string or a number"));
            }
            name.append(value);
        }
        return name.toString();
    }

    private @Nullable Object evaluate(Expression part, StandardEvaluationContext context) {
        try {
            return part.getValue(context);
        } catch (EvaluationException e) {
            if (!NativeDetector.inNativeImage()) {
                throw e;
            }
            throw new IllegalArgumentException(
                    printable(part.getExpressionString() + " in the lock name of " + method
                            + " failed; if the native image lacks a member, add @RegisterReflection for its class"),
                    e);
        }
    }

    /** Returns whether the text of a value, or of a part of it, depends on the object's identity. */
    private static boolean hasNoText(@Nullable Object value) {
        if (value instanceof Collection<?> parts) {
            return parts.stream().anyMatch(LockName::hasNoText);
        }
        if (value instanceof Map<?, ?> map) {
            return hasNoText(map.keySet()) || hasNoText(map.values());
        }
        if (value instanceof Optional<?> optional) {
            return hasNoText(optional.orElse(null));
        }
        return value != null
                && (hasDefaultText(value)
                        || (value instanceof Record
                                && componentsOf(value)
                                        .anyMatch(part -> hasNoText(part)
                                                && value.toString().contains(part.toString()))));
    }

    /** Recognizes the result of {@link Object#toString()} without reflection, which a native image may not allow. */
    private static boolean hasDefaultText(Object value) {
        String text = String.valueOf(value.toString());
        String prefix = value.getClass().getName() + "@";
        return text.startsWith(prefix) && text.equals(prefix + Integer.toHexString(value.hashCode()));
    }

    private static Stream<Object> componentsOf(Object record) {
        DirectFieldAccessor fields = new DirectFieldAccessor(record);
        return Stream.of(record.getClass().getRecordComponents())
                .flatMap(component -> Stream.ofNullable(fields.getPropertyValue(component.getName())));
    }
}
