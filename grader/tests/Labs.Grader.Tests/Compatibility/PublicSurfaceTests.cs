using System.Runtime.Loader;
using Labs.Grader.Commands;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that everything that a release has offered to programs is still there, and that additions are made on purpose.</summary>
public sealed class PublicSurfaceTests
{
    private static readonly Lazy<SuiteSurface[]> Suites = new(() => [.. SuiteSurface.AllIn(Releases.Root)]);
    private static readonly Lazy<HashSet<SurfaceItem>> Current = new(() => [.. ListCurrent()]);

    private static HashSet<SurfaceItem> Released =>
    [
        .. Directory.EnumerateFiles(Releases.Folder, "surface*.txt", SearchOption.AllDirectories)
            .SelectMany(file => SurfaceItem.Parse(File.ReadAllText(file))),
    ];

    [Test]
    public void Nothing_that_a_release_has_offered_is_removed_or_changed()
    {
        var released = Released;
        HashSet<SurfaceItem> usable = [.. Current.Value, .. Suites.Value.SelectMany(suite => suite.Usable)];

        string breaks = SurfaceItem.List(Breaks(released, usable));

        Assert.That(released, Has.Count.GreaterThan(4000), "the listings of the releases are missing");
        Assert.That(released.Count(IsOfSuite), Is.GreaterThan(1000), "the listings of the suites are missing");
        Assert.That(
            breaks,
            Is.Empty,
            $"These changes would break programs, and can't be approved. Keep the old form, and let it forward to the new one:\n{breaks}");
    }

    [Test]
    public void Each_addition_is_approved()
    {
        string approved = Path.Combine(Releases.Folder, "unreleased.txt");
        string additions = SurfaceItem.List(Current.Value.Except(Released));

        ApprovedFile.Check(additions, approved);
    }

    [TestCase("public void Run(int times) { }", "", true)]
    [TestCase("void Run(int times)", "void Start(int times)", true)]
    [TestCase("(int times)", "(int count)", true)]
    [TestCase("(int times)", "(int times, bool isQuiet = false)", true)]
    [TestCase("get; set;", "get;", true)]
    [TestCase(" : IJob", "", true)]
    [TestCase("public class", "public sealed class", true)]
    [TestCase("Slow = 1", "Slow = 2", true)]
    [TestCase("public int Id", "public required int Size { get; init; } public int Id", true)]
    [TestCase("public int Id", "public abstract void Stop(); public int Id", true)]
    [TestCase("public int Id", "public void Run() { } public int Id", false)]
    [TestCase("public void Run", "[Obsolete] public void Run", false)]
    [TestCase("Id { get; }", "Id { get; init; }", false)]
    [TestCase(" : IJob", " : IDisposable, IJob", false)]
    public void A_change_is_a_break_only_if_a_program_can_depend_on_the_old_form(string before, string after, bool isBreak)
    {
        const string Api = """
            namespace N
            {
                public class Job : IJob { public int Id { get; } public string Name { get; set; } public void Run(int times) { } }
                public enum Speed { Fast = 0, Slow = 1 }
            }
            """;
        string changed = Api.Replace(before, after, StringComparison.Ordinal);
        Assert.That(changed, Is.Not.EqualTo(Api));

        Assert.That(Breaks([.. ApiSurface.Parse(Api)], [.. ApiSurface.Parse(changed)]).Any(), Is.EqualTo(isBreak));
    }

    [TestCase("internal void Put", "private void Put", true)]
    [TestCase("string key, ", "string name, ", true)]
    [TestCase("tries = 1", "tries = 2", true)]
    [TestCase("tries = 1", "tries", true)]
    [TestCase("int Count { get; set; }", "int Count { get; }", true)]
    [TestCase("int Count { get; set; }", "required int Count { get; set; }", true)]
    [TestCase("Log Of(", "Log For(", true)]
    [TestCase("class Stress(int rounds)", "class Stress(int rounds, int keys)", true)]
    [TestCase("internal Client[] Clients", "private Client[] Clients", true)]
    [TestCase("class Cluster : Group { ", "class Cluster { ", true)]
    [TestCase("public void Stop() { }", "public void Stop() { } public abstract void Start();", true)]
    [TestCase("tries = 1", "tries = 1, bool mayWait = false", false)]
    [TestCase("internal void Put", "public async void Put", false)]
    [TestCase("public abstract void Boot();", "public virtual void Boot() { }", false)]
    [TestCase("new Stress(3)", "null", false)]
    [TestCase("void Check()", "void Verify()", false)]
    [TestCase("private void Wait()", "private void Sleep()", false)]
    public void A_change_of_a_suite_is_a_break_only_if_a_scenario_can_depend_on_the_old_form(string before, string after, bool isBreak)
    {
        const string Suite = """
            public class Scenarios { [Scenario] public object It_works(Cluster cluster) => new Stress(3); }
            """;
        const string Harness = """
            public abstract class Group { public void Stop() { } public abstract void Boot(); }
            public class Cluster : Group { private Watch _watch; internal Client[] Clients { get; } private void Wait() { } }
            public class Client { internal void Put(string key, int tries = 1) { } internal Log History => null; }
            internal class Log { public int Count { get; set; } public static Log Of(Client client) => null; }
            internal class Stress(int rounds);
            internal class Watch { public void Check() { } }
            """;
        string[] sources = [Suite, Harness];
        string[] changed = [.. sources.Select(source => source.Replace(before, after, StringComparison.Ordinal))];
        Assert.That(changed, Is.Not.EqualTo(sources));

        Assert.That(Breaks([.. new SuiteSurface(sources).Promised], [.. new SuiteSurface(changed).Usable]).Any(), Is.EqualTo(isBreak));
    }

    private static IEnumerable<SurfaceItem> Breaks(HashSet<SurfaceItem> released, HashSet<SurfaceItem> current) =>
    [
        // An allowed member is still allowed if its whole type is.
        .. released.Except(current)
            .Where(item => !(item.Group == "allowed" && current.Contains(item with { Name = item.Name.Split(": ")[0] })))
            .Where(item => !(IsOfSuite(item) && IsDemand(item))),
        .. current.Except(released).Where(item => IsDemand(item) && released.Contains(item with { Name = "" })),
    ];

    private static bool IsOfSuite(SurfaceItem item) => item.Group.StartsWith("suite ", StringComparison.Ordinal);

    // Existing code doesn't implement or set the new member.
    private static bool IsDemand(SurfaceItem item) => item.Name.Split(' ') is not ["is", ..] and var words
        && (words.Contains("abstract") || words.Contains("required"));

    private static IEnumerable<SurfaceItem> ListCurrent()
    {
        var catalog = new LabCatalog(Releases.Root);
        BuiltSuite[] suites = [.. catalog.Labs().Select(catalog.Open)];
        var libraries = Directory.EnumerateDirectories(Path.Combine(Releases.Root, "framework"), "Labs*")
            .Select(folder => Path.Combine(AppContext.BaseDirectory, Path.GetFileName(folder) + ".dll"));
        var contracts = suites.SelectMany(suite => suite.Files.Contracts).DistinctBy(Path.GetFileName);
        return
        [
            .. libraries.Concat(contracts).Select(AssemblyLoadContext.Default.LoadFromAssemblyPath).SelectMany(ApiSurface.Of),
            .. suites.Select(built => built.Suite)
                .SelectMany(suite => SurfaceItem.Of($"lab {suite.Lab.Name}", suite.Scenarios.SelectMany(scenario => scenario.Names))),
            .. Suites.Value.SelectMany(suite => suite.Promised),
            .. TextSurface.OfCommands(Audience.CommandsOf(Audience.All(CommandHost.Silent()))),
            .. TextSurface.OfVariables(Releases.Root),
            .. TextSurface.OfAllowedTypes(Releases.Root),
            .. PackageSurface.Of(Releases.Root),
        ];
    }
}
