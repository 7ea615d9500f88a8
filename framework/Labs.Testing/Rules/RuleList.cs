using System.Reflection;

namespace Labs.Testing;

/// <summary>Finds the rules of a suite.</summary>
internal static class RuleList
{
    /// <summary>Returns the static fields of the suite's class <c>Rules</c>, in their order; none if there is no such class.</summary>
    public static IReadOnlyList<Rule> In(Assembly suite) =>
    [
        .. suite.GetTypes().Where(type => type.Name == "Rules")
            .SelectMany(type => type.GetFields(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static))
            .Where(field => field.FieldType.IsAssignableTo(typeof(Rule))).OrderBy(field => field.MetadataToken)
            .Select(field => (Rule)field.GetValue(null)!),
    ];
}
