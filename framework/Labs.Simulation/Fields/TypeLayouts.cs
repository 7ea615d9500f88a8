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
    /// <param name="names">The compiler's flat list of all tuple element names in the enclosing declaration. The tuple's names are taken
    /// from its end. For example, <c>Dictionary&lt;(int A, int B), (int Term, int Index)&gt;</c> gives <c>A, B, Term, Index</c>, which
    /// works for the dictionary's values.</param>
    public TupleItem[] ItemsOf(Type tuple, IList<string?> names)
    {
        if (_tuples.TryGetValue((tuple, names), out var items))
            return items;
        // DeclaredType splits the list into the tuple's own ItemNames ("" if unnamed), and the Names nested in each type argument.
        var declared = DeclaredType.AtEndOf(names, tuple);
        // A tuple holds seven (TupleRest) items directly, and any others in an eighth, unnamed field. The added "" stands for that field.
        string[] itemNames = [.. declared.ItemNames.Take(WireForms.TupleRest), ""];
        items = [.. declared.Arguments.Select((item, i) => new TupleItem(itemNames[i].Length > 0 ? itemNames[i] : null, item.Names))];
        _tuples.Add((tuple, names), items);
        return items;
    }
}

/// <summary>The source name of a tuple's item (null if it is unnamed), and the element names of any tuples nested in that item.</summary>
internal sealed record TupleItem(string? Name, IList<string?> InnerNames);
