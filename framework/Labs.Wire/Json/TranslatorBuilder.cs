using System.Diagnostics;
using System.Reflection;
using Labs.Framework;

namespace Labs.Wire;

/// <summary>Builds the translator of a type, and those of all types that it contains.</summary>
internal sealed class TranslatorBuilder
{
    private readonly TypeCheck _check = ReflectedType.StrictCheck();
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
        return builder.Find(type);
    }

    private static WireForm FormOf(Type type) => WireForms.Of(ReflectedType.Of(type));

    private static Translator Leaf(WireForm form, Type type) => form switch
    {
        WireForm.Boolean => new LeafTranslators.Boolean(),
        WireForm.Character => new LeafTranslators.Character(),
        WireForm.Integer or WireForm.WideInteger or WireForm.Decimal => Make(typeof(LeafTranslators.Digits<>), type),
        WireForm.Real => Make(typeof(LeafTranslators.Real<>), type),
        WireForm.Text => new LeafTranslators.Text(),
        WireForm.Time => new LeafTranslators.Time(),
        WireForm.Identifier => new LeafTranslators.Identifier(),
        WireForm.Bytes or WireForm.ReadOnlyBytes => new LeafTranslators.Bytes(type),
        WireForm.Enumeration => Make(typeof(LeafTranslators.Enumeration<>), type),
        _ => throw new UnreachableException($"{type} has passed the check, but has no translator."),
    };

    private static Translator Make(Type translator, Type type) => (Translator)Activator.CreateInstance(translator.MakeGenericType(type))!;

    // A record must have the same name however it is declared, so only the topmost abstract record counts.
    private static string KindOf(TypeView record) =>
        record.Hierarchy.LastOrDefault(level => level is { IsRecord: true, IsAbstract: true }) is { } topmost
            ? RecordKind.NameOf(record, topmost)
            : "";

    private Translator Find(Type type)
    {
        var declared = new DeclaredType(type, []);
        Type[] arguments = [.. declared.Arguments.Select(argument => argument.Type)];
        return FormOf(type) switch
        {
            WireForm.Nullable => new LeafTranslators.Nullable(type, Find(arguments[0])),
            WireForm.Tuple => new CollectionTranslators.Tuple(type, [.. declared.Items.Select(item => Find(item.Type))]),
            WireForm.Record when _records.TryGetValue(type, out var known) => known,
            WireForm.Record => type.IsAbstract ? Abstract(type) : Record(type),
            var form when WireForms.IsSequence(form) && arguments[0] == typeof(byte) => new LeafTranslators.Bytes(type),
            var form when WireForms.IsSequence(form) => new CollectionTranslators.Sequence(type, Find(arguments[0])),
            var form when WireForms.IsDictionary(form) => Dictionary(type, arguments[0], arguments[1]),
            var form => Leaf(form, type),
        };
    }

    private Translator Dictionary(Type type, Type key, Type value)
    {
        if (FormOf(key) is WireForm.Text or WireForm.Integer or WireForm.WideInteger or WireForm.Enumeration or WireForm.Identifier)
            return new CollectionTranslators.ByName(type, Find(key), Find(value));
        var entry = new CollectionTranslators.Tuple(typeof(KeyValuePair<,>).MakeGenericType(key, value), [Find(key), Find(value)]);
        return new CollectionTranslators.Entries(type, entry);
    }

    private RecordTranslator Record(Type type)
    {
        var view = ReflectedType.Of(type);
        var record = new RecordTranslator(type, KindOf(view));
        _records.Add(type, record);
        foreach (var member in _check.Records[view].Members)
            record.Add(member.Name, Find(((PropertyInfo)member.Source).PropertyType));
        return record;
    }

    private AbstractTranslator Abstract(Type type)
    {
        var record = new AbstractTranslator(type);
        _records.Add(type, record);
        foreach (var kind in _check.Kinds[ReflectedType.Of(type)])
            record.Add(kind, (RecordTranslator)Find((Type)kind.Type.Source));
        return record;
    }
}
