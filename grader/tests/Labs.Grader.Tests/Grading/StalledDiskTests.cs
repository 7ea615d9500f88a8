using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests that a log which grows because nothing is applied isn't blamed on the snapshots.</summary>
[Category("Thorough")]
public sealed class StalledDiskTests
{
    private const string Mutant = """
        title: A follower ignores the leader's commit index while new entries keep arriving
        rule: figure 2
        expect: budget

        file: src/Raft.Replication.cs
        <<<<<<<
                CommitUpTo(Math.Min(request.LeaderCommit, request.PrevLogIndex + request.Entries.Count));
        =======
                if (request.Entries.Count > 0)
                    _lastEntries = _node.Clock.GetTimestamp();
                if (_node.Clock.GetElapsedTime(_lastEntries) > 1500.Milliseconds())
                    CommitUpTo(Math.Min(request.LeaderCommit, request.PrevLogIndex + request.Entries.Count));
        >>>>>>>

        file: src/Raft.Commit.cs
        <<<<<<<
            private void CommitUpTo(int index)
        =======
            private long _lastEntries;

            private void CommitUpTo(int index)
        >>>>>>>
        """;

    private static readonly string Root = Repository.RootAbove(AppContext.BaseDirectory)!;

    [TestCase("raft", "A_server_that_was_down_gets_a_snapshot")]
    [TestCase("kv-raft", "Snapshots_are_as_small_as_the_data", Category = "Long")]
    public void The_message_names_the_server_that_applies_nothing(string lab, string scenario)
    {
        using var folder = new ScratchFolder();
        folder.Write("idle.mutant", Mutant);
        Assert.That(Run("mutants", "raft", "--mutant", "idle.mutant", "--write", ".").Status, Is.Zero);
        string service = Directory.CreateDirectory(Path.Combine(folder.Path, "idle", "kv-raft", "src")).FullName;
        foreach (string file in Directory.EnumerateFiles(Path.Combine(Root, "solutions-private", "kv-raft", "src"), "*.cs"))
            File.Copy(file, Path.Combine(service, Path.GetFileName(file)));

        var outcome = Run("grade", lab, "--submission", "idle", "--scenario", scenario, "--trials", "1", "--jobs", "1");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(outcome.Output, Does.Match(@"budget: .* saved state, .*; server \d has applied only .* it is stuck"));

        LabsProcess.Outcome Run(params string[] arguments) => LabsProcess.RunWith([("LABS_ROOT", Root)], folder.Path, arguments);
    }
}
