using Labs.Grader.Files;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that a batch names the students whose reports Moodle would skip, or give to another student.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class MoodleFeedbackTests
{
    private const string Warning = "Moodle would skip";
    private const string LongName = "Maria de los Angeles Fernandez de Cordoba y Alvarez de Toledo";

    [TestCase("Sean O’Neil", "Sean O’Neil_502_assignsubmission_file")]
    [TestCase(LongName, $"{LongName}_502_assignsubmission_file")]
    [TestCase("Ben Ito", "other")]
    public void A_student_is_named_if_the_folder_has_not_the_name_that_Moodle_needs(string name, string entry)
    {
        string line = Output(name, "Ana Roth_501_assignsubmission_file", entry).Split('\n').Single(line => line.Contains(Warning));

        Assert.That(line, Does.Contain($"send them their folders yourself: {name} (").And.Not.Contain("Ana Roth"));
    }

    [TestCase("Ana Roth_501_assignsubmission_file", "Zoë O'Neil_502_assignsubmission_file")]
    [TestCase("Ana Roth_501_assignsubmission_file_", "Zoë O'Neil_502_assignsubmission_file_")]
    [TestCase("ana", "other")]
    public void Nobody_is_named_if_Moodle_takes_all_folders_or_is_not_used(string first, string second) =>
        Assert.That(Output("Zoë O'Neil", first, second), Does.Contain("Reports to hand back in back: 2.").And.Not.Contain(Warning));

    [TestCase("login,name\nana,Ana Roth\nben,Ben Ito", "ben", false)]
    [TestCase("login,name\nben,Ben Ito", "ben", false)]
    [TestCase("Identifier,login,name\nParticipant 501,ana,Ana Roth\nParticipant 502,ben,Ana Roth", "ben", false)]
    [TestCase("login,name\nben,Ben Ito", "", false)]
    [TestCase("login,name\nana,Ana Roth\nben,Ben Ito", "ana ben", true)]
    [TestCase("login,name\nana,Ana Maria Roth", "counts", true)]
    public void A_report_is_left_out_unless_the_work_counts_for_the_account_that_Moodle_gives_it_to(
        string roster, string decision, bool isKept)
    {
        const string Entry = "Ana Roth_501_assignsubmission_file";
        using var ana = new OneStudent();
        ana.Download(($"{Entry}/Server.cs", 1));
        OwnedFolder.Shared($"{ana.Folder.Path}/back", "--feedback", list: "feedback")
            .Write([SourceFile.OfText($"{Entry}/report.md", "The report of an earlier run.")]);
        ana.Folder.Write("roster.csv", string.Join('\n', roster.Split('\n').Select((row, i) => $"{row},{(i == 0 ? "submitted" : "2026-11-05")}")));
        ana.Decide($"{Entry},{decision}");

        ana.Run("--feedback", "back");

        Assert.That(Directory.Exists($"{ana.Folder.Path}/back/{Entry}"), Is.EqualTo(isKept));
        Assert.That(ana.Output.Contains("Moodle would give it to the account", StringComparison.Ordinal), Is.EqualTo(!isKept));
    }

    [Test]
    public void An_edited_report_that_Moodle_would_give_to_another_student_is_kept_and_named()
    {
        const string Entry = "Ana Roth_501_assignsubmission_file";
        using var ana = new OneStudent { HasPenalty = false };
        ana.Folder.Write("roster.csv", "login,name\nana,Ana Roth\nben,Ben Ito\n");
        ana.Download(($"{Entry}/Server.cs", 1));
        ana.Run("--feedback", "back");
        ana.Folder.Write($"back/{Entry}/report.md", "Well done.");
        ana.Decide($"{Entry},ben");

        ana.Run("--feedback", "back");

        Assert.That(Directory.GetFiles($"{ana.Folder.Path}/back/{Entry}").Select(File.ReadAllText), Is.EqualTo(["Well done."]));
        Assert.That(ana.Output, Does.Contain($"before you return the feedback: {Entry}."));
    }

    private static string Output(string name, params string[] entries)
    {
        using var ana = new OneStudent { HasPenalty = false };
        ana.Folder.Write("roster.csv", $"login,name\nana,Ana Roth\nother,{name}\n");
        ana.Download([.. entries.Select((entry, passes) => ($"{entry}/Server.cs", passes))]);
        ana.Run("--feedback", "back");
        return ana.Output;
    }
}
