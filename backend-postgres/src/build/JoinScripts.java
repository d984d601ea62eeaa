import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Joins the parts of the schema into the scripts of the jar. The build passes the source and target directories. */
final class JoinScripts {

    private static final String INCLUDE = "\\ir ";
    private static final Pattern VIEW = Pattern.compile("(?ms)^create or replace view (\\S+).*?;$");

    public static void main(String[] args) throws IOException {
        Path source = Path.of(args[0]);
        Path target = Path.of(args[1]);
        StringBuilder joined = new StringBuilder();
        for (String line : Files.readAllLines(source.resolve("schema.sql"))) {
            boolean isInclude = line.startsWith(INCLUDE);
            joined.append(isInclude ? Files.readString(source.resolve(line.substring(INCLUDE.length()))) : line);
            joined.append('\n');
        }
        String script = VIEW.matcher(joined.toString().replace("\r", "")).replaceAll(JoinScripts::onlyIfChanged);
        // Joins string literals that continue on the next line, because Spring's script runner removes line breaks.
        script = script.replaceAll(" '\n +'", " ");

        write(target.resolve("schema.sql"), script);
        write(target.resolve("flyway/R__quorate.sql"), script);
        // A placeholder of Flyway has no default, so another schema name needs a location of its own.
        write(target.resolve("named/R__quorate.sql"), script.replaceAll("\\bquorate\\b", "\"\\${quorate_schema}\""));
    }

    /** Skips a view that has not changed, because replacing it would wait for each transaction that has read it. */
    private static String onlyIfChanged(MatchResult view) {
        UUID digest = UUID.nameUUIDFromBytes(view.group().getBytes(StandardCharsets.UTF_8));
        return Matcher.quoteReplacement("""
                if v_changes_tables
                    or obj_description(to_regclass('%1$s'), 'pg_class') is distinct from '%2$s' then
                %3$s
                comment on view %1$s is '%2$s';
                end if;""".formatted(view.group(1), digest, view.group()));
    }

    private static void write(Path file, String text) throws IOException {
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        }
    }
}
