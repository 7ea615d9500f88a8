using System.CommandLine;
using System.Globalization;
using Labs.Grader.Commands;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests what happens if a command starts while a batch uses the same results folder.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class ResultsLockTests
{
    private const string Refusal = "labs: out is in use by another command";
    private const string Deadline = "2026-11-05 23:59 UTC, 1 point a day";
    private const string Corrected = "2026-11-07 23:59 UTC, 1 point a day";

    private static readonly string[] FirstBatch =
        ["batch", Term.Lab, "class", "--out", "out", "--part", "A", "--trials", "1", "--resume", "--deadline", Deadline];

    [TestCase("batch out --dry-run")]
    [TestCase("batch out --dry-run --shard 1/2")]
    [TestCase("batch out")]
    [TestCase("batch out --shard 1/2")]
    [TestCase("course course.csv --out totals")]
    public void A_command_is_refused_while_a_batch_grades(string command)
    {
        using var folder = Class();
        LabsProcess.Outcome? second = null;

        Interrupt(folder, FirstBatch, at: "Grading", () => second = Run(folder, command.Split(' ')));

        Assert.That(second?.Status, Is.EqualTo(2));
        Assert.That(second?.Error, Does.StartWith(Refusal));
        Assert.That(Run(folder, "batch", "out", "--dry-run").Error, Is.Empty);
    }

    [TestCase("batch out --dry-run")]
    [TestCase("course course.csv --out totals")]
    public void A_command_is_refused_while_a_batch_reads_its_options(string command)
    {
        using var folder = Graded();
        string? error = null;

        Interrupt(folder, ["batch", "out"], at: "Kept", () => error = Run(folder, command.Split(' ')).Error);

        Assert.That(error, Does.StartWith(Refusal));
    }

    // Root may write any file, but nobody may open a running program for writing. Like a read-only disk, that gives an IOException.
    [Test]
    [Platform("Linux")]
    public void A_lock_that_cannot_be_opened_is_not_said_to_be_in_use()
    {
        using var folder = new ScratchFolder();
        File.CreateSymbolicLink($"{folder.Path}/.labs-lock", Environment.ProcessPath!);

        Assert.That(
            () => new Classes.ResultsLock(folder.Path, isShared: false),
            Throws.TypeOf<InputException>().With.Message.Contains("can't be written"));
    }

    [Test]
    public void A_folder_without_the_locks_file_is_not_written_if_another_command_was_faster()
    {
        using var folder = Graded();
        File.Delete($"{folder.Path}/out/.labs-lock");

        var error = Assert.Throws<InputException>(() => Interrupt(
            folder, ["batch", "out"], at: "Kept", () => TermRun.Run(folder, ["batch", "out", "--deadline", Corrected], graded: [])));

        Assert.That($"labs: {error.Message}", Does.StartWith(Refusal));
        Assert.That(folder.Read("out/options.csv"), Does.Contain(Corrected));
    }

    [Test]
    public void Shards_share_the_folder_but_keep_a_whole_batch_out()
    {
        using var folder = Class();
        List<(string Name, string Source)> ofSecond = [];
        string? error = null;

        Interrupt(folder, [.. FirstBatch, "--shard", "1/2"], at: "Grading", () =>
        {
            TermRun.Run(folder, [.. FirstBatch, "--shard", "2/2"], ofSecond);
            error = Run(folder, "batch", "out", "--dry-run").Error;
        });

        Assert.That(ofSecond.Select(one => one.Name), Is.EqualTo(["bo"]));
        Assert.That(error, Does.StartWith(Refusal));
    }

    [Test]
    public void A_shard_does_not_undo_the_deadline_that_another_has_corrected()
    {
        using var folder = Graded();
        List<string> second = ["batch", "out", "--shard", "2/2", "--deadline", Corrected];

        Interrupt(folder, ["batch", "out", "--shard", "1/2"], at: "Kept", () => TermRun.Run(folder, second, graded: []));

        Assert.That(folder.Read("out/options.csv"), Does.Contain(Corrected));
    }

    private static ScratchFolder Class()
    {
        var folder = new ScratchFolder();
        foreach (string login in (string[])["ana", "bo"])
            folder.Write($"class/Lab_{login}_attempt_2026-11-06-12-00-00_Server.cs", MadeUpGrader.SourceOf(new Work(99, Id: 1)));
        folder.Write("course.csv", "results\nout\n");
        return folder;
    }

    private static ScratchFolder Graded()
    {
        var folder = Class();
        TermRun.Run(folder, [.. FirstBatch], graded: []);
        return folder;
    }

    private static LabsProcess.Outcome Run(ScratchFolder folder, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, arguments);

    // Runs a batch, and does something else as soon as the batch has printed a word.
    private static void Interrupt(ScratchFolder folder, string[] arguments, string at, Action meanwhile)
    {
        using var output = new WatchedOutput(at, meanwhile);
        var context = CommandHost.Silent() with
        {
            Output = output,
            Folder = folder.Path,
            Variable = name => name == "LABS_ROOT" ? Releases.Root : null,
        };
        var batch = new BatchCommand(context) { GraderFor = request => new MadeUpGrader(request, graded: []) };
        new RootCommand { batch.Make() }.Parse([.. arguments, "--jobs", "1"])
            .Invoke(new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
        Assert.That($"{output}", Does.Contain(at));
    }

    private sealed class WatchedOutput(string word, Action seen) : StringWriter(CultureInfo.InvariantCulture)
    {
        private bool _wasSeen;

        public override void Write(string? value)
        {
            base.Write(value);
            if (_wasSeen || value?.Contains(word, StringComparison.Ordinal) != true) return;
            _wasSeen = true;
            seen();
        }
    }
}
