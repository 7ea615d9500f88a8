using System.Reflection;

namespace Labs.Simulation;

/// <summary>The layouts of all types that a run has met.</summary>
/// <param name="own">The student's assemblies.</param>
internal sealed class TypeLayouts(IReadOnlyList<Assembly> own)
{
    private readonly Dictionary<Type, TypeLayout> _known = [];

    public TypeLayout Of(object value)
    {
        var type = value.GetType();
        if (_known.TryGetValue(type, out var known))
            return known;
        var layout = TypeLayout.Of(type, own);
        _known.Add(type, layout);
        return layout;
    }
}
