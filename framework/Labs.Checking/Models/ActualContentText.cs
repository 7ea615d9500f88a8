using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>Writes the content of a value by its actual classes, where <see cref="ContentText"/> can't go by the declared types.</summary>
/// <remarks>The histories of release 1.4.0 have these texts for all results, so the texts must never change.</remarks>
internal sealed class ActualContentText(StringBuilder text, Action<StringBuilder, string> writeString)
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] SetTypes =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> Fields = new();

    /// <summary>Returns the text of a value.</summary>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public static string Of(object? value, Type declared)
    {
        var text = new StringBuilder();
        new ActualContentText(text, ContentText.Quote).Write(value, declared);
        return text.ToString();
    }

    /// <summary>Whether a value has a text. A value that is not plain data has none.</summary>
    public static bool Matches(string? text, object? value, Type declared)
    {
        try
        {
            return text == Of(value, declared);
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Appends a value.</summary>
    /// <param name="declared">The type of its variable, if known. A set whose variable is a list's interface is written as a list.</param>
    /// <param name="depth">The number of values that it is a part of.</param>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public void Write(object? value, Type? declared, int depth = 0)
    {
        if (value is not null) RefuseDelegateOrCycle(value, depth);
        switch (value)
        {
            case null: text.Append("null"); break;
            case bool truth: text.Append(truth ? "true" : "false"); break;
            case string or char: writeString(text, value.ToString()!); break;
            case ReadOnlyMemory<byte> bytes: Write(bytes.ToArray(), declared: null, depth); break;
            case ITuple tuple: WriteItems('(', Enumerable.Range(0, tuple.Length).Select(i => tuple[i]), ')', depth); break;
            case IEnumerable items when IsSet(declared is { IsInterface: true } ? declared : value.GetType()):
                ContentText.WriteSet(text, items, item => Write(item, declared: null, depth + 1));
                break;
            case IEnumerable items: WriteItems('[', items, ']', depth); break;
            case IFormattable simple: text.Append(simple.ToString(FormatOf(simple), CultureInfo.InvariantCulture)); break;
            default: WriteFields(value, depth); break;
        }
    }

    private static void RefuseDelegateOrCycle(object value, int depth)
    {
        if (depth > ContentText.DepthMax)
            throw new InvalidOperationException($"a value of the type {NameOf(value)} contains itself, or is nested more than {ContentText.DepthMax} deep; use a collection, or define its equality with CompareBy");
        if (value is Delegate or Type or Task)
            throw new InvalidOperationException($"Labs can't compare the type {NameOf(value)}; use a record or a collection, or define its equality with CompareBy");
    }

    private static string NameOf(object value) => value.GetType().Name.Split('`')[0];

    private static string? FormatOf(IFormattable value) => value switch
    {
        decimal => "G29",
        DateTime or DateTimeOffset => "O",
        _ => null,
    };

    private static bool IsSet(Type type) =>
        type.GetInterfaces().Append(type).Any(one => one.IsGenericType && SetTypes.Contains(one.GetGenericTypeDefinition()));

    private static FieldInfo[] FieldsOf(Type? type) =>
        type is null ? [] : [.. FieldsOf(type.BaseType), .. type.GetFields(Declared).OrderBy(field => field.MetadataToken)];

    private void WriteItems(char open, IEnumerable items, char close, int depth)
    {
        text.Append(open);
        foreach (var (place, item) in items.Cast<object?>().Index())
        {
            if (place > 0) text.Append(", ");
            Write(item, declared: null, depth + 1);
        }

        text.Append(close);
    }

    private void WriteFields(object value, int depth)
    {
        var type = value.GetType();
        bool isPair = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
        if (!isPair) text.Append(NameOf(value)).Append('(');
        foreach (var (place, field) in Fields.GetOrAdd(type, FieldsOf).Index())
        {
            if (place > 0) text.Append(isPair ? ": " : ", ");
            Write(field.GetValue(value), field.FieldType, depth + 1);
        }

        if (!isPair) text.Append(')');
    }
}
