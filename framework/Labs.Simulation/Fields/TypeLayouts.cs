using System.Reflection;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>The layouts of all types that a run has met.</summary>
/// <param name="own">The student's assemblies.</param>
internal sealed class TypeLayouts(IReadOnlyList<Assembly> own)
{
    private readonly Dictionary<Type, TypeLayout> _known = [];
    private readonly Dictionary<(Type, IList<string?>), TupleItem[]> _tuples = [];

    public TypeLayout Of(object value)
    {
        var type = value.GetType();
        if (_known.TryGetValue(type, out var known))
            return known;
        var layout = TypeLayout.Of(type, own);
        _known.Add(type, layout);
        return layout;
    }

    /// <summary>Returns the names for each field of a tuple.</summary>
    /// <param name="names">The names in the declaration that contains it.</param>
    public TupleItem[] ItemsOf(Type tuple, IList<string?> names)
    {
        if (_tuples.TryGetValue((tuple, names), out var items))
            return items;
        var declared = DeclaredType.AtEndOf(names, tuple);
        string[] outer = [.. declared.ItemNames.Take(WireForms.TupleRest), ""];
        items = [.. declared.Arguments.Select((item, i) => new TupleItem(outer[i].Length > 0 ? outer[i] : null, item.Names))];
        _tuples.Add((tuple, names), items);
        return items;
    }
}

/// <summary>The name of a tuple's item, if it has one, and the names in the tuples that the item contains.</summary>
internal sealed record TupleItem(string? Name, IList<string?> InnerNames);
