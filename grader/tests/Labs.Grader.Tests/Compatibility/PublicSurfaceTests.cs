using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that everything that the last release has promised to programs is still there.</summary>
/// <remarks>With <c>LABS_RELEASE=1</c>, these tests also replace the list of promises with that of today's build, as a release
/// does.</remarks>
public sealed class PublicSurfaceTests
{
    private const string ListName = "promised.txt";

    private static readonly Lazy<PromisedSurface> Today = new(() => new PromisedSurface());

    private static string ListPath => Directory.GetFiles(Releases.Folder, ListName, SearchOption.AllDirectories).Single();

    [Test]
    public void Nothing_that_the_last_release_has_promised_is_removed_or_changed()
    {
        HashSet<SurfaceItem> promised = [.. SurfaceItem.Parse(File.ReadAllText(ListPath))];

        string breaks = SurfaceItem.List(Breaks(promised, [.. Today.Value.Offered]));

        Assert.That(promised, Has.Count.GreaterThan(2000), $"{ListPath} is incomplete");
        Assert.That(breaks, Is.Empty, $"These changes would break programs; see .github/CONTRIBUTING.md#compatibility:\n{breaks}");
        if (Environment.GetEnvironmentVariable("LABS_RELEASE") == "1") WriteListsOfThisRelease();
    }

    [Test]
    public void The_list_is_not_older_than_the_last_release()
    {
        string lastRelease = File.ReadLines(Path.Combine(Releases.Root, "grader", "reference", "compatibility.md"))
            .Where(line => line.StartsWith("| ", StringComparison.Ordinal))
            .Select(row => row.Split('|')[1].Trim())
            .First(Release.IsVersion);
        string listed = Path.GetFileName(Path.GetDirectoryName(ListPath))!;

        Assert.That(Release.IsBefore(listed, lastRelease), Is.False, "See .github/CONTRIBUTING.md#publish-the-release.");
    }

    [TestCase("type Labs.Testing.Expect", "Safety(", TestName = "A release promises what a page shows")]
    [TestCase("type Labs.Testing.ServerFaults<", "", TestName = "A release promises a type in a signature")]
    [TestCase("type Labs.Checking.ModelOperation", "Pending", TestName = "A release promises the members of such a type")]
    [TestCase("type Labs.Framework.LogMessage", "AppendLiteral(", TestName = "A release promises what the compiler calls")]
    [TestCase("type Labs.Testing.StartHereAttribute", "", TestName = "A release promises what the build adds to a suite")]
    [TestCase("type Labs.Testing.Dice", "SomeOf", TestName = "A release promises what the suites use")]
    [TestCase("command grade", "--submission", TestName = "A release promises its flags")]
    [TestCase("variables", "LABS_ROOT", TestName = "A release promises its variables")]
    public void A_release_promises(string group, string name) => Assert.That(
        Today.Value.Promised().Any(item => item.Group.StartsWith(group, StringComparison.Ordinal) && item.Name.Contains(name)));

    [Test]
    public void A_release_does_not_promise_the_hooks_of_woven_code()
    {
        const string Hook = "type Labs.Simulation.StepBudget";

        Assert.That(Today.Value.Offered.Select(item => item.Group), Has.Member(Hook));
        Assert.That(Today.Value.Promised().Select(item => item.Group), Has.No.Member(Hook));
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

    private static IEnumerable<SurfaceItem> Breaks(HashSet<SurfaceItem> promised, HashSet<SurfaceItem> offered) =>
    [
        // An allowed member is still allowed if its whole type is.
        .. promised.Except(offered)
            .Where(item => !(item.Group == "allowed" && offered.Contains(item with { Name = item.Name.Split(": ")[0] }))),
        .. offered.Except(promised).Where(item => item.IsDemand && promised.Contains(item with { Name = "" })),
    ];

    private static void WriteListsOfThisRelease()
    {
        Directory.CreateDirectory(Path.Combine(Releases.Folder, Release.Current));
        string path = Releases.PathOf(Release.Current, ListName);
        File.Move(ListPath, path, overwrite: true);
        File.WriteAllText(path, SurfaceItem.List(Today.Value.Promised()));

        var earlier = Releases.ScenariosAddedIn(release => Release.IsBefore(release, Release.Current));
        string added = SurfaceItem.List(Today.Value.Scenarios.Except(earlier));
        if (added.Length > 0) File.WriteAllText(Releases.PathOf(Release.Current, Releases.ScenariosName), added);
    }
}
