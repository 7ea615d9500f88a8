using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Formats an arbitrary value of a submission for traces and reports, with the elements of its collections and the members of its
/// objects, as in <c>(Term=3, Votes={1, 2})</c>.</summary>
/// <remarks>
/// <para>There are two modes. <see cref="Of"/> may call the student's <c>ToString</c>, getters and enumerators. <see cref="OfPlainData"/>
/// is for values that are recorded in the middle of a run, where calling the student's code could change that run. It looks only into types
/// that are known to be plain data.</para>
/// <para>Both depth and length are limited, so cyclic and endless structures are harmless. An instance formats a single value.</para>
/// </remarks>
/// <param name="mayRunCode">Whether formatting may run the submission's code.</param>
internal sealed class ValueText(bool mayRunCode)
{
    /// <summary>The text of a null.</summary>
    /// <remarks>The diagnosis of a failure compares recorded values with this text. <see cref="OfPlainData"/> puts strings in quotes, so
    /// the string "null" doesn't match.</remarks>
    public const string Null = "null";

    private const int DepthMax = 4;

    // Formats byte buffers as they appear in messages. The numbers are how many characters to show of a long text, bytes or JSON.
    private static readonly Notation ByteNotation = new(TextMax: 200, BytesMax: 200, StructureMax: 200);

    // The generic types of .NET that OfPlainData looks into.
    private static readonly Type[] PlainContainers =
    [
        typeof(List<>), typeof(HashSet<>), typeof(SortedSet<>), typeof(Dictionary<,>), typeof(SortedDictionary<,>), typeof(KeyValuePair<,>),
        typeof(ValueTuple<,>), typeof(ValueTuple<,,>),
    ];

    private readonly StringBuilder _text = new();

    // OfPlainData keeps more text, because a report later shortens it field by field, and so needs the last fields too.
    private int CharactersMax => mayRunCode ? 400 : 2000;

    /// <summary>Formats a value, running the submission's code where needed. Exceptions from that code reach the caller.</summary>
    public static string Of(object? value) => new ValueText(mayRunCode: true).Write(value);

    /// <summary>Formats a value without running any code of the submission. An object that would need it is shown as three dots.</summary>
    public static string OfPlainData(object? value) => new ValueText(mayRunCode: false).Write(value);

    /// <summary>Whether a type belongs to a lab's <i>contract</i>: the interfaces and data types in its <c>*.Api</c> assembly.</summary>
    public static bool IsOfContract(Type type) => type.Assembly.FullName?.Contains(".Api,", StringComparison.Ordinal) == true;

    // Whether a value of this type can be formatted without running the submission's code. Being a .NET collection is not enough, because a
    // read-only wrapper or a LINQ query could call into the submission.
    private static bool IsPlainData(Type type)
    {
        if (type.IsArray || type.IsPrimitive || type.IsEnum || type == typeof(TimeSpan) || type == typeof(decimal) || IsOfContract(type))
            return true;
        return type.IsGenericType && PlainContainers.Contains(type.GetGenericTypeDefinition());
    }

    private static bool IsSet(Type type) =>
        type.GetInterfaces().Any(known => known.IsGenericType && known.GetGenericTypeDefinition() == typeof(IReadOnlySet<>));

    private string Write(object? value)
    {
        Append(value, depth: 0);
        // AppendAll stops only after passing the limit. AtEnd cuts the text to the limit, adds "...", and closes open brackets.
        return Ellipsis.AtEnd(_text.ToString(), CharactersMax);
    }

    private void Append(object? value, int depth)
    {
        // For a collection expression such as [1, 2], the compiler generates a class, which IsPlainData would reject. Use its items.
        value = CollectionExpression.Unwrap(value);
        // The order matters: the cases that look into a value must stay below the two that write "...".
        switch (value)
        {
            case null:
                _text.Append(Null);
                break;
            // A top-level string needs no quotes here, because it is typically a label that the student displays with INode.Show.
            case string { Length: > 0 } text when mayRunCode && depth == 0:
                _text.Append(text);
                break;
            case string or char or bool or TimeSpan or DateTime or DateTimeOffset:
                // OfScalar formats these as they appear in messages, which includes the quotes around a string.
                _text.Append(Notation.OfScalar(value));
                break;
            case byte[] bytes:
                _text.Append(ByteNotation.Abbreviate(bytes));
                break;
            case ReadOnlyMemory<byte> bytes:
                _text.Append(ByteNotation.Abbreviate(bytes.Span));
                break;
            case Memory<byte> bytes:
                _text.Append(ByteNotation.Abbreviate(bytes.Span));
                break;
            case Task task:
                _text.Append(task.IsCompleted ? "completed" : "pending");
                break;
            // Elide what would need the submission's code, and what is nested too deeply. Numbers and enums are shown at any depth.
            case not null when !mayRunCode && !IsPlainData(value.GetType()):
            case not IFormattable when depth == DepthMax:
                _text.Append("...");
                break;
            case IEnumerable members when IsSet(value.GetType()):
                AppendAll('{', members.Cast<object?>().Select(member => ("", member)), '}', depth);
                break;
            case IEnumerable elements:
                AppendAll('[', elements.Cast<object?>().Select(element => ("", element)), ']', depth);
                break;
            case ITuple tuple:
                AppendAll('(', Enumerable.Range(0, tuple.Length).Select(i => ("", tuple[i])), ')', depth);
                break;
            default:
                AppendObject(value, depth);
                break;
        }
    }

    private void AppendObject(object value, int depth)
    {
        var type = value.GetType();
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>))
        {
            Append(type.GetProperty("Key")!.GetValue(value), depth);
            _text.Append(": ");
            Append(type.GetProperty("Value")!.GetValue(value), depth);
        }
        // For OfPlainData, only plain data gets here, so IFormattable selects numbers and enums.
        else if (mayRunCode ? HasCustomToString(type) : value is IFormattable)
        {
            _text.Append(value);
        }
        else
        {
            AppendAll('(', MembersOf(value), ')', depth);
        }
    }

    // Whether a type has a handwritten ToString. A record's generated ToString doesn't count, because it prints only the type of a
    // collection, and not its elements.
    private static bool HasCustomToString(Type type) =>
        type.GetMethod(nameof(ToString), Type.EmptyTypes) is { DeclaringType: { } declaring } method
        && declaring != typeof(object) && declaring != typeof(ValueType) && !method.IsDefined(typeof(CompilerGeneratedAttribute));

    // Lists the public fields and then the public properties, each in order of declaration, which is the order of their metadata tokens.
    private IEnumerable<(string Name, object? Value)> MembersOf(object value)
    {
        const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
        var type = value.GetType();
        foreach (var field in type.GetFields(Public).OrderBy(field => field.MetadataToken))
            yield return ($"{field.Name}=", field.GetValue(value));
        // Reflection can't read spans, or indexers without an index. OfPlainData reads only auto-properties, whose getters run no other
        // code.
        var properties = type.GetProperties(Public).Where(property =>
            property is { CanRead: true, PropertyType.IsByRefLike: false } && property.GetIndexParameters().Length == 0
            && (mayRunCode || property.GetMethod!.IsDefined(typeof(CompilerGeneratedAttribute))));
        foreach (var property in properties.OrderBy(property => property.MetadataToken))
            yield return ($"{property.Name}=",
                property.GetValue(value, BindingFlags.DoNotWrapExceptions, binder: null, index: null, culture: null));
    }

    private void AppendAll(char open, IEnumerable<(string Name, object? Value)> parts, char close, int depth)
    {
        _text.Append(open);
        string separator = "";
        foreach (var (name, part) in parts.TakeWhile(_ => _text.Length <= CharactersMax))
        {
            _text.Append(separator).Append(name);
            Append(part, depth + 1);
            separator = ", ";
        }

        _text.Append(close);
    }
}
