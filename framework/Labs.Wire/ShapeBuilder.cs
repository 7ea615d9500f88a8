using System.Diagnostics;
using System.Reflection;

namespace Labs.Wire;

/// <summary>Builds the shape of a type that has passed the check, and of all types that it contains.</summary>
/// <param name="check">The check that the type has passed.</param>
internal sealed class ShapeBuilder(IReadOnlyDictionary<Type, object> known, TypeCheck check)
{
    public Dictionary<Type, object> Built { get; } = [];

    public object Find(Type type) => Find(new DeclaredType(type, []));

    private object Find(DeclaredType declared) => WireForms.Of(ReflectedType.Of(declared.Type)) switch
    {
        WireForm.Nullable => Make(typeof(LeafShapes.Nullable<>), declared.Type.GenericTypeArguments, Find(declared.Arguments[0])),
        WireForm.Tuple => Make(typeof(TupleShape<>), [declared.Type], declared.ItemNames, Array.ConvertAll(declared.Items, Find)),
        WireForm.Record => Record(declared.Type),
        var form when WireForms.IsSequence(form) => Collection(typeof(SequenceShape<,>), form, declared),
        var form when WireForms.IsDictionary(form) => Collection(typeof(DictionaryShape<,,>), form, declared),
        var form => Leaf(form, declared.Type),
    };

    private object Leaf(WireForm form, Type type) => form switch
    {
        WireForm.Boolean => new LeafShapes.Boolean(),
        WireForm.Character => new LeafShapes.Character(),
        WireForm.Integer => Make(typeof(LeafShapes.Integer<>), [type]),
        WireForm.WideInteger or WireForm.Decimal => Make(typeof(LeafShapes.Digits<>), [type]),
        WireForm.Real => Make(typeof(LeafShapes.Real<>), [type]),
        WireForm.Text => new LeafShapes.Text(),
        WireForm.Time => new LeafShapes.Time(),
        WireForm.Identifier => new LeafShapes.Identifier(),
        WireForm.Bytes => new LeafShapes.Bytes(),
        WireForm.ReadOnlyBytes => new LeafShapes.ReadOnlyBytes(),
        WireForm.Enumeration =>
            Make(typeof(LeafShapes.Enumeration<,>), [type, type.GetEnumUnderlyingType()], Find(type.GetEnumUnderlyingType())),
        _ => throw new UnreachableException($"{type} has passed the check, but has no shape."),
    };

    private object Record(Type record)
    {
        if (known.TryGetValue(record, out object? shape) || Built.TryGetValue(record, out shape))
            return shape;
        string build = record.IsAbstract ? nameof(BuildAbstract) : nameof(BuildRecord);
        var method = typeof(ShapeBuilder).GetMethod(build, BindingFlags.Instance | BindingFlags.NonPublic)!;
        return method.MakeGenericMethod(record).Invoke(this, BindingFlags.DoNotWrapExceptions, null, null, null)!;
    }

    private RecordShape<T> BuildRecord<T>()
    {
        var rules = check.Records[ReflectedType.Of(typeof(T))];
        PropertyInfo[] properties = [.. rules.Members.Select(member => (PropertyInfo)member.Source)];
        var shape = new RecordShape<T>();
        Built.Add(typeof(T), shape);
        object[] parts = [.. properties.Select(property => Find(DeclaredType.Of(property)))];
        shape.SetMembers([.. properties.Zip(parts, RecordMember<T>.Make)], () => RecordReader.Make<T>(rules, parts));
        return shape;
    }

    private AbstractShape<T> BuildAbstract<T>()
    {
        var shape = new AbstractShape<T>();
        Built.Add(typeof(T), shape);
        foreach (var kind in check.Kinds[ReflectedType.Of(typeof(T))])
            shape.Add(kind, Record((Type)kind.Type.Source));
        return shape;
    }

    private object Collection(Type shape, WireForm form, DeclaredType declared)
    {
        var parts = declared.Arguments;
        var copyCheck = WireForms.TakesAnyValue(ReflectedType.Of(declared.Type)) ? null : new CopyCheck(declared.Type, form);
        return Make(shape, [declared.Type, .. parts.Select(part => part.Type)], [form, copyCheck, .. parts.Select(Find)]);
    }

    private static object Make(Type shape, Type[] arguments, params object?[] parts) =>
        Activator.CreateInstance(shape.MakeGenericType(arguments), parts)!;
}
