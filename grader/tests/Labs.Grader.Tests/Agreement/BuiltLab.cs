using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>A lab of this repository with its reference solution, both compiled by MSBuild when a test first needs them.</summary>
public sealed class BuiltLab
{
    private const string Solutions = "solutions-private";

    private static readonly LabCatalog Catalog = new(Installation.Folder);

    private readonly Lazy<Suite> _suite;
    private readonly Lazy<Subject> _subject;

    private BuiltLab(string name)
    {
        Lab = Catalog.LabOf(name);
        _suite = new(() => Catalog.LoadSuite(name).Suite);
        _subject = new(() => Load(Solutions));
    }

    public Lab Lab { get; }

    public string Name => Lab.Name;

    public Suite Suite => _suite.Value;

    /// <summary>The reference solution as MSBuild has compiled it, which <c>dotnet test</c> runs.</summary>
    public Subject Subject => _subject.Value;

    public static string RootFolder => Catalog.Root;

    /// <summary>All labs of the repository that have a reference solution.</summary>
    public static IReadOnlyList<BuiltLab> All { get; } =
    [
        .. Catalog.Labs().Where(name => Directory.Exists(Path.Combine(RootFolder, Solutions, name, "src")))
            .Select(name => new BuiltLab(name)),
    ];

    /// <summary>Loads the lab's skeleton, with the reference solutions of the labs on which it builds.</summary>
    public Subject LoadSkeleton() => Load("labs");

    public override string ToString() => Name;

    // Loading the suite also loads the contracts.
    private Subject Load(string submission) =>
        Subject.Load([Image(submission, Suite.Lab.Name), .. Lab.BuildsOn.Select(lab => Image(Solutions, lab))]);

    private static SubmissionAssembly Image(string submission, string lab)
    {
        var sources = new DirectoryInfo(Path.Combine(RootFolder, submission, lab, "src"));
        string framework = new DirectoryInfo(AppContext.BaseDirectory).Name;
        string image = Path.Combine(sources.FullName, "bin", Installation.Configuration, framework, Catalog.LabOf(lab).Assembly + ".dll");
        if (sources.EnumerateFiles("*.cs").Max(file => file.LastWriteTimeUtc) > File.GetLastWriteTimeUtc(image))
            Assert.That(Dotnet.Run(sources.FullName, ["build", "-c", Installation.Configuration]), Is.Null);
        return new SubmissionAssembly(File.ReadAllBytes(image), File.ReadAllBytes(Path.ChangeExtension(image, ".pdb")));
    }
}
