using System.Collections.Concurrent;
using System.Reflection;

namespace Labs.Testing;

/// <summary>Lets <c>dotnet test</c> run scenarios in the order in which <c>lab.json</c> lists them, which is also the order of the
/// students' handout. NUnit would otherwise sort them by name.</summary>
internal static class HandoutOrder
{
    private static readonly ConcurrentDictionary<Assembly, string[]> NamesBySuite = new();

    /// <summary>Returns a scenario's position in <c>lab.json</c>. Scenarios that the file doesn't list come last.</summary>
    public static int PositionOf(MethodInfo scenario)
    {
        string[] names = NamesBySuite.GetOrAdd(scenario.DeclaringType!.Assembly, static suite => Read(suite));
        int index = Array.IndexOf(names, scenario.Name);
        return index < 0 ? names.Length : index;
    }

    private static string[] Read(Assembly suite)
    {
        try
        {
            return [.. Lab.Load(LabFile.PathOf(suite)).Scenarios.Select(scenario => scenario.Name)];
        }
        catch (LabException)
        {
            // NUnit is still discovering the tests. Each test will report the error when it runs.
            return [];
        }
    }
}
