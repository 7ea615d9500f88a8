using System.Reflection;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Caches each type's <see cref="TypeLayout"/> for one run, because a node's fields are read over and over, and classifying a type
/// by reflection is slow.</summary>
/// <param name="own">The student's assemblies.</param>
internal sealed class TypeLayouts(IReadOnlyList<Assembly> own)
{
    private readonly Dictionary<Type, TypeLayout> _layoutsByType = [];
    private readonly Dictionary<(Type, IList<string?>), TupleItem[]> _tuples = [];

    public TypeLayout Of(object value)
    {
        var type = value.GetType();
        if (_layoutsByType.TryGetValue(type, out var known))
            return known;
        var layout = TypeLayout.Of(type, own);
        _layoutsByType.Add(type, layout);
        return layout;
    }

    /// <summary>Recovers the source names of a tuple's fields, such as <c>Term</c> for <c>Item1</c>, with one entry for each
    /// field.</summary>
    /// <param name="names">The element names that the compiler has recorded for the enclosing declaration. The tuple's own names must come
    /// last, as they do for the values of a dictionary.</param>
    public TupleItem[] ItemsOf(Type tuple, IList<string?> names)
    {
        if (_tuples.TryGetValue((tuple, names), out var items))
            return items;
        var declared = DeclaredType.AtEndOf(names, tuple);
        // A tuple with more than seven items keeps the remainder in an eighth field, which has no name in the source. The "" stands for it.
        string[] itemNames = [.. declared.ItemNames.Take(WireForms.TupleRest), ""];
        items = [.. declared.Arguments.Select((item, i) => new TupleItem(itemNames[i].Length > 0 ? itemNames[i] : null, item.Names))];
        _tuples.Add((tuple, names), items);
        return items;
    }
}

/// <summary>The source name of a tuple's item (null if it is unnamed), and the element names of any tuples nested in that item.</summary>
internal sealed record TupleItem(string? Name, IList<string?> InnerNames);
