namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that students keep their own attempts over several exports from Gradescope, which gives each upload a new name.</summary>
/// <remarks>The lab is due on 5 November, and each late day costs one of 30 points.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class GradescopeNameTests
{
    private const string Ana = "ana@north.example";
    private const string Di = "di@north.example";
    private const string Jin = "jlee@north.example";
    private const string Jo = "jlee@south.example";
    private const int All = 99;

    [TestCase(true)]
    [TestCase(false)]
    public void Namesakes_keep_their_attempts_if_their_order_changes(bool hasRoster)
    {
        using var course = new Course(hasRoster ? [Jin, Jo] : []);
        course.Export(new(10, Day: 4, All, Jin), new(11, Day: 4, Passes: 0, Jo)).Run("--dry-run");

        course.Export(new(11, Day: 4, Passes: 0, Jo), new(12, Day: 6, All, Jin)).Run();

        Assert.That(course.Scores, Is.EquivalentTo([(Jin, "30"), (Jo, "0")]));
    }

    [Test]
    public void A_student_keeps_the_name_when_a_namesake_submits()
    {
        using var course = new Course([Jin, Jo]);
        course.Export(new Upload(10, Day: 4, All, Jin)).Run();

        course.Export(new(11, Day: 4, Passes: 0, Jo), new(12, Day: 6, All, Jin)).Run();

        Assert.That(course.Scores, Is.EquivalentTo([(Jin, "30"), (Jo, "0")]));
    }

    [TestCase(true)]
    [TestCase(false)]
    public void A_student_does_not_inherit_the_attempts_of_a_namesake_who_has_left(bool hasRoster)
    {
        using var course = new Course(hasRoster ? [Jin, Jo] : []);
        course.Export(new Upload(10, Day: 4, All, Jin)).Run();
        course.Enroll(hasRoster ? [Jo] : []);

        course.Export(new Upload(11, Day: 4, Passes: 0, Jo)).Run();
        Assert.That(course.Scores, Is.EquivalentTo([(Jo, hasRoster ? "" : "0")]), "the work that is gone may have been Jo's");
        course.Folder.Write("out/decisions.csv", $"submission,student\n{Jin},ignore");
        course.Run();

        Assert.That(course.Scores, Is.EquivalentTo([(Jo, "0")]));
    }

    [Test]
    public void A_student_keeps_the_attempts_if_the_roster_gets_other_logins()
    {
        using var course = new Course([Ana]);
        course.Export(new Upload(10, Day: 4, All, Ana)).Run();
        course.Folder.Write("roster.csv", $"login,email\nrothana,{Ana}\n");

        course.Export(new Upload(11, Day: 6, All, Ana)).Run();

        Assert.That(course.Scores, Is.EquivalentTo([(Ana, "30")]));
    }

    [Test]
    public void A_team_keeps_its_attempts_if_its_first_member_changes(
        [Values("--dry-run", "--quiet")] string option, [Values] bool hasRoster)
    {
        using var course = new Course(hasRoster ? [Ana, Di] : []);
        course.Export(new Upload(10, Day: 6, All, Ana, Di)).Run(option);

        course.Export(new Upload(11, Day: 7, All, Di, Ana)).Run();

        Assert.That(course.Scores, Is.Not.Empty.And.All.EqualTo((Ana, "29")));
    }

    [Test]
    public void A_team_that_splits_leaves_its_name_to_the_member_that_it_is_named_after()
    {
        using var course = new Course([Ana, Di]);
        course.Export(new Upload(10, Day: 4, Passes: 0, Ana, Di)).Run();

        course.Export(new(11, Day: 6, All, Di), new(12, Day: 7, All, Ana)).Run();

        Assert.That(course.Scores, Is.EqualTo([(Ana, "28"), (Di, "29")]));
    }

    [Test]
    public void Students_who_become_a_team_are_not_offered_a_late_attempt_without_its_penalty()
    {
        using var course = new Course([Ana, Di]);
        course.Export(new(10, Day: 6, All, Ana), new(11, Day: 6, Passes: 0, Di)).Run("--dry-run");

        course.Export(new Upload(12, Day: 8, All, Di, Ana)).Run();

        Assert.That(course.Folder.Read("out/decisions.csv"), Does.Contain("gets 29 points").And.Not.Contain("gets 30 points"));
    }

    private sealed record Upload(int Number, int Day, int Passes, params string[] Addresses);

    private sealed class Course : IDisposable
    {
        private string[] _rosterOption = [];

        public Course(string[] addresses) => Enroll(addresses);

        public ScratchFolder Folder { get; } = new();

        /// <summary>The submission's name and the final score in each row of the gradebook.</summary>
        public IEnumerable<(string, string)> Scores => Column("student").Zip(Column("final_score"));

        /// <summary>Replaces the roster. A class without addresses has no roster.</summary>
        public void Enroll(string[] addresses)
        {
            Folder.Write("roster.csv", string.Join('\n', addresses.Prepend("email")));
            _rosterOption = addresses.Length > 0 ? ["--roster", "roster.csv"] : [];
        }

        public Course Export(params Upload[] uploads)
        {
            if (Directory.Exists($"{Folder.Path}/class")) Folders.Delete($"{Folder.Path}/class");
            List<string> index = [];
            foreach (var (number, day, passes, addresses) in uploads)
            {
                Folder.Write($"class/submission_{number}/Server.cs", MadeUpGrader.SourceOf(new Work(passes, Id: number)));
                index.AddRange([$"submission_{number}:", $"  :created_at: 2026-11-0{day} 12:00:00 Z", "  :submitters:"]);
                index.AddRange(addresses.Select(address => $"  - :email: {address}"));
            }

            Folder.Write("class/submission_metadata.yml", string.Join('\n', index));
            return this;
        }

        public void Run(params string[] options)
        {
            List<string> arguments =
            [
                "batch", Term.Lab, "class", "--out", "out", "--part", "A", "--resume", "--trials", "1", "--jobs", "1", "--attempts", "best",
                "--deadline", "2026-11-05 23:59 UTC, 1 point a day", .. _rosterOption, .. options,
            ];
            TermRun.Run(Folder, arguments, graded: []);
        }

        public void Dispose() => Folder.Dispose();

        private string[] Column(string name) => SampleGradebook.Column(Folder.Read("out/gradebook.csv"), name);
    }
}
