using System.Reflection;

namespace Labs.Simulation;

/// <summary>Sees through the wrapper classes that the compiler generates for collection expressions, so that a report can show their
/// items.</summary>
/// <remarks>For <c>IReadOnlyList&lt;int&gt; list = [1, 2]</c>, the compiler adds a class to the submission's own assembly. Recording a
/// value must not run a submission's code, so such a list can't be enumerated, and its private field is read instead. The names and fields
/// of these classes are implementation details of the C# compiler.</remarks>
internal static class CollectionExpression
{
    /// <summary>Whether a type is the wrapper for exactly one item. Its only field is that item.</summary>
    public static bool HoldsOneItem(Type type) => type.Name.StartsWith("<>z__ReadOnlySingle", StringComparison.Ordinal);

    /// <summary>Whether a type is a wrapper for any number of items. Its only field is an array or a list of them.</summary>
    public static bool HoldsList(Type type) => type.Name is "<>z__ReadOnlyArray`1" or "<>z__ReadOnlyList`1";

    /// <summary>Returns a wrapper's items as an array or a list. Any other value is returned unchanged.</summary>
    public static object? Unwrap(object? value)
    {
        if (value?.GetType() is not { } type || !(HoldsOneItem(type) || HoldsList(type)))
            return value;
        object? content = type.GetFields(BindingFlags.NonPublic | BindingFlags.Instance)[0].GetValue(value);
        return HoldsOneItem(type) ? new[] { content } : content;
    }
}
