using CsCheck;
using Labs.Grader.Classes;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests gradebooks that have a column for each week.</summary>
public sealed class WeeklyColumnTests
{
    private static readonly LabPart[] Parts = [new("A", "Leader election"), new("B", "Log replication"), new("C", "Persistence")];

    [TestCase("B", "Raft A|Raft part A|raft-a|RaftA|Raft (part a)|Lab 3A|Part A|Raft A election|Raft C|Raft A+B|Raft AB|Raft A-C")]
    [TestCase("B", "Raft: Leader election|Raft part 1|Raft I|Raft, week 1|Raft: A|Raft Teil A|Raft A部分")]
    [TestCase("BC", "Raft part 1|Project 2A: Raft|Raft part A|Raft B")]
    [TestCase("AB", "Raft part A|Project 2C: Raft|Raft part 3")]
    [TestCase("C", "Lab 3B|Raft part 1|Raft part 2: Log replication")]
    [TestCase("ABC", "Raft A|Raft, parts A and B")]
    public void Another_part_s_column_is_never_chosen(string graded, string names) =>
        Assert.That(names.Split('|').SelectMany(name => Fitting(graded, name).Concat(Fitting(graded, "Quiz 1", name))), Is.Empty);

    [TestCase("B", "Raft|Raft B|Lab 3B|Week 2|Week 5: Raft|Raft: a consensus library|Raft in C#|Raft (section A)|CS101A Raft|Raft part 2")]
    [TestCase("AB", "Raft A and B|Raft AB|Raft B|Project 2A: Raft|Raft part 1")]
    [TestCase("BC", "Raft part 2|Raft II|Project 2B: Raft")]
    [TestCase("C", "Raft part 2")]
    [TestCase("ABC", "Lab 2A|Raft A-C|Raft 1|Build a Raft|Raft: Leader election and more")]
    public void The_only_column_may_have_any_other_name(string graded, string names) =>
        Assert.That(names.Split('|').SelectMany(name => Fitting(graded, name)), Is.EqualTo(names.Split('|')));

    [Test]
    public void Among_the_weeks_only_the_graded_one_fits() => Seeded.Check(
        Gen.Select(Gen.Int[0, 3], Gen.Int[0, 2], Gen.Int[0, 2]),
        sample =>
        {
            string[] starts = ["Raft ", "raft-", "Lab 3: Raft, part ", "RAFT_"];
            string[] ends = ["", " (code)", ": tests"];
            var (start, end, week) = sample;
            string[] names = [.. Parts.Select(part => starts[start] + part.Name + ends[end])];
            Assert.That(Fitting(Parts[week].Name, names), Is.EqualTo(new[] { names[week] }));
            Assert.That(Fitting(Parts[week].Name, [.. names.Except([names[week]])]), Is.Empty);
        });

    [TestCase("--roster", "Echo A", "(?s)^(?!.*excused).*no trial was run")]
    [TestCase("--roster", "Echo B", "Ana: excused")]
    [TestCase("--roster", "Echo reading quiz", "(?s)^(?!.*excused).*excuse no student from part B of echo: 'Echo reading quiz")]
    [TestCase("--roster", "Echo part 1", "excuse no student from part B of echo: 'Echo part 1")]
    [TestCase("--grade-file", "Echo A", "has no assignment for part B of echo; choose one with --grade-column")]
    [TestCase("--grade-file", "Echo", "Warning: the scores for part B of echo go into the column 'Echo")]
    public void A_batch_takes_nothing_from_another_week(string option, string column, string pattern)
    {
        using var echo = new EchoClass();
        echo.Add("ana", "return text;");
        File.WriteAllText(echo.PathOf("export.csv"), $"Student,ID,SIS Login ID,Quiz (6),{column} (7)\nAna,1,ana,,EX\n");

        var outcome = echo.Grade("out", "--part", "B", option, "export.csv", "--dry-run");

        Assert.That(outcome.Output + outcome.Error, Does.Match(pattern));
    }

    [Test]
    public void A_whole_lab_goes_into_the_column_of_a_part_only_with_a_warning()
    {
        using var echo = new EchoClass();
        echo.Add("ana", "return text;");
        File.WriteAllText(echo.PathOf("export.csv"), "Student,ID,SIS Login ID,Echo part B (7)\nAna,1,ana,\n");

        var outcome = echo.Grade("out", "--grade-file", "export.csv", "--dry-run");

        Assert.That(outcome.Output + outcome.Error, Does.Contain("Warning: the scores for echo go into the column 'Echo part B"));
    }

    [TestCase("Extension (raft B)", "Extension (raft D)")]
    [TestCase("Extension (raft part B)", "Extension (raft part A)")]
    [TestCase("Extension raft (d)", "Extension (raft D)")]
    public void Only_the_extensions_of_the_graded_week_count(string own, string other)
    {
        using var folder = new ScratchFolder();
        folder.Write("roster.csv", $"login,{own},{other}\nana,2,\nben,,3\n");
        var parts = new GradedParts([.. Parts, new("D", "Snapshots")], ["B"], IsWhole: false);

        var roster = RosterFile.Read($"{folder.Path}/roster.csv", new RosterOptions { Labs = new("raft", ["raft"]) { Parts = parts } });

        Assert.That(roster.Members.Select(one => (one.Login, one.Extensions.Count)), Is.EqualTo(new[] { ("ana", 1), ("ben", 0) }));
    }

    [TestCase("Raft draft|Raft Draft|RAFT DRAFT|Raft craft", "")]
    [TestCase("Raft D|Lab3RaftD|MyRaftD|KVRaftD|lab_raft_d|实验raftD", "D")]
    public void The_lab_s_name_is_not_found_at_the_end_of_another_word(string names, string letters) => Assert.That(
        names.Split('|').Select(name => string.Concat(new PartMentions(name, "raft", [.. Parts, new("D", "Snapshots")]).ByLetter())),
        Is.All.EqualTo(letters));

    private static string[] Fitting(string graded, params string[] names)
    {
        var parts = new GradedParts(Parts, [.. graded.Select(letter => $"{letter}")], IsWhole: graded.Length == Parts.Length);
        GradeColumn[] columns = [.. names.Select((name, index) => new GradeColumn(index, name, name, "", ""))];
        return [.. GradeColumn.Fitting(columns, new LabNames("raft", ["raft"]) { Parts = parts }, chosen: null).Select(one => one.Name)];
    }
}
