package io.quorate.postgres;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds the conditions and settings of an SQL script, each with the text that takes its effect away. */
final class SqlMutants {

    /** Replaces the characters from the start up to the end. */
    record Mutant(int start, int end, String replacement) {
        String applyTo(String script) {
            return script.substring(0, start) + replacement + script.substring(end);
        }
    }

    private static final Pattern TOKEN = Pattern.compile("\\$\\$|:=|distinct from|between \\w+ and|create or|and chain"
            + "|end if|exception\\s+when [\\w ]+|when (sqlstate|disk_full)|\\w+|\\S");
    private static final Pattern END_OF_CONDITION = Pattern.compile("[,;]|\\$\\$|:=|if|elsif|when|then|where|on|select"
            + "|return|loop|while|order|limit|for|returning|union|except|intersect|offset|group|as|from|join|or");

    /** These also apply inside strings, which hold dynamic statements. */
    private static final Map<String, String> SETTINGS = Map.of(
            "security definer|deferrable initially deferred|unlogged|collate \"C\"|skip locked|(?<=enable) always", "",
            "for (no key update|update|key share|share)( skip locked)?", "",
            "set (search_path|lock_timeout|enable_\\w+|jit|plan_cache_mode) = ('\\w+'|\\w+)(, pg_\\w+)*", "",
            "(fillfactor|autovacuum_\\w+) = [\\d.]+,|when \\(%2\\$s\\)", "",
            "(?<=vacuum_truncate = )false", "true",
            "lock_not_available|deadlock_detected|disk_full", "no_data_found",
            "(pg_catalog.)?set_config\\(['v].*?, true\\)", "''::text",
            "(?m)(?<=^| )(commit( and chain)?|(lock quorate|call |set transaction)[^;]*);", "null;",
            "(perform (?!(pg_catalog.)?set_config)|execute format\\('(revoke|grant))[^;]*;", "null;");

    private final List<MatchResult> tokens;
    private final Set<Mutant> found = new TreeSet<>(
            Comparator.comparingInt(Mutant::start).thenComparingInt(Mutant::end).thenComparing(Mutant::replacement));

    private SqlMutants(String code) {
        tokens = TOKEN.matcher(mask(code, "'[^']*'", "_")).results().toList();
    }

    /** Returns the mutants in the order of the script. */
    static List<Mutant> of(String script) {
        String code = mask(script, "--.*", " ");
        SqlMutants mutants = new SqlMutants(code);
        SETTINGS.forEach((setting, replacement) -> Pattern.compile(setting)
                .matcher(code)
                .results()
                .forEach(match -> mutants.found.add(new Mutant(match.start(), match.end(), replacement))));
        IntStream.range(0, mutants.tokens.size()).forEach(mutants::addAt);
        return List.copyOf(mutants.found);
    }

    private static String mask(String text, String pattern, String filler) {
        return Pattern.compile(pattern)
                .matcher(text)
                .replaceAll(match -> filler.repeat(match.group().length()));
    }

    private void addAt(int at) {
        Predicate<String> endsOperand = END_OF_CONDITION.asMatchPredicate();
        switch (word(at)) {
            case "and" -> addOperands(at, endsOperand.or("and"::equals), "true");
            case "or" -> addOperands(at, endsOperand, "false");
            case "if", "elsif", "when", "where" -> {
                Predicate<String> endsCondition = endsOperand.and(word -> !word.equals("or"));
                int last = reach(at, 1, endsCondition);
                // Dropping one operand of an "and" is the smaller change.
                if (last == reach(at, 1, endsCondition.or("and"::equals))) {
                    add(at + 1, last, "true");
                }
                if (!word(at).equals("where")) {
                    add(at + 1, last, "false");
                }
            }
            case "set" -> {
                if (word(at - 4).equals("update")) {
                    addAssignments(at);
                }
            }
            default -> {}
        }
    }

    private void addOperands(int operator, Predicate<String> isEnd, String neutral) {
        add(reach(operator, -1, isEnd), operator - 1, neutral);
        add(operator + 1, reach(operator, 1, isEnd), neutral);
    }

    /** Lets each column of an update keep its value. */
    private void addAssignments(int set) {
        int before = set;
        do {
            int last = reach(before, 1, word -> word.matches("[,;]|where|from|returning"));
            add(before + 1, last, word(before + 1) + " = " + word(set - 1) + "." + word(before + 1));
            before = last + 1;
        } while (word(before).equals(","));
    }

    /** Returns the farthest token of the expression that follows a token, or precedes it if the step is -1. */
    private int reach(int from, int step, Predicate<String> isEnd) {
        int depth = 0;
        for (int at = from + step; ; at += step) {
            depth += switch (word(at)) {
                case "(", "[" -> step;
                case ")", "]" -> -step;
                default -> 0;
            };
            if (depth < 0 || (depth == 0 && isEnd.test(word(at)))) {
                return at - step;
            }
        }
    }

    private void add(int first, int last, String replacement) {
        found.add(new Mutant(tokens.get(first).start(), tokens.get(last).end(), replacement));
    }

    private String word(int at) {
        return tokens.get(at).group();
    }
}
