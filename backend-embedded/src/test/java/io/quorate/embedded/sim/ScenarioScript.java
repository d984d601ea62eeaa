package io.quorate.embedded.sim;

import io.quorate.embedded.internal.log.DiskStage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A scenario as text: blocks of commands, each followed by {@code ----} and the expected output.
 *
 * <p>One command selects the subject: {@code ensemble} the protocol core ({@link CoreStage}), {@code engine} complete
 * members with their storage, state and clients ({@link EngineStage}), and {@code disk} the log and the snapshots of
 * one member ({@link DiskStage}). The network and the disks have constant delays, and a power failure loses everything
 * that is not durable. All properties are checked after every event, so a script only has to cause the scenario and to
 * print the outcome.
 */
final class ScenarioScript {

    private static final String RULE = "----";

    private final List<String> output = new ArrayList<>();
    private final Stage stage;

    private ScenarioScript(List<String> script, EnvironmentMutant mutant) {
        stage = stage(script, mutant, output);
    }

    /** Runs the commands of a script, and returns it with their current output. */
    static List<String> replay(List<String> script) {
        return replay(script, EnvironmentMutant.NOTHING);
    }

    /** Runs the commands of a script on a mutant. */
    static List<String> replay(List<String> script, EnvironmentMutant mutant) {
        ScenarioScript run = new ScenarioScript(script, mutant);
        List<String> result = new ArrayList<>();
        boolean expected = false;
        for (String line : script) {
            if (expected && line.isBlank()) {
                expected = false;
            }
            if (expected) {
                continue;
            }
            if (line.equals(RULE)) {
                expected = true;
                result.add(line);
                result.addAll(run.output);
                run.output.clear();
                continue;
            }
            result.add(line);
            if (!line.isBlank() && !line.startsWith("#")) {
                run.guarded(line);
            }
        }
        return result;
    }

    /**
     * Runs a script in which a member crashes after some effects, and then expects all members to return.
     *
     * @return whether the member had that many effects
     */
    static boolean sweep(List<String> script, int member, int effects) {
        ScenarioScript run = new ScenarioScript(script, EnvironmentMutant.NOTHING);
        Sweepable stage = (Sweepable) run.stage;
        for (String line : commands(script)) {
            String[] words = line.split(" +");
            if (!words[0].equals("check")) {
                run.tolerated(words);
            }
            if (words[0].equals("ensemble") || words[0].equals("engine")) {
                stage.doom(member, effects);
            }
        }
        boolean struck = stage.hasStruck();
        stage.expectRecovery();
        return struck;
    }

    private static List<String> commands(List<String> script) {
        List<String> commands = new ArrayList<>();
        boolean expected = false;
        for (String line : script) {
            expected = line.equals(RULE) || (expected && !line.isBlank());
            if (!expected && !line.isBlank() && !line.startsWith("#")) {
                commands.add(line);
            }
        }
        return commands;
    }

    /** Executes a command, and ignores that its member is down. */
    private void tolerated(String[] words) {
        try {
            stage.execute(words);
        } catch (PropertyViolated violation) {
            throw violation;
        } catch (IOException | RuntimeException e) {
            output.add("in vain: " + String.join(" ", words) + ": " + e);
        }
    }

    /** Updates the output in the given scripts. Review the difference afterwards. */
    public static void main(String[] args) throws IOException {
        for (String arg : args) {
            Path path = Path.of(arg);
            Files.write(path, replay(Files.readAllLines(path)));
        }
    }

    private void guarded(String line) {
        try {
            stage.execute(line.split(" +"));
        } catch (PropertyViolated violation) {
            output.add("VIOLATED " + violation.getMessage());
        } catch (IOException e) {
            output.add("FAILED " + e.getMessage());
        }
    }

    private static Stage stage(List<String> script, EnvironmentMutant mutant, List<String> output) {
        for (String line : script) {
            switch (line.split(" ", 2)[0]) {
                case "ensemble" -> {
                    return new CoreStage(mutant, output);
                }
                case "engine" -> {
                    return new EngineStage(mutant, output);
                }
                case "disk" -> {
                    return new DiskStage(output);
                }
                default -> {
                    // The line is another command or a comment.
                }
            }
        }
        throw new IllegalArgumentException("a script needs one of the commands ensemble, engine and disk");
    }
}
