using System.Text.RegularExpressions;
using Labs.Grader.Classes;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>A class with the lab <c>echo</c>, in a temporary folder.</summary>
internal sealed partial class EchoClass : IDisposable
{
    /// <summary>The folder that contains the submissions, and the results beside them.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("labs-class-").FullName;

    /// <summary>Adds a student whose server returns the result of some code.</summary>
    /// <param name="name">The student's folder.</param>
    /// <param name="say">The body of <c>Say(string text)</c>.</param>
    public void Add(string name, string say) => Write(name, $$"""
        using Labs.Echo;
        using Labs.Framework;

        public sealed class Theirs(INode node) : IEcho
        {
            public string Say(string text) { node.Log(text); {{say}} }
        }
        """);

    /// <summary>Adds a student who hands in a single file.</summary>
    public void Write(string name, string source)
    {
        string folder = Path.Combine(Folder, "class", name, "labs", "echo", "src");
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, "Theirs.cs"), source);
    }

    /// <summary>Returns the path of a file beside the class.</summary>
    public string PathOf(string path) => Path.Combine(Folder, path);

    /// <summary>Returns the text of a file beside the class.</summary>
    public string Read(string path) => File.ReadAllText(PathOf(path));

    /// <summary>Returns a column of the gradebook in the folder <c>out</c>.</summary>
    public string[] Column(string name) => SampleGradebook.Column(Read("out/gradebook.csv"), name);

    /// <summary>Grades the class.</summary>
    /// <param name="results">The folder of the results.</param>
    /// <param name="options">More options.</param>
    public LabsProcess.Outcome Grade(string results, params string[] options) => LabsProcess.RunIn(Folder, Arguments(results, options));

    /// <summary>Starts grading the class.</summary>
    public LabsProcess Start(string results, params string[] options) => LabsProcess.Start(Folder, Arguments(results, options));

    /// <summary>Grades one student of the class in this process.</summary>
    public LabResult GradeStudent(CompilerClient compiler, string name, string results)
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        var suite = catalog.LoadSuite("echo");
        var course = new SubmissionChoice(catalog, Given: null, WithReference: []);
        var folder = new ResultsFolder(PathOf(results));
        var listing = SubmissionLister.List(PathOf("class"), folder.Layout, new ImportSettings().WithLab(catalog, suite.Suite.Lab, []));
        var options = new BatchOptions
        {
            Suite = suite,
            Course = course,
            CourseSources = new CourseSources(course, suite.Suite.Lab),
            Scenarios = suite.Suite.Scenarios,
            Submissions = [],
            BaseSeed = 1,
            ShowsSeeds = true,
            Trials = 12,
            Jobs = 1,
            Limits = WorkerLimits.Default,
        };
        var rules = new CourseRules(new Authorship(Roster.None, []), deadline: null) { MaxScore = 0 };
        var request = new BatchRequest(options, rules, new ResultReusePolicy(options, folder));
        var grading = new SubmissionGrading(request, folder, new VersionGrader(request, folder, compiler));
        return grading.Run(listing.Submissions.Single(one => one.Name == name), out _, CancellationToken.None);
    }

    /// <summary>Returns the text of all result files, without the times that they contain.</summary>
    public SortedDictionary<string, string> Files(string results)
    {
        string root = PathOf(results);
        var files = Directory.EnumerateFiles(root, "*", SearchOption.AllDirectories)
            .ToDictionary(file => Path.GetRelativePath(root, file), file => WallSeconds().Replace(File.ReadAllText(file), ""));
        return new SortedDictionary<string, string>(files, StringComparer.Ordinal);
    }

    /// <inheritdoc/>
    public void Dispose() => Directory.Delete(Folder, recursive: true);

    private static string[] Arguments(string results, string[] options) =>
        ["batch", "echo", "class", "--out", results, "--trials", "12", "--jobs", "2", .. options];

    [GeneratedRegex(@"^  ""wallSeconds"": [0-9.]+,\n", RegexOptions.Multiline, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex WallSeconds();
}
