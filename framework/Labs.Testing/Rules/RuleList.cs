using System.Reflection;

namespace Labs.Testing;

/// <summary>Finds the rules that a suite declares, by the convention that they are static fields of a class named <c>Rules</c>.</summary>
internal static class RuleList
{
    /// <summary>Returns the rules in the order of their declaration; none if the suite has no such class.</summary>
    /// <remarks>Reflection doesn't promise an order of fields, but their metadata tokens follow the order in the source.</remarks>
    public static IReadOnlyList<Rule> FindIn(Assembly suite) =>
    [
        .. suite.GetTypes().Where(type => type.Name == "Rules")
            .SelectMany(type => type.GetFields(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static))
            .Where(field => field.FieldType.IsAssignableTo(typeof(Rule))).OrderBy(field => field.MetadataToken)
            .Select(field => (Rule)field.GetValue(null)!),
    ];
}
