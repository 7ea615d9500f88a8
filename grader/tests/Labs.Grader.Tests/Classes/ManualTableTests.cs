using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests the example tables of the manual, and tables that only resemble a platform's file.</summary>
public sealed class ManualTableTests
{
    private static readonly RosterOptions ForRaft = new() { Labs = new("raft", ["kv-server", "raft"]) };

    [TestCase("alice", "bob")]
    [TestCase("ab12", "cd34")]
    [TestCase("student1", "student2")]
    [TestCase("participant1", "bob")]
    public void The_examples_are_read_with_any_logins(string alice, string bob)
    {
        using var folder = new ScratchFolder();
        Copy("reference/downloads.md", "login,", "roster.csv");
        Copy("recipes/class.md", "submission,", "decisions.csv");
        Copy("reference/classes.md", "student,", "adjustments.csv");

        var roster = RosterFile.Read(Path.Combine(folder.Path, "roster.csv"), ForRaft);

        Assert.That(roster.Members.Select(one => (one.Login, one.Extensions.Count)), Is.EqualTo(new[] { (alice, 0), (bob, 1) }));
        Assert.That(roster.Facts.Single(), Does.EndWith("Ignored: 'Extension (kv-server)'."));
        Assert.That(Decisions.Read(folder.Path).All.Select(one => one.StudentCell), Is.EquivalentTo(new[] { alice, "ignore", "" }));
        Assert.That(AdjustmentFile.ReadFromFolder(folder.Path).Rows.Select(one => one.Student),
            Is.EqualTo(new[] { alice, "Team 7", bob, "cy", "" }));

        void Copy(string page, string start, string file) => folder.Write(
            file, Example(page, start).Replace("alice", alice, StringComparison.Ordinal).Replace("bob", bob, StringComparison.Ordinal));
    }

    [Test]
    public void The_example_of_a_course_is_read()
    {
        using var folder = new ScratchFolder();
        folder.Write("course.csv", Example("recipes/class.md", "results,"));
        foreach (string name in (string[])["kv-server", "raft-a", "raft-b"])
        {
            folder.Write($"{name}/results/batch.txt", $"{new BatchSettings(name, "a", "1.2.0", "seed 0x1", "own", "3 a", "", "30", "a")}");
            folder.Write($"{name}/results/gradebook.csv", new SampleGradebook([], [SampleGradebook.Work("ab12")]).Text);
        }

        var labs = CourseFile.Read(Path.Combine(folder.Path, "course.csv"), new CourseProblems());

        Assert.That(labs.Select(lab => $"{lab.Name} {lab.Weight:0}"), Is.EqualTo(new[] { "kv-server 10", "Raft A 7", "Raft B 9" }));
    }

    [TestCase("id,section,Seat (Monday),Seat (Friday)\nstud1,1,2,\nstud2,1,,", "'id', 'section'.")]
    [TestCase("login,name,Maximum grade,Seat (a),Seat (b)\nab12,Ana,5,-,-", "'login', 'name'.")]
    [TestCase("login,name,room,seat,Lab |2\nab12,Ana,5,6,", "'login', 'name'.")]
    [TestCase(
        "Tunniste,Nimi,Osoite,Tila,Arvio,Enintään,Avoin,Aika (a),Aika (b)\nOsallistuja 1,A,a@b.fi,x,,30,y,-,-",
        "'Aika (a)' as submitted.")]
    [TestCase(
        "ID,Tila,Arvio,Enintään,Avoin,Aika (a),Aika (b),Extension (kv-server)\nParticipant 1,x,,30,y,-,-,2",
        "'Aika (a)' as submitted.")]
    public void Only_a_platform_s_own_file_has_its_columns_in_known_places(string table, string used)
    {
        using var folder = new ScratchFolder();
        folder.Write("roster.csv", table);

        Assert.That(RosterFile.Read(Path.Combine(folder.Path, "roster.csv"), ForRaft).Facts.Single(), Does.Contain($"{used} Ignored"));
    }

    private static string Example(string page, string start) => string.Join('\n', File.ReadLines(Path.Combine(LabsProcess.Root, "..", page))
        .SkipWhile(line => !line.StartsWith($"    {start}", StringComparison.Ordinal))
        .TakeWhile(line => line.Length > 0)
        .Select(line => line.Trim()));
}
