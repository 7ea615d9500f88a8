using System.Diagnostics;
using System.Reflection;

namespace Labs.Wire;

/// <summary>Builds the serializer of a type, called its <i>shape</i> (<see cref="Shape{T}"/>), from the shapes of the types that it
/// contains.</summary>
/// <remarks>
/// <para>The types are known only at run time, so the generic shapes are instantiated by reflection and passed around as <c>object</c>. The
/// compiler therefore can't check that the arguments here match the shapes' constructors.</para>
/// <para>A record may contain its own type. So its shape must be added to <see cref="Built"/> before the shapes of its members or derived
/// records are built, or the recursion would never end.</para>
/// </remarks>
/// <param name="known">The shapes of records that earlier builders have finished.</param>
/// <param name="check">The check that the type has already passed. It has collected each record's members and constructor, and each
/// abstract record's concrete derived records (its <i>kinds</i>).</param>
internal sealed class ShapeBuilder(IReadOnlyDictionary<Type, object> known, TypeCheck check)
{
    /// <summary>The shapes of records that this builder has created. They may be incomplete until <see cref="Find(Type)"/>
    /// returns.</summary>
    public Dictionary<Type, object> Built { get; } = [];

    /// <summary>Returns the <see cref="Shape{T}"/> of a type, and builds it if necessary.</summary>
    public object Find(Type type) => Find(new DeclaredType(type, names: []));

    // WireForms.Of classifies a type by how it is encoded; for example, a List and an IReadOnlyList both have the form List.
    //
    // A DeclaredType is a type plus the names that the source gave to its tuples' items, as in (int Term, int Index), which traces show.
    // These names differ from member to member, so the shapes of tuples, and of collections that may contain them, aren't cached by type.
    private object Find(DeclaredType declared) => WireForms.Of(ReflectedType.Of(declared.Type)) switch
    {
        WireForm.Nullable => Instantiate(typeof(LeafShapes.Nullable<>), declared.Type.GenericTypeArguments, Find(declared.Arguments[0])),
        WireForm.Tuple => Instantiate(typeof(TupleShape<>), [declared.Type], declared.ItemNames, Array.ConvertAll(declared.Items, Find)),
        WireForm.Record => FindRecord(declared.Type),
        var form when WireForms.IsSequence(form) => BuildCollection(typeof(SequenceShape<,>), form, declared),
        var form when WireForms.IsDictionary(form) => BuildCollection(typeof(DictionaryShape<,,>), form, declared),
        var form => BuildLeaf(form, declared.Type),
    };

    private object BuildLeaf(WireForm form, Type type) => form switch
    {
        WireForm.Boolean => new LeafShapes.Boolean(),
        WireForm.Character => new LeafShapes.Character(),
        WireForm.Integer => Instantiate(typeof(LeafShapes.Integer<>), [type]),
        WireForm.WideInteger or WireForm.Decimal => Instantiate(typeof(LeafShapes.Digits<>), [type]),
        WireForm.Real => Instantiate(typeof(LeafShapes.Real<>), [type]),
        WireForm.Text => new LeafShapes.Text(),
        WireForm.Time => new LeafShapes.Time(),
        WireForm.Identifier => new LeafShapes.Identifier(),
        WireForm.Bytes => new LeafShapes.Bytes(),
        WireForm.ReadOnlyBytes => new LeafShapes.ReadOnlyBytes(),
        WireForm.Enumeration =>
            Instantiate(typeof(LeafShapes.Enumeration<,>), [type, type.GetEnumUnderlyingType()], Find(type.GetEnumUnderlyingType())),
        _ => throw new UnreachableException($"{type} has passed the check, but has no shape."),
    };

    private object FindRecord(Type record)
    {
        if (known.TryGetValue(record, out object? shape) || Built.TryGetValue(record, out shape))
            return shape;
        string build = record.IsAbstract ? nameof(BuildAbstract) : nameof(BuildRecord);
        var method = typeof(ShapeBuilder).GetMethod(build, BindingFlags.Instance | BindingFlags.NonPublic)!;
        return method.MakeGenericMethod(record)
            .Invoke(this, BindingFlags.DoNotWrapExceptions, binder: null, parameters: null, culture: null)!;
    }

    private RecordShape<T> BuildRecord<T>()
    {
        // The check works on wrappers, because it also runs in a compiler analyzer. ReflectedType.Of wraps, and Source unwraps.
        var rules = check.Records[ReflectedType.Of(typeof(T))];
        PropertyInfo[] properties = [.. rules.Members.Select(member => (PropertyInfo)member.Source)];
        var shape = new RecordShape<T>();
        Built.Add(typeof(T), shape);
        object[] memberShapes = [.. properties.Select(property => Find(DeclaredType.Of(property)))];
        // A RecordMember writes and describes one property. The code that reads the record is compiled only on the first read.
        shape.SetMembers([.. properties.Zip(memberShapes, RecordMember<T>.Make)], () => RecordReader.Make<T>(rules, memberShapes));
        return shape;
    }

    private AbstractShape<T> BuildAbstract<T>()
    {
        var shape = new AbstractShape<T>();
        Built.Add(typeof(T), shape);
        foreach (var kind in check.Kinds[ReflectedType.Of(typeof(T))])
            shape.Add(kind, FindRecord((Type)kind.Type.Source));
        return shape;
    }

    private object BuildCollection(Type shape, WireForm form, DeclaredType declared)
    {
        // The item type, or a dictionary's key and value types. Each becomes a type argument, and its shape a constructor argument.
        var parts = declared.Arguments;
        // Comparers aren't sent, so the copy check refuses a collection that would behave differently on arrival.
        var copyCheck = new CollectionCopyCheck(declared.Type, form);
        return Instantiate(shape, [declared.Type, .. parts.Select(part => part.Type)], [form, copyCheck, .. parts.Select(Find)]);
    }

    private static object Instantiate(Type genericShape, Type[] typeArguments, params object?[] constructorArguments) =>
        Activator.CreateInstance(genericShape.MakeGenericType(typeArguments), constructorArguments)!;
}
