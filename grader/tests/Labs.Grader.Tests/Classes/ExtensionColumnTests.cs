using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests rosters with several columns of extensions, in the week of part B.</summary>
public sealed class ExtensionColumnTests
{
    private const string Levels = "extension,Extension (raft),Extension (raft B)";

    [TestCase(Levels, "3,2,1", "of 1 day")]
    [TestCase(Levels, "3,2,", "of 2 days")]
    [TestCase(Levels, "3,-,", "of 3 days")]
    [TestCase(Levels, "3,0,", "")]
    [TestCase(Levels, "ask me,,", "?")]
    [TestCase("Extra hours,Extension (raft)", "36,", "of 36 hours")]
    [TestCase("Extension D", "2", "?")]
    [TestCase("Extension (d)", "2", "of 2 days")]
    public void An_empty_cell_falls_back_and_an_unclear_one_is_a_question(string headings, string cells, string found)
    {
        var ana = Read($"login,{headings}\nana,{cells}").Members.Single();

        string doubts = new('?', ana.UnreadExtensions.Count + ana.UnknownCells.Count);
        Assert.That(string.Concat(ana.Extensions) + doubts, Is.EqualTo(found));
    }

    [TestCase("Extension (raft B)", "Extension (raft D)")]
    [TestCase("Extension (raft part B)", "Extension (raft, parts A and C)")]
    [TestCase("Extension raft (d)", "Extension (raft D)")]
    [TestCase("Raft extension, Teil B", "Extra days (paxos B)")]
    public void Only_the_extensions_of_the_graded_week_count(string own, string other) => Assert.That(
        Read($"login,\"{own}\",\"{other}\"\nana,2,\nben,,3\n").Members.Select(one => (one.Extensions.Count, one.UnknownCells.Count)),
        Is.EqualTo(new[] { (1, 0), (0, 0) }));

    [Test]
    public void Ignoring_a_column_keeps_all_others()
    {
        var roster = Read($"Who,{Levels},Notes\nana,3,,,\nben,,2,,\ncy,,,1,\ndi,,,,changed section", "login=Who", "ignore=notes");

        Assert.That(roster.Members.Select(one => string.Concat(one.Extensions)), Is.EqualTo(["of 3 days", "of 2 days", "of 1 day", ""]));
        Assert.That(roster.Members[3].UnknownCells, Is.Empty);
    }

    [TestCase("extra days=")]
    [TestCase("ignore=extension")]
    public void An_option_that_switches_off_the_extensions_leaves_the_other_columns_unknown(string option)
    {
        var ana = Read("login,extension,Granted\nana,2,3", option).Members.Single();

        Assert.That((ana.Extensions.Count, ana.UnknownCells.Single().Column.Heading), Is.EqualTo((0, "Granted")));
    }

    private static Roster Read(string text, params string[] columns)
    {
        using var folder = new ScratchFolder();
        folder.Write("roster.csv", text);
        var parts = new GradedParts(["A", "B", "C", "D"], ["B"], IsWhole: false);
        var options = RosterOptions.Parse(columns) with { Labs = new("raft", ["raft", "paxos"]) { Parts = parts } };
        return RosterFile.Read($"{folder.Path}/roster.csv", options);
    }
}
