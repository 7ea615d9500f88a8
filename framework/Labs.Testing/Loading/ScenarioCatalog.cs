using System.Reflection;

namespace Labs.Testing;

/// <summary>Finds all scenarios in a lab's test assembly, and separates those that the course uses from those that it leaves out.</summary>
/// <remarks>
/// <para>The assembly has three sources of scenarios:</para>
/// <list type="bullet">
/// <item>methods with a <see cref="ScenarioAttribute"/>;</item>
/// <item>a <i>declaration</i>, a class that describes the lab's service or protocol, from which the framework generates scenarios;</item>
/// <item><i>plans</i>, embedded files that each list the steps of one run.</item>
/// </list>
/// <para>The first two are <i>code</i>. Each scenario with code names its <i>part</i> of the lab by a letter, and the lab's file
/// <c>lab.json</c> lists the parts that the course uses. For example, if the assembly has the parts A, B and C, and the file lists A and
/// B, then the scenarios of A and B are <i>kept</i>, and those of C are <i>dropped</i>.</para>
/// <para>A change must keep this rule: a name is in only one of <see cref="Kept"/>, <see cref="Dropped"/> and <see cref="Plans"/>, because
/// the file refers to scenarios by name alone.</para>
/// </remarks>
internal sealed class ScenarioCatalog
{
    /// <summary>Finds the scenarios of an assembly.</summary>
    /// <param name="lab">The content of the <c>lab.json</c> at <paramref name="labPath"/>.</param>
    /// <exception cref="LabException">The declaration or a plan is wrong, or two scenarios have the same name.</exception>
    public ScenarioCatalog(Assembly assembly, Lab lab, string labPath)
    {
        Generated = DeclaredSuite.Generate(assembly);
        var withCode = ScenarioDefinition.FindAll(assembly, Generated.Scenarios);
        Dropped = withCode.Where(named => IsDropped(named.Value.Attribute.Part, lab)).ToDictionary();
        Kept = withCode.Where(named => !Dropped.ContainsKey(named.Key)).ToDictionary();
        Unlisted = new UnlistedScenarios(lab, Kept.Select(named => (named.Key, named.Value.Attribute)));
        Plans = new HiddenPlans(assembly, lab, labPath, otherNames: withCode.Keys);
    }

    /// <summary>What the framework generates from the declaration; empty if there is none.</summary>
    /// <remarks>Its scenarios are also in <see cref="Kept"/> or <see cref="Dropped"/>.</remarks>
    public GeneratedScenarios Generated { get; }

    public bool IsDeclaredLab => Generated.Scenarios.Count > 0;

    /// <summary>The scenarios with code whose part is not dropped, by name.</summary>
    public Dictionary<string, ScenarioDefinition> Kept { get; }

    /// <summary>The scenarios with code whose part is dropped, by name.</summary>
    public Dictionary<string, ScenarioDefinition> Dropped { get; }

    /// <summary>The scenarios in <see cref="Kept"/> that have no entry in <c>lab.json</c>.</summary>
    public UnlistedScenarios Unlisted { get; }

    /// <summary>The plans. They are hidden, which means that students don't get them.</summary>
    public HiddenPlans Plans { get; }

    private IEnumerable<ScenarioAttribute> DroppedAttributes => Dropped.Values.Select(definition => definition.Attribute);

    /// <summary>Returns the letters of the dropped parts, in alphabetical order.</summary>
    public IReadOnlyList<string> DroppedParts() =>
        [.. DroppedAttributes.Select(attribute => attribute.Part).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Returns the letters of the dropped parts that are not optional. A letter may occur several times.</summary>
    /// <remarks>A scenario is optional if it <c>Needs</c> an additional interface, which a student may choose to implement.</remarks>
    public IReadOnlyList<string> DroppedRequiredParts() =>
        [.. DroppedAttributes.Where(attribute => attribute.Needs is null).Select(attribute => attribute.Part)];

    // A part whose name is not a capital letter is an author's mistake. Its scenarios are kept, so that loading them reports the mistake.
    private static bool IsDropped(string part, Lab lab) => part is [>= 'A' and <= 'Z'] && !lab.Parts.Any(listed => listed.Name == part);
}
