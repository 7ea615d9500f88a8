using System.Reflection;

namespace Labs.Testing;

/// <summary>The folders of a suite, its submission and its repository, and their names in messages.</summary>
/// <param name="Subject">The submission's assembly.</param>
/// <param name="Below">The submission's assemblies for the labs that this one builds on.</param>
/// <param name="Submission">The submission's folder, relative to the repository's root.</param>
/// <param name="Root">The repository's root; null if the suite isn't in a repository.</param>
internal sealed record SuitePlace(string Subject, IReadOnlyList<string> Below, string Submission, string? Root)
{
    /// <summary>Reads the folders that the build has stored in the suite's assembly.</summary>
    /// <exception cref="SubjectException">The assembly does not contain them.</exception>
    public static SuitePlace Of(Assembly suite)
    {
        string folder = Path.GetDirectoryName(suite.Location) ?? "";
        string? root = Repository.RootAbove(folder);
        string[] subjects = Metadata(suite, "Subject").Split(';');
        string submission = Relative(root, Metadata(suite, "Submission"));
        return new SuitePlace(subjects[0], subjects[1..], submission, root);
    }

    /// <summary>Loads the submission.</summary>
    /// <exception cref="SubjectException">The submission does not exist, or can't be loaded.</exception>
    public Subject Load(bool weave) => Testing.Subject.Load([.. Below.Prepend(Subject).Select(Read)], weave);

    /// <summary>Reads an assembly with its symbols.</summary>
    public static SubmissionAssembly Read(string assembly)
    {
        if (!File.Exists(assembly))
            throw new SubjectException($"The submission's assembly {assembly} doesn't exist; build the submission first.");
        string symbols = Path.ChangeExtension(assembly, ".pdb");
        return new SubmissionAssembly(File.ReadAllBytes(assembly), File.Exists(symbols) ? File.ReadAllBytes(symbols) : null);
    }

    /// <summary>Returns the commands that shrink and repeat a trial, to paste into a shell in the repository's root.</summary>
    public IReadOnlyList<string> Commands(string lab, Scenario scenario, ulong seed, bool canShrink)
    {
        string trial = scenario.Plan is { } plan
            ? $"{lab} --plan {ShellWord.Quote(plan.Path)}"
            : $"{lab} --scenario {scenario.Name} --seed {Seeds.Format(seed)}";
        return canShrink ? [Command("shrink", trial), Command("replay", trial)] : [Command("replay", trial)];
    }

    /// <summary>Returns a command for the submission.</summary>
    public string Command(string verb, string what) =>
        $"{ShellWord.Launcher} {verb} {what}{(Submission == "labs" ? "" : $" --submission {ShellWord.Quote(Submission)}")}";

    /// <summary>Returns a file's path, relative to the root if it is in the repository.</summary>
    public string PathFor(string path) => Relative(Root, path);

    private static string Metadata(Assembly suite, string key) =>
        suite.GetCustomAttributes<AssemblyMetadataAttribute>().FirstOrDefault(metadata => metadata.Key == key)?.Value
        ?? throw new SubjectException($"{suite.GetName().Name} was built without a submission; build it again.");

    private static string Relative(string? root, string path)
    {
        if (root is null || !Path.IsPathFullyQualified(path))
            return path;
        string relative = Path.GetRelativePath(root, path);
        return (relative.StartsWith("..", StringComparison.Ordinal) ? path : relative).Replace('\\', '/');
    }
}
