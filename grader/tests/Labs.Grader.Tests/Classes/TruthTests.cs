using System.Globalization;
using System.IO.Compression;
using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks on generated classes of every platform that a final score is right, empty, or on the list to check.</summary>
/// <remarks>The variable <c>LABS_CLASSES</c> has the first seed and the number of classes, as in <c>5000,2000</c>.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class TruthTests
{
    private static readonly LabCatalog Catalog = new(LabsProcess.Root);
    private static readonly Lab Echo = Catalog.LabOf("echo");
    private static readonly ImportSettings Settings = new ImportSettings().For(Catalog, Echo, withReference: []);

    private static IEnumerable<int> Seeds => (Environment.GetEnvironmentVariable("LABS_CLASSES") ?? "1,420").Split(',') is var range
        ? Enumerable.Range(int.Parse(range[0], CultureInfo.InvariantCulture), int.Parse(range[1], CultureInfo.InvariantCulture))
        : [];

    [Test]
    public void An_undisturbed_class_has_the_true_scores_and_no_question()
    {
        foreach (int seed in Seeds.Where((_, i) => i % 6 == 0))
        {
            var truth = new TrueClass(seed, isDisturbed: false);

            var (grades, questions) = Grade(truth, seed);

            Assert.That(questions, Is.Empty, $"seed {seed}, {truth}");
            Assert.That(grades.Select(grade => grade.Score), Is.EqualTo(truth.Students.Select(one => one.Score)), $"seed {seed}, {truth}");
            Assert.That(grades.Select(grade => grade.Reason is null), Is.EqualTo(truth.Students.Select(one => one.IsPlain)), $"seed {seed}, {truth}");
        }
    }

    [Test]
    [Category("Thorough")]
    public void In_a_disturbed_class_each_score_is_true_or_is_on_the_list_to_check()
    {
        int students = 0, open = 0, unseen = 0;
        foreach (int seed in Seeds)
        {
            var truth = new TrueClass(seed, isDisturbed: true);

            var (grades, questions) = Grade(truth, seed);

            foreach (var (student, grade) in truth.Students.Zip(grades))
            {
                students++;
                string where = $"{student.Name} in seed {seed}, {truth}";
                if (grade.State == GradeState.Unresolved)
                {
                    open++;
                    Assert.That((grade.Score, grade.Reason), Is.EqualTo(((decimal?)null, Reasons.Open)), where);
                    Assert.That(questions, Is.Not.Empty, where);
                }
                else if (grade.Score != student.Score)
                {
                    unseen++;
                    Assert.That(student.HasSecret, $"{grade.Arithmetic} instead of {student.Score} for {where}");
                    Assert.That(grade.Reason, Is.Not.Null, where);
                }
            }
        }

        TestContext.Out.WriteLine($"{open} of {students} students wait for a decision, and {unseen} have a wrong score for a reason that no input shows.");
        Assert.That(unseen, Is.Positive);
        Assert.That(open * 3, Is.LessThan(students), "asking about everybody would be right, too, but useless");
    }

    // Everything is as in a batch, except that the sources say their result. The grades are in the order of the students.
    private static (Grade[] Grades, string[] Questions) Grade(TrueClass truth, int seed)
    {
        using var folder = new ScratchFolder();
        folder.Write("roster.csv", truth.Roster);
        var options = new RosterOptions { Labs = new LabNames("echo", Catalog.Labs()) };
        var roster = RosterFile.Read(Path.Combine(folder.Path, "roster.csv"), options);
        var settings = Settings with { Roster = roster, HasTeams = truth.HasTeams ? true : null };
        if (truth.EarlierFiles.Count > 0)
        {
            var (earlier, itsRules) = Read("earlier", truth.EarlierFiles);
            folder.Write(
                ResultsLayout.Times, itsRules.KnownTimes.With(earlier.Submissions.Select(one => itsRules.Apply(one, stored: null))) ?? "");
        }

        var (import, rules) = Read("class", truth.Files);
        import.Listing.Unpacker.Write();
        var rows = import.Submissions.Select(one => rules.Apply(one, ResultOf(rules.Choose(one, ResultOf).Counted), ResultOf)).ToList();
        var grades =
            rows.SelectMany(row => row.Grades).Concat(rules.Others()).ToDictionary(grade => grade.Recipient.Member!.Place);
        return (
            [.. settings.Roster.Members.Select(member => grades[member.Place])],
            [.. rules.Questions(rows).Select(question => question.Problem)]);

        (ClassImport, CourseRules) Read(string name, IEnumerable<(string Path, string Text)> files)
        {
            string download = Path.Combine(folder.Path, seed % 2 == 0 ? $"{name}.zip" : name);
            Write(download, files);
            var read = ClassImport.Read(download, new ResultsLayout(Path.Combine(folder.Path, "out")), settings);
            var known = KnownTimes.Read(folder.Path);
            return (read, new(read.Authorship, Deadline.Read(TrueClass.Deadline)) { MaxScore = 30, KnownTimes = known });
        }

        LabResult ResultOf(Candidate candidate)
        {
            if (candidate.Refusal is { } refusal) return SampleResult.Of("", points: 10) with { Refusal = refusal };
            var files = new SubmissionLocator(Catalog, Echo, ["echo"]).Read(candidate.Path).Files;
            Assert.That(SourceHash.Of(files), Is.EqualTo(candidate.Hash));
            string passes = Encoding.UTF8.GetString(files[0].Content).Split(' ') is ["//", "passes", var names, _] ? names : "";
            return SampleResult.Of(passes, points: 10) with { SubmissionHash = candidate.Hash };
        }
    }

    private static void Write(string download, IEnumerable<(string Path, string Text)> files)
    {
        if (download.EndsWith(".zip", StringComparison.Ordinal))
        {
            File.WriteAllBytes(download, Zip(files));
            return;
        }

        foreach (var (name, content) in Packed(files))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(download, name))!);
            File.WriteAllBytes(Path.Combine(download, name), content);
        }
    }

    // A folder whose name ends in '.zip' becomes an archive.
    private static IEnumerable<(string Path, byte[] Content)> Packed(IEnumerable<(string Path, string Text)> files) => files
        .GroupBy(file => file.Path.Split(".zip/")[0])
        .Select(same => same.First() is var (path, text) && path == same.Key
            ? (path, Encoding.UTF8.GetBytes(text))
            : ($"{same.Key}.zip", Zip(same.Select(file => (file.Path[$"{same.Key}.zip/".Length..], file.Text)))));

    private static byte[] Zip(IEnumerable<(string Path, string Text)> files)
    {
        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create))
        {
            foreach (var (name, content) in Packed(files))
            {
                using var file = zip.CreateEntry(name, CompressionLevel.NoCompression).Open();
                file.Write(content);
            }
        }

        return bytes.ToArray();
    }
}
