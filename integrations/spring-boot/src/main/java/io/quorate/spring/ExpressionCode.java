package io.quorate.spring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.InlineMap;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpMinus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Finds code in the value of a placeholder. Spring replaces the placeholders of {@code @Value} first, and then runs the
 * result as an expression, so a publisher could otherwise run any code on all instances.
 */
final class ExpressionCode {

    private ExpressionCode() {}

    /**
     * Returns whether the values of placeholders have added more than literals to a text.
     *
     * @throws ParseException if the resolved text is malformed
     */
    static boolean wasAdded(String text, String resolved) {
        PropertyPlaceholderHelper placeholders = new PropertyPlaceholderHelper("${", "}");
        List<String> code = codeOf(parse(resolved));
        try {
            codeOf(parse(placeholders.replacePlaceholders(text, any -> "0"))).forEach(code::remove);
        } catch (ParseException e) {
            // A placeholder stands where no literal can, such as in the name of a bean.
        }
        return !code.isEmpty();
    }

    static Expression parse(String text) {
        return new SpelExpressionParser().parseExpression(text, ParserContext.TEMPLATE_EXPRESSION);
    }

    private static List<String> codeOf(Expression expression) {
        List<String> code = new ArrayList<>();
        if (expression instanceof CompositeStringExpression parts) {
            Arrays.stream(parts.getExpressions()).forEach(part -> code.addAll(codeOf(part)));
        } else if (expression instanceof SpelExpression parsed) {
            addCode(parsed.getAST(), code);
        }
        return code;
    }

    private static void addCode(SpelNode node, List<String> code) {
        if (node instanceof MethodReference method) {
            code.add(method.getName() + "()");
        } else if (!(node instanceof Literal
                || node instanceof InlineList
                || node instanceof InlineMap
                || node instanceof OpMinus)) {
            code.add(node.getClass().getName() + (node.getChildCount() == 0 ? node.toStringAST() : ""));
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            boolean isKeyOfMap =
                    node instanceof InlineMap && i % 2 == 0 && node.getChild(i) instanceof PropertyOrFieldReference;
            if (!isKeyOfMap) {
                addCode(node.getChild(i), code);
            }
        }
    }
}
