using System.Diagnostics;
using System.Reflection;
using Labs.Framework;

namespace Labs.Wire;

/// <summary>Builds the <see cref="Translator"/> that converts a type between MessagePack and JSON, with those of all the types it
/// contains.</summary>
/// <remarks>
/// <para>First, <see cref="TypeCheck"/> applies the rules for messages to the type. The check also finds each record's members, and the
/// <i>kinds</i> (concrete derived records) of each abstract record. The message serializer is built from the same check, so both agree on
/// the layout of the MessagePack.</para>
/// <para>Then each type gets a translator according to its <see cref="WireForm"/>, the way in which it is encoded. Every form that the
/// check accepts needs a case here. The cases decide the format of the JSON, which later releases must still read (see FORMAT.md).</para>
/// </remarks>
internal sealed class TranslatorBuilder
{
    // A strict check throws at the first problem. It works on TypeViews: ReflectedType.Of wraps a Type in one, and Source unwraps it.
    private readonly TypeCheck _check = ReflectedType.StrictCheck();

    // A record may contain itself, so its translator is registered here before the translators of its members or kinds are built.
    private readonly Dictionary<Type, Translator> _records = [];

    private TranslatorBuilder()
    {
    }

    /// <summary>Checks a type, and builds its translator.</summary>
    /// <exception cref="MessageException">A message can't contain the type.</exception>
    public static Translator Build(Type type)
    {
        var builder = new TranslatorBuilder();
        builder._check.CheckPart(ReflectedType.Of(type));
        return builder.TranslatorFor(type);
    }

    private static WireForm FormOf(Type type) => WireForms.Of(ReflectedType.Of(type));

    private static Translator BuildLeaf(WireForm form, Type type) => form switch
    {
        WireForm.Boolean => new LeafTranslators.Boolean(),
        WireForm.Character => new LeafTranslators.Character(),
        WireForm.Integer or WireForm.WideInteger or WireForm.Decimal => CreateGeneric(typeof(LeafTranslators.Digits<>), type),
        WireForm.Real => CreateGeneric(typeof(LeafTranslators.Real<>), type),
        WireForm.Text => new LeafTranslators.Text(),
        WireForm.Time => new LeafTranslators.Time(),
        WireForm.Identifier => new LeafTranslators.Identifier(),
        WireForm.Bytes or WireForm.ReadOnlyBytes => new LeafTranslators.Bytes(type),
        WireForm.Enumeration => CreateGeneric(typeof(LeafTranslators.Enumeration<>), type),
        _ => throw new UnreachableException($"{type} has passed the check, but has no translator."),
    };

    private static Translator CreateGeneric(Type translator, Type type) =>
        (Translator)Activator.CreateInstance(translator.MakeGenericType(type))!;

    // Returns the record's "$type" in JSON; empty if it derives from no abstract record. NameOf includes the record's namespace only if the
    // given abstract record is in another one. The tag must be the same whichever base type the value is declared as, so always pass the
    // topmost abstract record, which is the last one in Hierarchy.
    private static string TypeTagOf(TypeView record) =>
        record.Hierarchy.LastOrDefault(level => level is { IsRecord: true, IsAbstract: true }) is { } topmost
            ? RecordKind.NameOf(record, topmost)
            : "";

    private Translator TranslatorFor(Type type)
    {
        // DeclaredType.Arguments are the type arguments, or an array's element type. Items are a tuple's items, as one flat list even
        // beyond seven. The [] stands for the names of tuple items, which JSON doesn't need.
        var declared = new DeclaredType(type, []);
        Type[] arguments = [.. declared.Arguments.Select(argument => argument.Type)];
        return FormOf(type) switch
        {
            WireForm.Nullable => new LeafTranslators.Nullable(type, TranslatorFor(arguments[0])),
            WireForm.Tuple => new CollectionTranslators.Tuple(type, [.. declared.Items.Select(item => TranslatorFor(item.Type))]),
            WireForm.Record when _records.TryGetValue(type, out var known) => known,
            WireForm.Record => type.IsAbstract ? BuildAbstractRecord(type) : BuildRecord(type),
            var form when WireForms.IsSequence(form) && arguments[0] == typeof(byte) => new LeafTranslators.Bytes(type),
            var form when WireForms.IsSequence(form) => new CollectionTranslators.Sequence(type, TranslatorFor(arguments[0])),
            var form when WireForms.IsDictionary(form) => Dictionary(type, arguments[0], arguments[1]),
            var form => BuildLeaf(form, type),
        };
    }

    private Translator Dictionary(Type type, Type key, Type value)
    {
        // Strings, integers, enums and Guids can be JSON property names, so a dictionary with such keys becomes an object: {"7":true}. Any
        // other dictionary becomes an array of [key, value] pairs.
        if (FormOf(key) is WireForm.Text or WireForm.Integer or WireForm.WideInteger or WireForm.Enumeration or WireForm.Identifier)
            return new CollectionTranslators.ByName(type, TranslatorFor(key), TranslatorFor(value));
        var entry = new CollectionTranslators.Tuple(
            typeof(KeyValuePair<,>).MakeGenericType(key, value),
            [TranslatorFor(key), TranslatorFor(value)]);
        return new CollectionTranslators.Entries(type, entry);
    }

    private RecordTranslator BuildRecord(Type type)
    {
        var view = ReflectedType.Of(type);
        var record = new RecordTranslator(type, TypeTagOf(view));
        _records.Add(type, record);
        foreach (var member in _check.Records[view].Members)
            record.Add(member.Name, TranslatorFor(((PropertyInfo)member.Source).PropertyType));
        return record;
    }

    private AbstractTranslator BuildAbstractRecord(Type type)
    {
        var record = new AbstractTranslator(type);
        _records.Add(type, record);
        foreach (var kind in _check.Kinds[ReflectedType.Of(type)])
            record.Add(kind, (RecordTranslator)TranslatorFor((Type)kind.Type.Source));
        return record;
    }
}
