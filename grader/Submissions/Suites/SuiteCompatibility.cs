using System.Collections.Concurrent;
using System.Reflection;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Refuses a built test suite that is not binary compatible with the libraries of the running release of Labs.</summary>
/// <remarks>An installed tool may be newer than the course whose prebuilt suites it runs, and may lack a method that such a suite calls.
/// .NET would notice this only in the middle of a trial, and a correct solution would lose its points. So there are two checks before a
/// suite runs:
/// <list type="number">
/// <item>The libraries must define each type and member that the suite refers to. A <see cref="LibrarySymbol"/> matches only a public or
/// protected definition with the same library, name and signature.</item>
/// <item>The suite's subclasses must still fit their base classes.</item>
/// </list>
/// </remarks>
internal static class SuiteCompatibility
{
    private const int NamesInMessageMax = 3;

    private const BindingFlags OwnMethods =
        BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // A cache of the types and members that each library defines, by the library's name.
    private static readonly ConcurrentDictionary<string, HashSet<LibrarySymbol>> Definitions = new();

    /// <summary>Lists the types and members of Labs' libraries that a suite and its contracts use.</summary>
    /// <remarks>The contracts are the labs' API assemblies. Their names also begin with <c>Labs.</c>, but they are built and shipped with
    /// the suite, so they don't count as libraries.</remarks>
    public static IEnumerable<LibrarySymbol> SymbolsUsedBy(SuiteFiles files)
    {
        var contracts = files.Contracts.Select(Path.GetFileNameWithoutExtension).ToList();
        return files.Contracts.Prepend(files.Assembly).SelectMany(assembly => LibrarySymbol.UsedBy(assembly, IsLibrary));

        bool IsLibrary(string name) => name.StartsWith("Labs.", StringComparison.Ordinal) && !contracts.Contains(name);
    }

    /// <summary>Checks a suite before any of its code runs.</summary>
    /// <param name="load">Loads the suite's assembly. It is called only if no referenced type or member is missing.</param>
    /// <exception cref="InputException">The suite needs something that this release lacks.</exception>
    public static void Check(LabCatalog catalog, string lab, SuiteFiles files, Func<Assembly> load)
    {
        var missing = SymbolsUsedBy(files).Where(symbol => !Definitions.GetOrAdd(symbol.Library, ReadLibrary).Contains(symbol)).ToList();
        string? problem = missing.Count > 0 ? $"uses {List(missing.Select(name => $"{name}"))}" : FindSubclassProblem(load());
        if (problem is null) return;
        throw new InputException(
            $"the built suite of {lab} doesn't fit Labs {Release.Current}, because it {problem}. No solution is at fault, and nothing was "
            + $"run. Go to {catalog.Course} and run its ./lab instead, or upgrade that course to this release");
    }

    // A library that this release lacks defines nothing, so every use of it is reported as missing.
    private static HashSet<LibrarySymbol> ReadLibrary(string library)
    {
        string path = Path.Combine(AppContext.BaseDirectory, $"{library}.dll");
        return File.Exists(path) ? LibrarySymbol.DefinedBy(path) : [];
    }

    // Returns a clause for the error message, or null if all is well. Two changes of a base class don't show in a suite's references:
    // - A virtual method is gone. Its override is then silently never called.
    // - An abstract method is new. The subclass then fails to load.
    private static string? FindSubclassProblem(Assembly suite)
    {
        try
        {
            var orphanedOverrides = suite.GetTypes().SelectMany(type => type.GetMethods(OwnMethods)).Where(OverridesNothing).ToList();
            return orphanedOverrides.Count == 0 ? null : $"overrides {List(orphanedOverrides.Select(method => method.Name))}";
        }
        catch (ReflectionTypeLoadException error)
        {
            return $"has a class that can't be loaded ({error.LoaderExceptions[0]?.Message.TrimEnd('.')})";
        }
    }

    // The compiler sets NewSlot on every virtual method that is not an override. So a virtual method without that flag was compiled as an
    // override, and if it is now its own base definition, the method that it overrode is gone.
    private static bool OverridesNothing(MethodInfo method) =>
        method.IsVirtual && !method.Attributes.HasFlag(MethodAttributes.NewSlot) && method.GetBaseDefinition() == method;

    // Names the first few missing types or members, and ends the clause for the error message.
    private static string List(IEnumerable<string> missing)
    {
        string[] names = [.. missing.Distinct()];
        string more = names.Length > NamesInMessageMax ? $" and {names.Length - NamesInMessageMax} more" : "";
        return $"{string.Join(", ", names.Take(NamesInMessageMax))}{more}, which this release has removed or changed";
    }
}
