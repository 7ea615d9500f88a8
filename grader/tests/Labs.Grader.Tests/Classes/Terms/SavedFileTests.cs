using Labs.Grader.Classes;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests the files of a results folder that an instructor saves or copies.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("Thorough")]
public sealed class SavedFileTests
{
    private const string OnTime = "rothana_11_501_Server.cs";
    private const string Late = "rothana_LATE_11_502_Server.cs";

    [Test]
    public void Each_table_is_read_and_written_in_any_letter_case()
    {
        using var ana = WithReplacedAttempt();
        ana.Folder.Write("out/adjustments.csv", "student,add,reason\nana,1,A bug report.");
        string[] tables = ["decisions", "adjustments", "times", "versions", "attempts", "options", "inputs"];
        foreach (string table in tables)
            File.Move($"{ana.Folder.Path}/out/{table}.csv", $"{ana.Folder.Path}/out/{table.ToUpperInvariant()}.Csv");
        var names = Directory.GetFiles($"{ana.Folder.Path}/out");

        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.EqualTo("31"), ana.Output);
        Assert.That(Directory.GetFiles($"{ana.Folder.Path}/out"), Is.EquivalentTo(names));
    }

    [Test]
    public void A_workbook_of_adjustments_is_read_in_any_letter_case()
    {
        using var ana = WithReplacedAttempt();

        // A table's format is known by its content.
        ana.Folder.Write("out/adjustments.XLSX", "student,add,reason\nana,1,A bug report.");

        Assert.That(BatchInputs.FindChange($"{ana.Folder.Path}/out"), Does.Contain("has changed"));
        Assert.That(ana.Grade(), Is.EqualTo("31"));
    }

    [Test]
    [Platform("Linux")]
    public void Two_tables_whose_names_differ_only_in_case_are_refused()
    {
        using var ana = WithReplacedAttempt();
        ana.Folder.Write("out/Decisions.csv", "submission,student\n");

        string error = Batch(ana, "out").Error;

        Assert.That(error, Does.StartWith("labs: out has Decisions.csv and decisions.csv, whose names differ only in case; "));
    }

    [Test]
    public void Each_advice_to_use_a_new_folder_says_what_to_copy()
    {
        using var ana = WithReplacedAttempt();
        ana.Folder.Write("secret.txt", string.Concat(Enumerable.Repeat("0123456789abcdef", 4)));
        string otherTrials = Batch(ana, "out", "--trials", "2").Error;
        string otherSeeds = Batch(ana, "out", "--seed-secret", "secret.txt").Error;
        ana.Folder.Write("out/dropped.csv", "option,value,path\nseed-secret,,../secret.txt\n");
        ana.Grade();
        string droppedSecret = ana.Output.Split('\n').First(line => line.StartsWith("Secret seeds need", StringComparison.Ordinal));
        ana.Folder.Write("out/batch.txt", "damaged");

        Assert.That(new[] { otherTrials, otherSeeds, droppedSecret, Batch(ana, "out").Error },
            Is.All.Contain(ResultsLayout.CopyAdvice));
    }

    [Test]
    public void A_new_folder_with_the_files_of_the_advice_has_the_replaced_attempts()
    {
        using var ana = WithReplacedAttempt();

        MoveToNewFolder(ana);

        Assert.That(ana.Grade("--seed", "0x7"), Is.EqualTo("30"), ana.Output);
    }

    [TestCase(true)]
    [TestCase(false)]
    public void The_steps_of_the_guide_undo_a_download_of_another_assignment(bool isDry)
    {
        using var ana = new OneStudent();
        ana.Download((OnTime, 1));
        string score = ana.Grade();
        ana.Download(("rothana_11_700_Server.cs", 99));
        ana.Run(isDry ? ["--dry-run"] : []);

        ana.Download((OnTime, 1));
        ana.Folder.Write("out/attempts.csv", string.Join('\n', ana.Folder.Read("out/attempts.csv").Trim().Split('\n')[..^1]));
        if (!isDry) MoveToNewFolder(ana);

        Assert.That((ana.Grade(), ana.Cell("better_score")), Is.EqualTo((score, "")), ana.Output);
    }

    private static void MoveToNewFolder(OneStudent ana)
    {
        string root = ana.Folder.Path;
        Directory.Move($"{root}/out", $"{root}/old");
        Directory.CreateDirectory($"{root}/out");
        foreach (string name in ResultsLayout.CopyAdvice.Split(": ")[1].Split(", ").Where(name => Path.Exists($"{root}/old/{name}")))
            Directory.Move($"{root}/old/{name}", $"{root}/out/{name}");
    }

    private static OneStudent WithReplacedAttempt()
    {
        var ana = new OneStudent();
        ana.Download((OnTime, 99));
        ana.Run("--dry-run");
        ana.Download((Late, -1));
        ana.Decide("rothana_11,,2026-11-06 09:30");
        ana.Grade();
        return ana;
    }

    private static LabsProcess.Outcome Batch(OneStudent ana, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], ana.Folder.Path, ["batch", .. arguments]);
}
