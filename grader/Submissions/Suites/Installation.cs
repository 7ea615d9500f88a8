using System.Reflection;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Tells how the running grader was installed, and where the files that come with it are.</summary>
/// <remarks>The grader runs either from its build folder in a clone of Labs, or from the .NET tool package <c>Labs.Tool</c>. The package
/// bundles the files that the grader needs from a clone in a folder called the <i>kit</i>. They keep their relative paths, so callers can
/// treat the kit like the root of a clone.</remarks>
internal static class Installation
{
    /// <summary>The name of the kit's folder, which is next to the grader's assemblies.</summary>
    public const string KitName = "kit";

    private static readonly string Kit = Path.Combine(AppContext.BaseDirectory, KitName);

    /// <summary>Whether the grader was installed from its package.</summary>
    public static bool IsPackage { get; } = Directory.Exists(Kit);

    /// <summary>The build configuration of the grader, such as <c>Debug</c> or <c>Release</c>.</summary>
    public static string Configuration =>
        typeof(Installation).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration ?? "Release";

    /// <summary>The kit, or the root of the clone. It contains the grader's templates and documents, and the labs that came with
    /// it.</summary>
    /// <exception cref="InputException">The grader's build was moved out of its clone.</exception>
    public static string Folder => IsPackage
        ? Kit
        : Repository.RootAbove(AppContext.BaseDirectory) ?? throw new InputException($"{AppContext.BaseDirectory} is not in a repository of labs");
}
