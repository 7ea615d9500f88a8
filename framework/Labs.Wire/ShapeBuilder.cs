using System.Diagnostics;
using System.Reflection;

namespace Labs.Wire;

/// <summary>Builds the shape of a type that has passed the check, and of all types that it contains.</summary>
/// <param name="known">Shapes that were built earlier.</param>
/// <param name="check">The check that the type has passed.</param>
internal sealed class ShapeBuilder(IReadOnlyDictionary<Type, object> known, TypeCheck check)
{
    /// <summary>The records that were built.</summary>
    public Dictionary<Type, object> Built { get; } = [];

    public object Find(Type type) => WireForms.Of(ReflectedType.Of(type)) switch
    {
        WireForm.Boolean => new LeafShapes.Boolean(),
        WireForm.Character => new LeafShapes.Character(),
        WireForm.Integer => Make(typeof(LeafShapes.Integer<>), [type]),
        WireForm.WideInteger or WireForm.Decimal => Make(typeof(LeafShapes.Digits<>), [type]),
        WireForm.Real => Make(typeof(LeafShapes.Real<>), [type]),
        WireForm.Text => new LeafShapes.Text(),
        WireForm.Time => new LeafShapes.Time(),
        WireForm.Identifier => new LeafShapes.Identifier(),
        WireForm.Bytes => new CollectionShapes.Bytes(),
        WireForm.ReadOnlyBytes => new CollectionShapes.ReadOnlyBytes(),
        WireForm.Enumeration => Wrap(typeof(LeafShapes.Enumeration<,>), [type], [type.GetEnumUnderlyingType()]),
        WireForm.Nullable => Wrap(typeof(LeafShapes.Nullable<>), [], type.GetGenericArguments()),
        WireForm.Array => Wrap(typeof(CollectionShapes.Array<>), [], [type.GetElementType()!]),
        WireForm.List => Wrap(typeof(CollectionShapes.List<>), [], type.GetGenericArguments()),
        WireForm.ReadOnlyList => Wrap(typeof(CollectionShapes.ReadOnlyList<>), [], type.GetGenericArguments()),
        WireForm.ImmutableArray => Wrap(typeof(CollectionShapes.Immutable<>), [], type.GetGenericArguments()),
        WireForm.Dictionary => Wrap(typeof(CollectionShapes.Dictionary<,,>), [type], type.GetGenericArguments()),
        WireForm.Record => Record(type),
        _ => throw new UnreachableException($"{type} has passed the check, but has no shape."),
    };

    private object Record(Type record)
    {
        if (known.TryGetValue(record, out object? shape) || Built.TryGetValue(record, out shape))
            return shape;
        var method = typeof(ShapeBuilder).GetMethod(nameof(BuildRecord), BindingFlags.Instance | BindingFlags.NonPublic)!;
        return method.MakeGenericMethod(record).Invoke(this, BindingFlags.DoNotWrapExceptions, null, null, null)!;
    }

    private RecordShape<T> BuildRecord<T>()
    {
        var rules = check.Records[ReflectedType.Of(typeof(T))];
        PropertyInfo[] properties = [.. rules.Members.Select(member => (PropertyInfo)member.Source)];
        var shape = new RecordShape<T>();
        Built.Add(typeof(T), shape);
        object[] parts = [.. properties.Select(property => Find(property.PropertyType))];
        shape.SetMembers([.. properties.Zip(parts, RecordMember<T>.Make)], () => RecordReader.Make<T>(rules, parts));
        return shape;
    }

    // Makes a shape that takes the shapes of its parts.
    private object Wrap(Type shape, Type[] whole, Type[] parts) => Make(shape, [.. whole, .. parts], Array.ConvertAll(parts, Find));

    private static object Make(Type shape, Type[] arguments, params object[] parts) =>
        Activator.CreateInstance(shape.MakeGenericType(arguments), parts)!;
}
