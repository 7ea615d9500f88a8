using System.Diagnostics;
using CsCheck;
using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests the time at which a clone was handed in.</summary>
[Parallelizable(ParallelScope.Children)]
[Platform(Exclude = "Win")]
public sealed class CloneTests
{
    private const string Commits = """
        git init --quiet --initial-branch main
        for lab in first second; do
          day=$((day + 1)) && mkdir -p labs/$lab/src && echo $lab > labs/$lab/src/Lab.cs && git add .
          GIT_COMMITTER_DATE=2026-10-0${day}T08:00:00+02:00 git -c user.name=Ana -c user.email=a commit --quiet --message $lab
        done
        """;

    // Git 2.56 wrote these tables. The first has the branches main, old and older at one commit; the second deletes old.
    private const string FirstTable =
        "UkVGVAEAEAAAAAAAAAAAAQAAAAAAAAAEcgAAlAAjSEVBRAAPcmVmcy9oZWFkcy9tYWluAHlyZWZzL2hlYWRzL21haW4BNCJ4ULkOjwPCrdeMuweWRXDx2Z4L"
        + "GW9sZAI0InhQuQ6PA8Kt14y7B5ZFcPHZng4RZXIDNCJ4ULkOjwPCrdeMuweWRXDx2Z4AABwAADMAAlJFRlQBABAAAAAAAAAAAAEAAAAAAAAABAAAAAAAAAAA"
        + "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABIFCkt";

    private const string SecondTable =
        "UkVGVAEAEAAAAAAAAAAABQAAAAAAAAAFcgAAMgBwcmVmcy9oZWFkcy9vbGQAAAAcAAFSRUZUAQAQAAAAAAAAAAAFAAAAAAAAAAUAAAAAAAAAAAAAAAAAAAAA"
        + "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA8PAPAw==";

    [TestCase("first", "2026-10-01 08:00 +02:00")]
    [TestCase("second", "2026-10-02 08:00 +02:00")]
    [TestCase("elsewhere", "2026-10-02 08:00 +02:00")]
    public void Work_on_the_next_lab_does_not_make_a_submission_late(string lab, string time)
    {
        using var folder = new ScratchFolder();
        Run(folder, Commits);

        var (_, at) = Clone.HeadOf(folder.Path, Path.Combine(folder.Path, "scratch"), [lab]);

        Assert.That(Moment.Write(at!.Value), Is.EqualTo(time));
    }

    [TestCase("first", "03", "The branch origin/master has later work on this lab, from 2026-10-03 08:00 +02:00, which is not graded.")]
    [TestCase("second", "03", null)]
    [TestCase("second", "01", null)]
    public void Later_work_on_another_branch_is_named(string changed, string day, string? note)
    {
        using var folder = new ScratchFolder();
        Run(folder, $"""
            {Commits}
            git checkout --quiet --detach && echo more >> labs/{changed}/src/Lab.cs
            GIT_COMMITTER_DATE=2026-10-{day}T08:00:00+02:00 git -c user.name=Ana -c user.email=a commit --quiet --all --message more
            git update-ref refs/remotes/origin/master HEAD && git checkout --quiet main && git pack-refs --all
            """);

        var state = Clone.HeadOf(folder.Path, Path.Combine(folder.Path, "scratch"), [day == "01" ? "second" : "first"]);

        Assert.That(state.Note, Is.EqualTo(note));
    }

    [Test]
    public void A_clone_with_reftable_has_a_commit_and_a_time()
    {
        using var folder = new ScratchFolder();
        Run(folder, """
            export GIT_AUTHOR_DATE=2026-10-01T08:00:00+02:00 GIT_COMMITTER_DATE=2026-10-01T08:00:00+02:00
            git init --quiet && git -c user.name=Ana -c user.email=a commit --quiet --allow-empty --message first
            rm -rf .git/refs/heads .git/reftable && mkdir .git/reftable && touch .git/refs/heads
            echo 'ref: refs/heads/.invalid' > .git/HEAD && printf '1.ref\n2.ref\n' > .git/reftable/tables.list
            """);
        File.WriteAllBytes(Path.Combine(folder.Path, ".git/reftable/1.ref"), Convert.FromBase64String(FirstTable));
        File.WriteAllBytes(Path.Combine(folder.Path, ".git/reftable/2.ref"), Convert.FromBase64String(SecondTable));

        var (commit, at) = Clone.HeadOf(folder.Path, Path.Combine(folder.Path, "scratch"), ["first"]);

        Assert.That((commit, Moment.Write(at!.Value)), Is.EqualTo(("34227850b90e8f03c2add78cbb07964570f1d99e", "2026-10-01 08:00 +02:00")));
        Assert.That(new GitReferences(Path.Combine(folder.Path, ".git")).Branches.Select(branch => branch.Name), Is.EqualTo(new[] { "main", "older" }));
    }

    [Test]
    public void A_damaged_reftable_never_ends_the_batch() => Seeded.Check(
        Gen.Select(Gen.Int[0, 160], Gen.Byte).Array[1, 4].Select(Gen.Int[100, 300]),
        damage =>
        {
            byte[] table = Convert.FromBase64String(FirstTable);
            foreach (var (at, value) in damage.Item1) table[at] = value;

            Assert.That(() => Reftable.Read(table[..Math.Min(table.Length, damage.Item2)]), Throws.Nothing);
        });

    private static void Run(ScratchFolder folder, string script)
    {
        using var bash = Process.Start(new ProcessStartInfo("bash", ["-ec", script]) { WorkingDirectory = folder.Path })!;
        bash.WaitForExit();
        Assert.That(bash.ExitCode, Is.Zero);
    }
}
