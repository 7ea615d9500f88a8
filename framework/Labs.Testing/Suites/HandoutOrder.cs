using System.Collections.Concurrent;
using System.Reflection;

namespace Labs.Testing;

/// <summary>The order of a suite's scenarios in <c>lab.json</c>, which is the order of the handout.</summary>
internal static class HandoutOrder
{
    private static readonly ConcurrentDictionary<Assembly, string[]> Names = new();

    /// <summary>Returns the index of a scenario; after all others if <c>lab.json</c> doesn't contain it.</summary>
    public static int Of(MethodInfo scenario)
    {
        string[] names = Names.GetOrAdd(scenario.DeclaringType!.Assembly, static suite => Read(suite));
        int place = Array.IndexOf(names, scenario.Name);
        return place < 0 ? names.Length : place;
    }

    private static string[] Read(Assembly suite)
    {
        try
        {
            return [.. Lab.Load(LabFile.PathOf(suite)).Scenarios.Select(scenario => scenario.Name)];
        }
        catch (LabException)
        {
            // Each test will report the error.
            return [];
        }
    }
}
