package io.quorate.samples.quorum;

import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.samples.support.MemberFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** An ensemble begins with one member, gets another one, and removes it again. Its clients could go on all the time. */
public final class GrowingEnsemble {

    private GrowingEnsemble() {}

    /** Runs the sample, which takes no arguments. */
    public static void main(String[] args) throws IOException, InterruptedException {
        try (MemberFiles files = MemberFiles.write(2)) {
            MemberOptions both = MemberOptions.load(files.properties(1));
            Map<Integer, String> alone = Map.of(1, addressOf(both, 1));
            MemberOptions second = MemberOptions.load(files.properties(2));
            try (EnsembleMember member = EnsembleMember.of(
                                    both.toBuilder().members(alone).build())
                            .start();
                    EnsembleMember added = EnsembleMember.of(
                                    second.toBuilder().bootstrap(false).build())
                            .start()) {
                change(member, addressOf(second, 2));
                System.out.println(
                        "members that remain: " + member.describe().members().size());
                System.out.println("member 2 was added and removed; it is "
                        + added.status().role());
            }
        }
    }

    private static String addressOf(MemberOptions config, int id) {
        return String.valueOf(config.members().get(id));
    }

    private static void change(EnsembleMember member, String address) throws InterruptedException {
        member.addMember(2, address, Duration.ofMinutes(10));
        System.out.println("there are " + member.describe().members().size() + " members");
        member.removeMember(2, Duration.ofMinutes(1));
    }
}
