using System.Diagnostics;
using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Tests the time at which a clone was handed in.</summary>
[Parallelizable(ParallelScope.Children)]
[Platform(Exclude = "Win")]
[Category("Thorough")]
public sealed class CloneTests
{
    private const string Commits = """
        git init --quiet --initial-branch main
        for lab in first second; do
          day=$((day + 1)) && mkdir -p labs/$lab/src && echo $lab > labs/$lab/src/Lab.cs && git add .
          GIT_COMMITTER_DATE=2026-10-0${day}T08:00:00+02:00 git -c user.name=Ana -c user.email=a commit --quiet --message $lab
        done
        """;

    [TestCase("first", "2026-10-01 08:00 +02:00")]
    [TestCase("second", "2026-10-02 08:00 +02:00")]
    [TestCase("elsewhere", "2026-10-02 08:00 +02:00")]
    public void Work_on_the_next_lab_does_not_make_a_submission_late(string lab, string time)
    {
        using var folder = new ScratchFolder();
        Run(folder.Path, Commits);

        var (_, at) = Clone.ReadHeadState(folder.Path, new([$"labs/{lab}/src"], []), files: []);

        Assert.That(Moment.Format(at!.Value), Is.EqualTo(time));
    }

    [TestCase("first", "03", "The branch origin/master has later work on this lab, from 2026-10-03 08:00 +02:00, which is not graded.")]
    [TestCase("second", "03", null)]
    [TestCase("second", "01", null)]
    public void Later_work_on_another_branch_is_named(string changed, string day, string? note)
    {
        using var folder = new ScratchFolder();
        Run(folder.Path, $"""
            {Commits}
            git checkout --quiet --detach && echo more >> labs/{changed}/src/Lab.cs
            GIT_COMMITTER_DATE=2026-10-{day}T08:00:00+02:00 git -c user.name=Ana -c user.email=a commit --quiet --all --message more
            git update-ref refs/remotes/origin/master HEAD && git checkout --quiet main && git pack-refs --all
            """);

        var state = Clone.ReadHeadState(folder.Path, new([day == "01" ? "labs/second/src" : "labs/first/src"], []), files: []);

        Assert.That(state.Note, Is.EqualTo(note));
    }

    [TestCase("03", null)]
    [TestCase("06", "work")]
    public void A_branch_is_not_later_work_once_it_was_squashed_and_undone(string dayOfBranch, string? later)
    {
        using var folder = new ScratchFolder();
        Run(folder.Path, $$"""
            {{Commits}}
            commit() {
              echo $1 > labs/first/src/Lab.cs
              GIT_COMMITTER_DATE=2026-10-$2T08:00:00+02:00 git -c user.name=Ana -c user.email=a commit --quiet --all --message $1
            }
            git checkout --quiet -b work && commit more {{dayOfBranch}}
            git checkout --quiet main && commit more 04 && commit first 05
            """);

        var state = Clone.ReadHeadState(folder.Path, new(["labs/first/src"], []), files: []);

        Assert.That(state.LaterBranch, Is.EqualTo(later));
    }

    [TestCase("git clone --quiet --separate-git-dir elsewhere . other")]
    [TestCase("git worktree add --quiet other")]
    [TestCase("git clone --quiet --depth 1 \"file://$PWD\" other")]
    public void A_submodule_a_worktree_and_a_shallow_clone_have_a_time(string command)
    {
        using var folder = new ScratchFolder();
        Run(folder.Path, $"{Commits}\n{command}");

        var (_, at) = Clone.ReadHeadState(Path.Combine(folder.Path, "other"), new(["labs/second/src"], []), files: []);

        Assert.That(Moment.Format(at!.Value), Is.EqualTo("2026-10-02 08:00 +02:00"));
    }

    [TestCase("first\n", "2026-10-01 08:00 +02:00")]
    [TestCase("first\r\n", "2026-10-01 08:00 +02:00")]
    [TestCase("changed\n", null)]
    [TestCase("second\n", null, TestName = "A_later_commit_of_the_same_text_in_another_folder_gives_sources_no_time")]
    public void Sources_have_a_time_only_if_they_are_committed(string graded, string? time)
    {
        using var folder = new ScratchFolder();
        Run(folder.Path, Commits);

        var (_,
            at) = Clone.ReadHeadState(folder.Path, new(["labs/first/src"], []), [new("first/src/Lab.cs", Encoding.UTF8.GetBytes(graded))]);

        Assert.That(at is null ? null : Moment.Format(at.Value), Is.EqualTo(time));
    }

    [Test]
    public void A_folder_that_was_renamed_without_a_commit_has_the_time_of_the_last_commit()
    {
        using var folder = new ScratchFolder();
        Run(folder.Path, $"{Commits}\nmv labs/first labs/third");

        var (_, at) = Clone.ReadHeadState(folder.Path, new(["labs/third/src"], []), [new("third/src/Lab.cs", "first\n"u8.ToArray())]);

        Assert.That(Moment.Format(at!.Value), Is.EqualTo("2026-10-02 08:00 +02:00"));
    }

    [TestCase("rm labs/first/src/Lab.cs", null)]
    [TestCase("git rm --quiet labs/first/src/Lab.cs", null)]
    [TestCase("mv labs/first/src/Lab.cs labs/first/src/Other.cs", null)]
    [TestCase("rm labs/second/src/Lab.cs", "2026-10-01 08:00 +02:00")]
    public void Sources_have_no_time_if_one_of_them_was_removed_without_a_commit(string change, string? time)
    {
        using var folder = new ScratchFolder();
        Run(folder.Path, $"{Commits}\n{change}");

        var (_, at) = Clone.ReadHeadState(folder.Path, new(["labs/first/src"], []), files: []);

        Assert.That(at is null ? null : Moment.Format(at.Value), Is.EqualTo(time));
    }

    [Test]
    public void Sources_have_no_time_if_Git_cannot_tell_whether_one_was_removed()
    {
        using var folder = new ScratchFolder();
        // Git lists a tree that has a file with a reserved name, but refuses to read it into an index.
        Run(folder.Path, $$"""
            {{Commits}}
            tree=$({ git ls-tree HEAD; printf '100644 blob %s\t.GIT\n' "$(git hash-object -w /dev/null)"; } | git mktree)
            git update-ref HEAD "$(git -c user.name=a -c user.email=a@example.org commit-tree -p HEAD -m reserved "$tree")"
            rm labs/first/src/Lab.cs
            """);

        var (_, at) = Clone.ReadHeadState(folder.Path, new(["labs/first/src"], []), files: []);

        Assert.That(at, Is.Null);
    }

    [TestCase("git init --quiet")]
    [TestCase("echo 'gitdir: ../gone' > .git")]
    [TestCase("git init --quiet && mkdir .git/reftable && echo 'ref: refs/heads/.invalid' > .git/HEAD")]
    public void A_clone_that_Git_cannot_read_has_a_note_and_no_time(string command)
    {
        using var folder = new ScratchFolder();
        Run(folder.Path, command);

        var state = Clone.ReadHeadState(folder.Path, new(["labs/first/src"], []), files: []);

        Assert.That(state.At, Is.Null);
        Assert.That(state.Note, Does.EndWith("so its time is unknown."));
    }

    [TestCase("echo '// new' > tests/Suite.cs; echo '// new' > src/Other.cs", "02")]
    [TestCase("echo '// more' >> Work.cs", "03")]
    [TestCase("rm -r Helpers", "03")]
    public void Work_outside_src_has_the_time_of_its_own_files(string laterChange, string day)
    {
        using var folder = new ScratchFolder();
        Run(folder.Path, $$"""
            commit() { git add -A && GIT_COMMITTER_DATE=2026-10-0$1T08:00:00Z git -c user.name=Ana -c user.email=a commit -qm work; }
            git init --quiet && mkdir -p labs/echo/{src,tests,Helpers} && cd labs/echo
            echo '// skeleton' | tee src/Other.cs > tests/Suite.cs && commit 1
            echo '// work' | tee Work.cs > Helpers/Helper.cs && commit 2
            {{laterChange}}
            commit 3
            """);
        var catalog = new LabCatalog(LabsProcess.Root);
        var work = new SourceInspector(catalog, catalog.LabOf("echo"), []).Inspect("ana", () => HandedInFiles.Open(folder.Path))
            .Single(version => version.FileNames.Contains("Work.cs"));

        var (_, at) = Clone.ReadHeadState(folder.Path, work.Paths, work.Files);

        Assert.That(Moment.Format(at!.Value), Does.StartWith($"2026-10-{day} "));
    }

    /// <summary>Runs a script in a folder.</summary>
    internal static void Run(string folder, string script)
    {
        using var bash = Process.Start(new ProcessStartInfo("bash", ["-ec", script]) { WorkingDirectory = folder })!;
        bash.WaitForExit();
        Assert.That(bash.ExitCode, Is.Zero);
    }
}
