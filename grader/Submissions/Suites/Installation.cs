using System.Reflection;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The place from which the grader runs: the build in a clone, or the package <c>Labs.Tool</c>.</summary>
internal static class Installation
{
    /// <summary>The folder in the package that has the files of a clone which the grader needs, with the same paths.</summary>
    public const string KitName = "kit";

    private static readonly string Kit = Path.Combine(AppContext.BaseDirectory, KitName);

    /// <summary>Whether the grader was installed from its package.</summary>
    public static bool IsPackage { get; } = Directory.Exists(Kit);

    /// <summary>The configuration in which the grader was built.</summary>
    public static string Configuration =>
        typeof(Installation).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration ?? "Release";

    /// <summary>The folder with the grader's templates and documents, and with the labs that came with it.</summary>
    /// <exception cref="InputException">The grader's build was moved out of its clone.</exception>
    public static string Folder => IsPackage
        ? Kit
        : Repository.RootAbove(AppContext.BaseDirectory) ?? throw new InputException($"{AppContext.BaseDirectory} is not in a repository of labs");
}
