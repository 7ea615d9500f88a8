using System.Collections;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>Writes the content of any value as one line. Two values of a type have the same content if they have the same text.</summary>
/// <remarks>Collections compare by reference, and so do the records that contain them. So models can't rely on <c>Equals</c>. For example,
/// a record with a list and a set is written as <c>Cart([2, 1], {"a", "b"})</c>. <see cref="ContentShape"/> says which parts count. Stored
/// histories contain these texts, so they must not change.</remarks>
internal sealed class ContentText(ContentEquality equality, StringBuilder text, Action<StringBuilder, string> writeString)
{
    /// <summary>The largest number of values that a value can be a part of.</summary>
    public const int DepthMax = 200;

    // A long tuple keeps its further items in this field.
    private const int RestOfTuple = 7;

    private static readonly ContentEquality DefaultEquality = new();

    // Whether the current value has turned out to contain a delegate or a cycle. The rest of it is then skipped, and Write starts again
    // with ActualContentText. A Type or a Task counts as a delegate, and any nesting beyond DepthMax as a cycle.
    private bool _hasMetDelegateOrCycle;

    /// <summary>Returns the text of a value.</summary>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public static string Of<T>(T value) => DefaultEquality.TextOf(value, typeof(T));

    /// <summary>Returns the text of an input, as it stands between the parentheses of a call.</summary>
    public static string OfArguments<T>(T input) =>
        input is ITuple all ? string.Join(", ", Enumerable.Range(0, all.Length).Select(i => Of(all[i]))) : Of(input);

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
    /// <param name="declared">The type of its variable. A sorted set that stands for a list is written as a list.</param>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public void Write(object? value, Type declared)
    {
        int start = text.Length;
        _hasMetDelegateOrCycle = false;
        WriteValue(value, declared, depth: 0);
        if (!_hasMetDelegateOrCycle) return;
        // The delegate or the cycle may be only in the fields of a collection, whose items can still be compared.
        text.Length = start;
        new ActualContentText(text, writeString).Write(value, declared);
        equality.TypeWithDelegateOrCycle = declared;
    }

    private void WriteValue(object? value, Type declared, int depth)
    {
        if (value is null)
        {
            text.Append("null");
            return;
        }

        _hasMetDelegateOrCycle |= depth > DepthMax;
        if (_hasMetDelegateOrCycle) return;

        // What the author has stated for the declared type wins over what is stated for the value's subclass.
        var declaredShape = ContentShape.Of(declared);
        var shape = equality.Stated.ContainsKey(declaredShape.Type) ? declaredShape : declaredShape.CaseOf(value);
        if (equality.Stated.TryGetValue(shape.Type, out var stated)) WriteStated(stated, shape, value, depth + 1);
        else WriteAs(shape, value, depth + 1);
    }

    private void WriteStated(ContentMember stated, ContentShape shape, object value, int depth)
    {
        // The author's function may return its own type, as one that rounds a number does. It must then not be applied again.
        object? content = stated.Read(value);
        if (content is not null && stated.Type == shape.Type) WriteAs(shape.CaseOf(content), content, depth);
        else WriteValue(content, stated.Type, depth);
    }

    private static string TextOfSimple(object value) => value switch
    {
        bool truth => truth ? "true" : "false",
        // This also matches -0, which equals 0.
        0d or 0f => "0",
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        _ => ((IFormattable)value).ToString(value is DateTime or DateTimeOffset or TimeOnly ? "O" : null, CultureInfo.InvariantCulture),
    };

    // Whether the keys are strings, numbers or the like, in ascending order. Such a sorted collection must keep the text of a set, which
    // stored histories have. Any other, such as one with a reversed comparer or with several tuples as keys, is written as a list.
    private static bool IsAscending(IEnumerable items)
    {
        object?[] keys = [.. ((items as IDictionary)?.Keys ?? items).Cast<object?>()];
        return keys.Zip(keys.Skip(1)).All(pair => pair switch
        {
            (string key, string next) => string.CompareOrdinal(key, next) < 0,
            (IFormattable and IComparable key, { } next) => key.GetType() == next.GetType() && key.CompareTo(next) < 0,
            _ => false,
        });
    }

    // A simple value, a pair, and a collection without further members stand alone. Others get parentheses, and all but tuples also get
    // their type's name.
    private void WriteAs(ContentShape shape, object value, int depth)
    {
        if (value is Delegate or Type or Task) _hasMetDelegateOrCycle = true;
        else if (shape.Kind == ContentKind.Simple && value is string or char) writeString(text, value.ToString()!);
        else if (shape.Kind == ContentKind.Simple) text.Append(TextOfSimple(value));
        else if (shape.Kind == ContentKind.Pair || shape is { Item: not null, Members: [] }) WriteParts(shape, value, depth);
        else
        {
            text.Append(shape.Kind == ContentKind.Tuple ? "" : shape.Name).Append('(');
            WriteParts(shape, value, depth);
            text.Append(')');
        }
    }

    // Writes the items first, and then the members, as in the inside of Page([1, 2], "next").
    private void WriteParts(ContentShape shape, object value, int depth)
    {
        if (shape.Item is not null) WriteItems(shape, value, depth);
        for (int i = 0; i < shape.Members.Count; i++)
        {
            if (i > 0 || shape.Item is not null) text.Append(shape.Kind == ContentKind.Pair ? ": " : ", ");
            var member = shape.Members[i];
            if (shape.Kind == ContentKind.Tuple && i == RestOfTuple) WriteParts(ContentShape.Of(member.Type), member.Read(value)!, depth);
            else WriteValue(member.Read(value), member.Type, depth);
        }
    }

    private void WriteItems(ContentShape shape, object value, int depth)
    {
        // A Memory is the only collection that can't be enumerated.
        var items = value as IEnumerable ?? (IEnumerable)shape.Type.GetMethod(nameof(Memory<>.ToArray))!.Invoke(value, null)!;
        if (shape.Kind == ContentKind.Set || (shape.Kind == ContentKind.Sorted && IsAscending(items)))
        {
            WriteSet(text, items, item => WriteValue(item, shape.Item!, depth));
            return;
        }

        text.Append('[');
        string separator = "";
        foreach (object? item in items)
        {
            text.Append(separator);
            WriteValue(item, shape.Item!, depth);
            separator = ", ";
        }

        text.Append(']');
    }

    /// <summary>Appends items in the order of their texts.</summary>
    public static void WriteSet(StringBuilder text, IEnumerable items, Action<object?> write)
    {
        // Each item is written to the end of the text, and taken out again until all can be sorted.
        var (start, texts) = (text.Length, new List<string>());
        foreach (object? item in items)
        {
            write(item);
            texts.Add(text.ToString(start, text.Length - start));
            text.Length = start;
        }

        texts.Sort(StringComparer.Ordinal);
        text.Append('{').AppendJoin(", ", texts).Append('}');
    }
}
