using System.Collections;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>Serializes any value to a canonical line of text, so that values can be compared, hashed and shown by their content.</summary>
/// <remarks>
/// <para>The checker must compare the states and results of a model, but <c>Equals</c> compares collections by reference, even inside
/// records. So two values of a type count as equal if their texts are equal. For example, a record with a list and a set is written as
/// <c>Cart([2, 1], {"a", "b"})</c>. The items of a set are sorted, so their original order doesn't matter.</para>
/// <para>This class walks the value recursively. The <see cref="ContentShape"/> of each declared type says what to write: <c>Kind</c> is
/// the notation, <c>Item</c> is the type of a collection's items (otherwise null), and <c>Members</c> are the fields or properties that
/// count. Stored histories contain these texts, so the format must not change.</para>
/// </remarks>
/// <param name="equality">Its <c>Overrides</c> hold the functions that the model's author has registered with <c>CompareBy</c>. Each maps a
/// value of one type to the content that is written in its place.</param>
/// <param name="writeString">Appends a string: quoted for readable text, or in a cheaper form for hashing.</param>
internal sealed class ContentText(ContentEquality equality, StringBuilder text, Action<StringBuilder, string> writeString)
{
    /// <summary>The deepest nesting allowed. Cycles are not tracked, so anything deeper is assumed to be a cycle.</summary>
    public const int DepthMax = 200;

    // .NET nests the items of a tuple after the seventh in a further tuple, the field Rest. They are written as one flat tuple.
    private const int TupleRestIndex = 7;

    private static readonly ContentEquality DefaultEquality = new();

    // Set when the current value turns out to contain a delegate, a Type, a Task or a cycle. The rest of the value is then skipped, and
    // Write starts again with a fallback writer.
    private bool _hasMetDelegateOrCycle;

    /// <summary>Returns the text of a value, without applying any <c>CompareBy</c> functions.</summary>
    /// <exception cref="InvalidOperationException">The value is not plain data: it contains a delegate or a cycle, for example.</exception>
    public static string Of<T>(T value) => DefaultEquality.TextOf(value, typeof(T));

    /// <summary>Formats an operation's input as an argument list. A tuple loses its parentheses, as in <c>"a", 1</c>.</summary>
    public static string OfArguments<T>(T input) =>
        input is ITuple tuple ? string.Join(", ", Enumerable.Range(0, tuple.Length).Select(i => Of(tuple[i]))) : Of(input);

    /// <summary>Appends a string in quotation marks, escaping quotes, backslashes, control characters and unpaired surrogates.</summary>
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

    /// <summary>Appends the text of a value.</summary>
    /// <param name="declared">The static type of the value, which decides the format. For example, a sorted set that is declared as
    /// <c>IEnumerable&lt;int&gt;</c> is written as a list.</param>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public void Write(object? value, Type declared)
    {
        int start = text.Length;
        _hasMetDelegateOrCycle = false;
        WriteValue(value, declared, depth: 0);
        if (!_hasMetDelegateOrCycle) return;
        // The delegate or cycle may be only in a field of a collection, whose items can still be compared. RuntimeContentText skips such
        // fields, and throws if that doesn't help. The type is recorded so that the model's author gets a warning.
        text.Length = start;
        new RuntimeContentText(text, writeString).Write(value, declared);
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

        // Where subclasses count, as for a Result that is either Found or Missing, CaseOf returns the shape of the value's subclass. A
        // CompareBy function for the declared type takes precedence over that subclass and any function for it.
        var declaredShape = ContentShape.Of(declared);
        var shape = equality.Overrides.ContainsKey(declaredShape.Type) ? declaredShape : declaredShape.CaseOf(value);
        if (equality.Overrides.TryGetValue(shape.Type, out var compareBy)) WriteWithCompareBy(compareBy, shape, value, depth + 1);
        else WriteWithShape(shape, value, depth + 1);
    }

    private void WriteWithCompareBy(ContentMember compareBy, ContentShape shape, object value, int depth)
    {
        // Read calls the function, and compareBy.Type is its return type. That may be the type that it takes, as when it rounds a double.
        // Bypass WriteValue then, which would apply the function again and again.
        object? content = compareBy.Read(value);
        if (content is not null && compareBy.Type == shape.Type) WriteWithShape(shape.CaseOf(content), content, depth);
        else WriteValue(content, compareBy.Type, depth);
    }

    private static string TextOfSimple(object value) => value switch
    {
        bool flag => flag ? "true" : "false",
        // This also matches -0, which equals 0.
        0d or 0f => "0",
        // "G29" drops trailing zeros, so 1.0 and 1.00 get the same text. For times, "O" keeps the full precision.
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        _ => ((IFormattable)value).ToString(value is DateTime or DateTimeOffset or TimeOnly ? "O" : null, CultureInfo.InvariantCulture),
    };

    // Whether the keys of a sorted collection are strings, numbers or the like, in ascending order. If so, the collection is written as a
    // set, because stored histories contain it in that form. Otherwise, as with a reversed comparer or several tuples as keys, it is
    // written as a list, so its order counts.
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

    // The notations, in the order of the branches:
    // - a simple value: "a" or 1
    // - a dictionary entry: "a": 1
    // - a collection without further members: [1, 2] or {1, 2}
    // - a tuple: (1, 2)
    // - anything else: Point(1, 2)
    private void WriteWithShape(ContentShape shape, object value, int depth)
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

    // Writes a collection's items and then the fields or properties. For Page([1, 2], "next"), that is the text between the parentheses.
    private void WriteParts(ContentShape shape, object value, int depth)
    {
        if (shape.Item is not null) WriteItems(shape, value, depth);
        for (int i = 0; i < shape.Members.Count; i++)
        {
            if (i > 0 || shape.Item is not null) text.Append(shape.Kind == ContentKind.Pair ? ": " : ", ");
            var member = shape.Members[i];
            if (shape.Kind == ContentKind.Tuple && i == TupleRestIndex)
                WriteParts(ContentShape.Of(member.Type), member.Read(value)!, depth);
            else
                WriteValue(member.Read(value), member.Type, depth);
        }
    }

    private void WriteItems(ContentShape shape, object value, int depth)
    {
        // Memory<T> and ReadOnlyMemory<T> are the only collections that don't implement IEnumerable, so they are copied to an array.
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

    /// <summary>Appends items in braces, sorted by their texts, so that equal sets get the same text.</summary>
    /// <param name="write">Appends one item to <paramref name="text"/>.</param>
    public static void WriteSet(StringBuilder text, IEnumerable items, Action<object?> write)
    {
        // The end of the buffer serves as scratch space: each item is written there, copied out, and removed again.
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
