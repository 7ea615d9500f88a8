using Labs.Framework;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Tests;

/// <summary>Checks that an exception is reported in the line that threw it, although workers run optimized code.</summary>
public sealed class ExactLineTests
{
    private const string Keeper = """
        public sealed class Keeper(Labs.Framework.INode node) : Labs.KeeperLab.IKeeper
        {
            private readonly List<int> _log = [];
            public string Read() => "";
            public void Write(string value) => node.Start(async () => await AddAsync(value.Length));
            private async Task AddAsync(int count)
            {
                await Task.CompletedTask;
                for (int i = 0; i < count; i++)
                    _log.Add(At(i));
            }
            private int At(int index) => _log[index];
        }
        """;

    // Each trap prints its place and fails, but only the first time. So each trial comes a little further.
    private const string Trap = """
        static class Trap
        {
            static readonly HashSet<string> Sprung = [];
            public static T Choose<T>(T right, T wrong, string place)
            {
                if (!Sprung.Add(place)) return right;
                Console.WriteLine(place);
                return wrong;
            }
            public static void Use(int value) { }
        }
        """;

    private static readonly (string Values, string Use)[] Throwing =
    [
        ("<List<int>>([1], []", "[0]"), ("<int[]>([1], []", "[0]"), ("(\"a\", null", ".Length"),
        ("<Dictionary<int, int>>(new() { [1] = 1 }, []", "[1]"), ("<int?>(1, null", ".Value"), ("(1, int.MinValue", " / -1"),
    ];

    [Test]
    public void A_grade_its_feedback_and_a_replay_show_the_line_and_its_callers()
    {
        using var course = new KeeperCourse();
        course.Write(KeeperCourse.Server, Keeper);
        const string Frames = @"KeeperServer.cs:12 in Keeper.At[\s|]+private int At.int index. => _log.index.;\s+"
            + @"called from \S+:10 in Keeper.AddAsync\s+called from \S+:5 in Keeper.Write\s";

        // With this seed, the activity runs before the crash.
        string grade = course.Grade("--scenario", "A_written*", "--seed", "0xebf51e1ca2aafe6f", "--json", "result.json").Output;
        var result = ResultReader.Read(File.ReadAllBytes(course.PathOf("result.json")));
        using var feedback = new MemoryStream();
        TextFile.Write(feedback, new StudentReport(result));
        string seed = Seeds.Format(result.Tests[0].Failures.First(failure => failure.Place is not null).Seed);
        string replay = course.Run("replay", "keeper", "--scenario", result.Tests[0].Name, "--seed", seed).Output;

        Assert.That(new[] { grade, System.Text.Encoding.UTF8.GetString(feedback.ToArray()), replay }, Has.All.Match(Frames));
        Assert.That(replay, Does.Match("enter +Write.value: \"").And.Match(@"throw .* at Keeper.At in \S+:line 12"));
    }

    [TestCase("raft", "Entries_after_a_snapshot_are_kept")]
    [TestCase("map-reduce", "An_index_lists_the_files_of_each_word", Category = "Long")]
    [Category("Thorough")]
    public void An_exception_that_is_planted_in_a_reference_solution_has_its_line(string lab, string scenario)
    {
        var catalog = new LabCatalog(Installation.Folder);
        var suite = catalog.LoadSuite(lab);
        var random = new Random(1);
        var files = SubmissionLocator.ReadSolution(catalog, suite.Suite.Lab).Files.Select(file => WithTraps(file, random));
        var compiled = RoslynCompiler.CompileLab(suite.Suite.Lab, [.. files, SourceFile.OfText("Trap.cs", Trap)], suite.Files.Contracts);
        string[] references = [typeof(INode).Assembly.Location, typeof(World).Assembly.Location, .. suite.Files.Contracts];
        var job = new WorkerJob(suite.Files, Subject.AddUnoptimized(Subject.Weave([compiled.Image], references), references, []));
        using var pool = new WorkerPool(size: 1, WorkerLimits.Default);
        var request = new TrialRequest(scenario, 0, Seed: 1) { IsUnoptimized = true, Probing = Probing.Never };

        var thrown = pool.RunInOrder(job, Enumerable.Repeat(request, 1000), CancellationToken.None)
            .TakeWhile(trial => trial.Console.Length > 0).Where(trial => trial.Run.Failure?.Kind == FailureKind.Exception).ToList();

        TestContext.Out.WriteLine($"{thrown.Count} planted exceptions");
        Assert.That(thrown, Has.Count.GreaterThan(25));
        foreach (var trial in thrown)
            Assert.That(trial.Console.Split('\n'), Does.Contain($"{trial.Run.Failure!.Place?.File}:{trial.Run.Failure.Place?.Line}"));
    }

    // Puts two lines before each statement. The first chooses a value, and the second throws if it is the wrong one.
    private static SourceFile WithTraps(SourceFile file, Random random)
    {
        string[] lines = file.Text().Split('\n');
        var starts = CSharpSyntaxTree.ParseText(file.Text()).GetRoot().DescendantNodes().OfType<BlockSyntax>()
            .SelectMany(block => block.Statements, (_, statement) => statement.GetLocation().GetLineSpan().StartLinePosition)
            .Where(start => lines[start.Line].AsSpan(0, start.Character).IsWhiteSpace()).Select(start => start.Line).ToHashSet();
        List<string> planted = [];
        foreach (var (number, line) in lines.Index())
        {
            if (starts.Contains(number))
            {
                var (values, use) = Throwing[random.Next(Throwing.Length)];
                planted.Add($"var trap{number} = Trap.Choose{values}, \"{file.Path}:{planted.Count + 2}\");");
                planted.Add($"Trap.Use(trap{number}{use});");
            }

            planted.Add(line);
        }

        return SourceFile.OfText(file.Path, string.Join('\n', planted));
    }
}
