using System.Runtime.Loader;
using Labs.Grader.Commands;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that everything that a release has offered to programs is still there, and that additions are made on purpose.</summary>
public sealed class PublicSurfaceTests
{
    private static readonly Lazy<HashSet<SurfaceItem>> Current = new(() => [.. ListCurrent()]);

    private static HashSet<SurfaceItem> Released =>
    [
        .. Directory.EnumerateFiles(Releases.Folder, "surface.txt", SearchOption.AllDirectories)
            .SelectMany(file => SurfaceItem.Parse(File.ReadAllText(file))),
    ];

    [Test]
    public void Nothing_that_a_release_has_offered_is_removed_or_changed()
    {
        Assert.That(Released, Has.Count.GreaterThan(4000), "the listings of the releases are missing");
        Assert.That(
            SurfaceItem.List(Breaks(Released, Current.Value)),
            Is.Empty,
            "These changes would break programs, and can't be approved. Keep the old form, and let it forward to the new one:\n"
                + SurfaceItem.List(Breaks(Released, Current.Value)));
    }

    [Test]
    public void Each_addition_is_approved()
    {
        string approved = Path.Combine(Releases.Folder, "unreleased.txt");
        string additions = SurfaceItem.List(Current.Value.Except(Released));
        if (Environment.GetEnvironmentVariable("LABS_APPROVE") == "1" && Environment.GetEnvironmentVariable("CI") != "true")
            File.WriteAllText(approved, additions);

        Assert.That(
            additions,
            Is.EqualTo(File.ReadAllText(approved)),
            "If the change is intended, run: LABS_APPROVE=1 dotnet test grader/tests/Labs.Grader.Tests --filter PublicSurface");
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

    private static IEnumerable<SurfaceItem> Breaks(HashSet<SurfaceItem> released, HashSet<SurfaceItem> current) =>
    [
        // An allowed member is still allowed if its whole type is.
        .. released.Except(current)
            .Where(item => !(item.Group == "allowed" && current.Contains(item with { Name = item.Name.Split(": ")[0] }))),
        .. current.Except(released).Where(item => IsDemand(item) && released.Contains(item with { Name = "" })),
    ];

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
            .. TextSurface.OfCommands(Audience.CommandsOf(Audience.All(CommandHost.Silent()))),
            .. TextSurface.OfVariables(Releases.Root),
            .. TextSurface.OfAllowedTypes(Releases.Root),
            .. PackageSurface.Of(Releases.Root),
        ];
    }
}
