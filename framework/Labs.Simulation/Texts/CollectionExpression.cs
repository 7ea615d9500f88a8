using System.Reflection;

namespace Labs.Simulation;

/// <summary>Recognizes the classes that the compiler adds to a submission for a collection expression, such as <c>[1, 2]</c>.</summary>
internal static class CollectionExpression
{
    /// <summary>Whether a type is the class for exactly one item. Its only field is that item.</summary>
    public static bool HoldsOneItem(Type type) => type.Name.StartsWith("<>z__ReadOnlySingle", StringComparison.Ordinal);

    /// <summary>Whether a type is a class for any number of items. Its only field is an array or a list of them.</summary>
    public static bool HoldsList(Type type) => type.Name is "<>z__ReadOnlyArray`1" or "<>z__ReadOnlyList`1";

    /// <summary>Returns the items of a collection expression, without running its code; any other value is returned unchanged.</summary>
    public static object? Unwrap(object? value)
    {
        if (value?.GetType() is not { } type || !(HoldsOneItem(type) || HoldsList(type)))
            return value;
        object? content = type.GetFields(BindingFlags.NonPublic | BindingFlags.Instance)[0].GetValue(value);
        return HoldsOneItem(type) ? new[] { content } : content;
    }
}
