using Labs.Grader.Classes;
using Labs.Testing;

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

        Assert.That(string.Concat(ana.Extensions) + string.Concat(ana.UnreadExtensions.Select(_ => "?")), Is.EqualTo(found));
    }

    [Test]
    public void The_advice_to_ignore_a_column_keeps_all_others()
    {
        const string Text = $"Who,{Levels},Notes\nana,3,,,\nben,,2,,\ncy,,,1,\ndi,,,,changed section";
        const string Option = "extra days=Extension (raft B)";

        string advice = Read(Text, "login=Who").Members[3].UnreadExtensions.Single().Fix;
        var after = Read(Text, "login=Who", Option);

        Assert.That(advice, Does.Contain($"{ShellWord.Quote("login=Who")} --roster-column {ShellWord.Quote(Option)} to ignore 'Notes'"));
        Assert.That(after.Members.Select(one => string.Concat(one.Extensions)), Is.EqualTo(["of 3 days", "of 2 days", "of 1 day", ""]));
        Assert.That(after.Members[3].UnreadExtensions, Is.Empty);
    }

    [Test]
    public void No_option_is_offered_if_it_would_silence_another_column() => Assert.That(
        Read("login,Notes,Accommodation\nana,changed section,\nben,,2").Members[0].UnreadExtensions.Single().Fix,
        Does.StartWith("move each extension").And.Not.Contain("--roster-column"));

    [Test]
    public void Extensions_that_an_option_switches_off_are_named() => Assert.That(
        Read("login,extension\nana,2", "extra days=").Notes.Single(), Does.EndWith("because of --roster-column: 'extension'."));

    private static Roster Read(string text, params string[] columns)
    {
        using var folder = new ScratchFolder();
        folder.Write("roster.csv", text);
        var parts = new GradedParts([new("A", "Election"), new("B", "Log")], ["B"], IsWhole: false);
        var options = new RosterOptions { Labs = new("raft", ["raft"]) { Parts = parts }, Columns = RosterOptions.ColumnsOf(columns) };
        return RosterFile.Read($"{folder.Path}/roster.csv", options);
    }
}
