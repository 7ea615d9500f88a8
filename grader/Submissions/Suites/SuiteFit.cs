using System.Collections.Concurrent;
using System.Reflection;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Refuses a built suite that doesn't fit the libraries of the running Labs.</summary>
/// <remarks>An installed tool may be newer than the course whose built suites it runs, and may lack a method that such a suite calls. .NET
/// would notice this only in the middle of a trial, and a correct solution would lose its points. So each command first compares the names
/// that a suite uses with those that the libraries offer.</remarks>
internal static class SuiteFit
{
    private const int NamedMax = 3;

    private const BindingFlags OwnMethods =
        BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // The names that each library offers, by its name.
    private static readonly ConcurrentDictionary<string, HashSet<LibraryName>> Offered = new();

    /// <summary>Lists the names of Labs' libraries that a suite and its contracts use.</summary>
    public static IEnumerable<LibraryName> NamesUsedBy(SuiteFiles files)
    {
        var contracts = files.Contracts.Select(Path.GetFileNameWithoutExtension).ToList();
        return files.Contracts.Prepend(files.Assembly).SelectMany(assembly => LibraryName.UsedBy(assembly, IsLibrary));

        bool IsLibrary(string name) => name.StartsWith("Labs.", StringComparison.Ordinal) && !contracts.Contains(name);
    }

    /// <summary>Checks a suite before any of its code runs.</summary>
    /// <param name="load">Loads the suite's assembly.</param>
    /// <exception cref="InputException">The suite needs something that this release lacks.</exception>
    public static void Check(LabCatalog catalog, string lab, SuiteFiles files, Func<Assembly> load)
    {
        var missing = NamesUsedBy(files).Where(name => !Offered.GetOrAdd(name.Library, OfferedBy).Contains(name)).ToList();
        string? problem = missing.Count > 0 ? $"uses {List(missing.Select(name => $"{name}"))}" : ProblemOfSubclasses(load());
        if (problem is null) return;
        throw new InputException(
            $"the built suite of {lab} doesn't fit Labs {Release.Current}, because it {problem}. No solution is at fault, and nothing was "
            + $"run. Go to {catalog.Course} and run its ./lab instead, or upgrade that course to this release");
    }

    private static HashSet<LibraryName> OfferedBy(string library)
    {
        string path = Path.Combine(AppContext.BaseDirectory, $"{library}.dll");
        return File.Exists(path) ? LibraryName.OfferedBy(path) : [];
    }

    // Metadata doesn't name the method that an override replaces, or the abstract methods that a subclass must have. Loading shows both.
    private static string? ProblemOfSubclasses(Assembly suite)
    {
        try
        {
            var neverCalled = suite.GetTypes().SelectMany(type => type.GetMethods(OwnMethods)).Where(OverridesNothing).ToList();
            return neverCalled.Count == 0 ? null : $"overrides {List(neverCalled.Select(method => method.Name))}";
        }
        catch (ReflectionTypeLoadException error)
        {
            return $"has a class that can't be loaded ({error.LoaderExceptions[0]?.Message.TrimEnd('.')})";
        }
    }

    // The compiler marks each virtual method as a new slot, unless it is an override.
    private static bool OverridesNothing(MethodInfo method) =>
        method.IsVirtual && !method.Attributes.HasFlag(MethodAttributes.NewSlot) && method.GetBaseDefinition() == method;

    private static string List(IEnumerable<string> missing)
    {
        string[] names = [.. missing.Distinct()];
        string more = names.Length > NamedMax ? $" and {names.Length - NamedMax} more" : "";
        return $"{string.Join(", ", names.Take(NamedMax))}{more}, which this release has removed or changed";
    }
}
