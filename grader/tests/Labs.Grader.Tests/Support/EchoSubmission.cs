using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>A submission for the lab <c>echo</c>, in a separate temporary folder.</summary>
internal sealed class EchoSubmission : IDisposable
{
    /// <summary>The submission's folder name.</summary>
    public const string Name = "theirs";

    /// <summary>The body of a server that gives wrong answers in half of the cases.</summary>
    public const string Unreliable = "int draw = node.Random.Next(4); return draw switch { 0 => \"no\", 1 => \"perhaps\", _ => text };";

    private EchoSubmission() => Folder = Directory.CreateTempSubdirectory("labs-grader-").FullName;

    /// <summary>The folder that contains the submission's folder.</summary>
    public string Folder { get; }

    /// <summary>Creates a submission whose server returns the result of some code.</summary>
    /// <param name="say">The body of <c>Say(string text)</c>.</param>
    /// <param name="members">More members of the class.</param>
    public static EchoSubmission Saying(string say, string members = "") => Of($$"""
        using Labs.Echo;
        using Labs.Framework;

        public sealed class Theirs(INode node) : IEcho
        {
            {{members}}
            public string Say(string text) { node.Log($"{node.Id} heard {text}"); {{say}} }
        }
        """);

    /// <summary>Creates a submission with a single file.</summary>
    public static EchoSubmission Of(string source)
    {
        var submission = new EchoSubmission();
        submission.Write("echo/src/Theirs.cs", source);
        return submission;
    }

    /// <summary>Creates a submission without files.</summary>
    public static EchoSubmission Empty()
    {
        var submission = new EchoSubmission();
        Directory.CreateDirectory(submission.PathOf(""));
        return submission;
    }

    /// <summary>Adds a file.</summary>
    public void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
        File.WriteAllText(PathOf(path), text);
    }

    /// <summary>Returns the full path of a file.</summary>
    public string PathOf(string path) => Path.Combine(Folder, Name, path);

    /// <summary>Grades the submission. By default, this runs three trials of part A.</summary>
    public LabsProcess.Outcome Grade(params string[] options)
    {
        string[] part = options.Contains("--part") ? [] : ["--part", "A"];
        string[] trials = options.Contains("--trials") ? [] : ["--trials", "3"];
        return LabsProcess.RunIn(Folder, ["grade", "echo", "--submission", Name, .. part, .. trials, .. options]);
    }

    /// <summary>Grades the submission in a simulated GitHub job whose workspace contains it.</summary>
    public LabsProcess.Outcome GradeInJob(params string[] options) => LabsProcess.RunWith(
        [("GITHUB_ACTIONS", "true"), ("GITHUB_WORKSPACE", Folder)],
        Folder,
        ["grade", "echo", "--submission", Name, "--trials", "3", .. options]);

    /// <summary>Runs a command on one trial of the submission.</summary>
    public LabsProcess.Outcome Run(string verb, params string[] options) => LabsProcess.RunIn(
        Folder, [verb, "echo", "--scenario", "It_says_back_what_it_hears", "--seed", "0x5", "--submission", Name, .. options]);

    /// <summary>Grades the submission, and also returns the result file.</summary>
    public (LabsProcess.Outcome Outcome, string Json) GradeToFile(params string[] options)
    {
        string file = Path.Combine(Folder, "result.json");
        var outcome = Grade([.. options, "--json", file]);
        return (outcome, File.Exists(file) ? File.ReadAllText(file) : "");
    }

    /// <summary>Runs trials of part A in workers although the submission breaks rules, which no command does. Workers must be safe even
    /// without these rules.</summary>
    public TestResult RunUnverified(int trials, ulong seed, int jobs = 1) => GradeUnverified(trials, seed, jobs).Tests.Single();

    /// <summary>Runs trials like <see cref="RunUnverified"/>, and returns the complete result.</summary>
    public LabResult GradeUnverified(int trials, ulong seed, int jobs = 1)
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        var suite = catalog.LoadSuite("echo");
        var files = new SubmissionLocator(catalog, suite.Suite.Lab).Read(PathOf("")).Files;
        var request = new GradeRequest
        {
            Suite = suite,
            Scenarios = [.. suite.Suite.Scenarios.Take(1)],
            Submission = LoadedSubmission.Compile(suite, Name, files, below: []),
            BaseSeed = seed,
            Trials = trials,
            Jobs = jobs,
            Limits = WorkerLimits.Default,
        };
        using var run = new GradingRun(request, (_, _) => { });
        run.Run(CancellationToken.None);
        return run.Result;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        CheckedPicture.CheckAllIn(Folder);
        Directory.Delete(Folder, recursive: true);
    }
}
