using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>The fallback for <see cref="ContentText"/>: writes a value as text by its run-time types, where the declared types don't say
/// what to compare.</summary>
/// <remarks>
/// <para>The checker compares a model's states and results by their texts, such as <c>Cart([2, 1], {"a", "b"})</c>. This writer shows all
/// fields of an object, including private ones, but only the items of a collection. It sorts the items of a set or dictionary by their
/// texts. It throws for a value that is not <i>plain data</i>: one with a delegate, a <c>Type</c>, a task or a cycle.</para>
/// <para>History files from release 1.4.0 have all of their results in this format, and must still pass. So the output must never change,
/// even where it differs from that of <see cref="ContentText"/>.</para>
/// </remarks>
/// <param name="writeString">Appends a string or character: quoted for readers, or in a cheaper form if the text is only hashed.</param>
internal sealed class RuntimeContentText(StringBuilder text, Action<StringBuilder, string> writeString)
{
    private const BindingFlags OwnInstanceFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] SetTypes =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> FieldsByType = new();

    /// <summary>Returns the text of a value.</summary>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public static string Of(object? value, Type declared)
    {
        var text = new StringBuilder();
        new RuntimeContentText(text, ContentText.Quote).Write(value, declared);
        return text.ToString();
    }

    /// <summary>Whether this class would write the value as the given text. False if the value is not plain data.</summary>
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

    /// <summary>Appends the text of a value.</summary>
    /// <param name="declared">The declared type, or null if unknown. It matters only if it is an interface, and then decides whether a
    /// collection is a set. For example, a <c>SortedSet</c> declared as <c>IEnumerable</c> is written as a list.</param>
    /// <param name="depth">How deeply the value is nested.</param>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public void Write(object? value, Type? declared, int depth = 0)
    {
        if (value is not null) RefuseDelegateOrCycle(value, depth);
        switch (value)
        {
            case null: text.Append("null"); break;
            case bool flag: text.Append(flag ? "true" : "false"); break;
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

    // Visited objects are not tracked, so a cycle shows up as excessive depth.
    private static void RefuseDelegateOrCycle(object value, int depth)
    {
        if (depth > ContentText.DepthMax)
            throw new InvalidOperationException($"a value of the type {NameOf(value)} contains itself, or is nested more than {ContentText.DepthMax} deep; use a collection, or define its equality with CompareBy");
        if (value is Delegate or Type or Task)
            throw new InvalidOperationException($"Labs can't compare the type {NameOf(value)}; use a record or a collection, or define its equality with CompareBy");
    }

    // Drops the arity from a generic type's name, as in "Box`1".
    private static string NameOf(object value) => value.GetType().Name.Split('`')[0];

    // "G29" drops trailing zeros, so that 1.0 equals 1.00. "O" keeps the fractions of a second, which the default format loses.
    private static string? FormatOf(IFormattable value) => value switch
    {
        decimal => "G29",
        DateTime or DateTimeOffset => "O",
        _ => null,
    };

    private static bool IsSet(Type type) =>
        type.GetInterfaces().Append(type)
            .Any(candidate => candidate.IsGenericType && SetTypes.Contains(candidate.GetGenericTypeDefinition()));

    // Lists the fields of base classes first. Reflection promises no order, so sort by metadata token, which is the declaration order.
    private static FieldInfo[] FieldsOf(Type? type) =>
        type is null ? [] : [.. FieldsOf(type.BaseType), .. type.GetFields(OwnInstanceFields).OrderBy(field => field.MetadataToken)];

    private void WriteItems(char open, IEnumerable items, char close, int depth)
    {
        text.Append(open);
        foreach (var (index, item) in items.Cast<object?>().Index())
        {
            if (index > 0) text.Append(", ");
            Write(item, declared: null, depth + 1);
        }

        text.Append(close);
    }

    // Writes an object as Point(1, 2), but a dictionary's entry as "a": 1.
    private void WriteFields(object value, int depth)
    {
        var type = value.GetType();
        bool isPair = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
        if (!isPair) text.Append(NameOf(value)).Append('(');
        foreach (var (index, field) in FieldsByType.GetOrAdd(type, FieldsOf).Index())
        {
            if (index > 0) text.Append(isPair ? ": " : ", ");
            Write(field.GetValue(value), field.FieldType, depth + 1);
        }

        if (!isPair) text.Append(')');
    }
}
