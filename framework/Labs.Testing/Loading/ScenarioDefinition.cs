using System.Reflection;

namespace Labs.Testing;

/// <summary>A scenario as its assembly defines it, before the lab's <c>lab.json</c> gives it points and a number of trials.</summary>
/// <remarks>Most scenarios are methods with a <see cref="ScenarioAttribute"/>. The framework generates the others from a class that
/// describes the lab's service or protocol. <c>lab.json</c> refers to both kinds by name alone, so a name must be unique in the whole
/// assembly.</remarks>
/// <param name="Method">The scenario's method; null for a generated scenario.</param>
/// <param name="Attribute">The scenario's settings. For a generated scenario, the framework creates this object, and puts the scenario's
/// code into it as a delegate.</param>
internal sealed record ScenarioDefinition(MethodInfo? Method, ScenarioAttribute Attribute)
{
    // Static and private methods are found too, so that no method with the attribute is silently ignored. DeclaredOnly keeps an
    // inherited method from being found again in each subclass.
    private const BindingFlags AllMethods =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>Returns the generated scenarios and the assembly's scenario methods, by name.</summary>
    /// <exception cref="LabException">A method has the name of another scenario.</exception>
    public static Dictionary<string, ScenarioDefinition> FindAll(
        Assembly assembly, IReadOnlyList<(string Name, ScenarioAttribute Attribute)> generated)
    {
        var definitions = generated.ToDictionary(one => one.Name, one => new ScenarioDefinition(Method: null, one.Attribute));
        foreach (var method in assembly.GetTypes().SelectMany(type => type.GetMethods(AllMethods)))
        {
            if (method.GetCustomAttribute<ScenarioAttribute>() is not { } attribute)
                continue;
            if (definitions.ContainsKey(method.Name))
                throw new LabException($"{assembly.GetName().Name} has two scenarios named {method.Name}; rename one.");
            definitions.Add(method.Name, new ScenarioDefinition(method, attribute));
        }

        return definitions;
    }
}
