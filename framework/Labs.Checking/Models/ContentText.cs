using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>Writes the content of any value as one line. Two values of a type have the same content if they have the same text.</summary>
/// <remarks>Collections compare by reference, and so do the records that contain them. So models can't rely on <c>Equals</c>.</remarks>
/// <param name="text">The text to append to.</param>
/// <param name="writeString">Appends a string.</param>
internal sealed class ContentText(StringBuilder text, Action<StringBuilder, string> writeString)
{
    private const int DepthMax = 200;
    private const int ShownMax = 100;

    private static readonly Type[] Unordered =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly ConcurrentDictionary<Type, (bool IsUnordered, FieldInfo[] Fields)> Shapes = new();

    /// <summary>Returns the text of a value.</summary>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public static string Of<T>(T value)
    {
        var text = new StringBuilder();
        new ContentText(text, Quote).Write(value, typeof(T));
        return text.ToString();
    }

    /// <summary>Returns the text of an input, as it stands between the parentheses of a call.</summary>
    public static string OfArguments<T>(T input) => input is ITuple ? Of(input)[1..^1] : Of(input);

    /// <summary>Shortens a long text in the middle.</summary>
    public static string Short(string text)
    {
        if (text.Length <= ShownMax) return text;
        var (start, end) = (ShownMax / 3, text.Length - (ShownMax / 2));
        return $"{text[..Whole(start)]} ... {text[Whole(end)..]}";

        int Whole(int place) => char.IsLowSurrogate(text[place]) ? place + 1 : place;
    }

    /// <summary>Appends a string in quotation marks, with escapes for what can't be printed.</summary>
    public static void Quote(StringBuilder text, string value)
    {
        text.Append('"');
        for (int i = 0; i < value.Length; i++)
        {
            if (char.IsSurrogatePair(value, i)) text.Append(value[i]).Append(value[++i]);
            else if (char.IsControl(value[i]) || char.IsSurrogate(value[i])) text.Append($"\\u{(int)value[i]:x4}");
            else text.Append(value[i] is '"' or '\\' ? "\\" : "").Append(value[i]);
        }

        text.Append('"');
    }

    /// <summary>Appends a value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="declared">The type of its variable, if known. A sorted set that stands for a list is written as a list.</param>
    /// <param name="depth">The number of values that it is a part of.</param>
    public void Write(object? value, Type? declared = null, int depth = 0)
    {
        if (depth > DepthMax || value is Delegate or Type or Task)
            throw new InvalidOperationException($"a state or result contains {value?.GetType().Name}, which is nested too deeply or is not data; use records and collections");
        switch (value)
        {
            case string letters: writeString(text, letters); break;
            case char letter: writeString(text, $"{letter}"); break;
            case ReadOnlyMemory<byte> bytes: Write(bytes.ToArray(), null, depth); break;
            case ITuple tuple: WriteAll("(", Enumerable.Range(0, tuple.Length).Select(i => tuple[i]), ")", depth); break;
            case IEnumerable items when ShapeOf(declared is { IsInterface: true } ? declared : value.GetType()).IsUnordered:
                WriteSorted(items, depth);
                break;
            case IEnumerable items: WriteAll("[", items, "]", depth); break;
            case null or bool or IFormattable: text.Append(Simple(value)); break;
            default: WriteFields(value, depth); break;
        }
    }

    private static string Simple(object? value) => value switch
    {
        bool truth => truth ? "true" : "false",
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        IFormattable other => other.ToString(value is DateTime or DateTimeOffset ? "O" : null, CultureInfo.InvariantCulture),
        _ => "null",
    };

    private static (bool IsUnordered, FieldInfo[] Fields) ShapeOf(Type type) => Shapes.GetOrAdd(type, static type => (
        type.GetInterfaces().Append(type).Any(one => one.IsGenericType && Unordered.Contains(one.GetGenericTypeDefinition())),
        [.. FieldsOf(type)]));

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null ? [] : FieldsOf(type.BaseType).Concat(
        type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
            .OrderBy(field => field.MetadataToken));

    private void WriteAll(string open, IEnumerable items, string close, int depth, FieldInfo[]? fields = null)
    {
        text.Append(open);
        int place = 0;
        foreach (object? item in items)
        {
            text.Append(place > 0 ? ", " : "");
            Write(item, fields?[place].FieldType, depth + 1);
            place++;
        }

        text.Append(close);
    }

    private void WriteSorted(IEnumerable items, int depth)
    {
        var (start, texts) = (text.Length, new List<string>());
        foreach (object? item in items)
        {
            Write(item, null, depth + 1);
            texts.Add(text.ToString(start, text.Length - start));
            text.Length = start;
        }

        texts.Sort(StringComparer.Ordinal);
        text.Append('{').AppendJoin(", ", texts).Append('}');
    }

    private void WriteFields(object value, int depth)
    {
        var (type, fields) = (value.GetType(), ShapeOf(value.GetType()).Fields);
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>))
        {
            Write(fields[0].GetValue(value), fields[0].FieldType, depth + 1);
            text.Append(": ");
            Write(fields[1].GetValue(value), fields[1].FieldType, depth + 1);
            return;
        }

        WriteAll($"{type.Name.Split('`')[0]}(", fields.Select(field => field.GetValue(value)), ")", depth, fields);
    }
}
