using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Formats any value of a submission, with the elements of its collections.</summary>
internal sealed class ValueText(bool mayRunCode)
{
    /// <summary>The text of a null. Fields and results show strings in quotes, so no string looks like it there.</summary>
    public const string Null = "null";

    private const int DepthMax = 4;

    private static readonly Notation Buffers = new(TextMax: 200, BytesMax: 200, StructureMax: 200);

    private static readonly Type[] Containers =
    [
        typeof(List<>), typeof(HashSet<>), typeof(SortedSet<>), typeof(Dictionary<,>), typeof(SortedDictionary<,>), typeof(KeyValuePair<,>),
        typeof(ValueTuple<,>), typeof(ValueTuple<,,>),
    ];

    private readonly StringBuilder _text = new();

    // A report shortens data field by field, so it needs the last fields, too.
    private int CharactersMax => mayRunCode ? 400 : 2000;

    public static string Of(object? value) => new ValueText(mayRunCode: true).Write(value);

    /// <summary>Formats a value without running any code of the submission. An object that would need it is shown as three dots.</summary>
    public static string OfData(object? value) => new ValueText(mayRunCode: false).Write(value);

    public static bool IsOfContract(Type type) => type.Assembly.FullName?.Contains(".Api,", StringComparison.Ordinal) == true;

    // A wrapper or a query of the base library could call the submission, so only real collections count.
    private static bool IsData(Type type)
    {
        if (type.IsArray || type.IsPrimitive || type.IsEnum || type == typeof(TimeSpan) || type == typeof(decimal) || IsOfContract(type))
            return true;
        return type.IsGenericType && Containers.Contains(type.GetGenericTypeDefinition());
    }

    private static bool IsSet(Type type) =>
        type.GetInterfaces().Any(known => known.IsGenericType && known.GetGenericTypeDefinition() == typeof(IReadOnlySet<>));

    private string Write(object? value)
    {
        Append(value, 0);
        return Ellipsis.AtEnd(_text.ToString(), CharactersMax);
    }

    private void Append(object? value, int depth)
    {
        value = CollectionExpression.Unwrap(value);
        switch (value)
        {
            case null:
                _text.Append(Null);
                break;
            // What a student shows as a string is a label, and needs no quotes.
            case string { Length: > 0 } text when mayRunCode && depth == 0:
                _text.Append(text);
                break;
            case string or char or bool or TimeSpan or DateTime or DateTimeOffset:
                _text.Append(Notation.OfScalar(value));
                break;
            case byte[] bytes:
                _text.Append(Buffers.Short(bytes));
                break;
            case ReadOnlyMemory<byte> bytes:
                _text.Append(Buffers.Short(bytes.Span));
                break;
            case Memory<byte> bytes:
                _text.Append(Buffers.Short(bytes.Span));
                break;
            case Task task:
                _text.Append(task.IsCompleted ? "completed" : "pending");
                break;
            case not null when !mayRunCode && !IsData(value.GetType()):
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
        else if (mayRunCode ? HasOwnText(type) : value is IFormattable)
        {
            _text.Append(value);
        }
        else
        {
            AppendAll('(', MembersOf(value), ')', depth);
        }
    }

    // The text that the compiler gives a record has only the type of each collection.
    private static bool HasOwnText(Type type) =>
        type.GetMethod(nameof(ToString), Type.EmptyTypes) is { DeclaringType: { } declaring } method
        && declaring != typeof(object) && declaring != typeof(ValueType) && !method.IsDefined(typeof(CompilerGeneratedAttribute));

    private IEnumerable<(string Name, object? Value)> MembersOf(object value)
    {
        const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
        var type = value.GetType();
        foreach (var field in type.GetFields(Public).OrderBy(field => field.MetadataToken))
            yield return ($"{field.Name}=", field.GetValue(value));
        var properties = type.GetProperties(Public).Where(property =>
            property is { CanRead: true, PropertyType.IsByRefLike: false } && property.GetIndexParameters().Length == 0
            && (mayRunCode || property.GetMethod!.IsDefined(typeof(CompilerGeneratedAttribute))));
        foreach (var property in properties.OrderBy(property => property.MetadataToken))
            yield return ($"{property.Name}=", property.GetValue(value, BindingFlags.DoNotWrapExceptions, null, null, null));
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
