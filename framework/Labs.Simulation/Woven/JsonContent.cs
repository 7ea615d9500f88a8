using System.Collections.Frozen;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Makes sure that submissions pass only data to System.Text.Json.</summary>
/// <remarks>Students may use System.Text.Json, because existing solutions do. But it writes all public members of any object. For a task,
/// one of them is its number, which depends on earlier work in the process. The weaver adds calls to this class when it loads a submission.
/// The compiler's rule LABS006 checks the types in the sources, but type arguments are known only here.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JsonContent
{
    private static readonly FrozenSet<Type> Leaves = FrozenSet.ToFrozenSet(
    [
        typeof(decimal), typeof(string), typeof(Half), typeof(Int128), typeof(UInt128), typeof(DateTime), typeof(DateTimeOffset),
        typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan), typeof(Guid), typeof(Version), typeof(byte[]), typeof(Memory<byte>),
        typeof(ReadOnlyMemory<byte>), typeof(JsonElement), typeof(JsonDocument), typeof(JsonNode), typeof(JsonObject),
        typeof(JsonArray), typeof(JsonValue),
    ]);

    /// <summary>Checks the type argument of a call to System.Text.Json.</summary>
    /// <typeparam name="T">The type argument.</typeparam>
    /// <exception cref="MessageException">A value of this type could hold more than data.</exception>
    public static void Check<T>()
    {
        if (Known<T>.Problem is { } problem) throw new MessageException(problem);
    }

    /// <summary>Refuses a call to System.Text.Json that takes a type as a value.</summary>
    /// <exception cref="MessageException">Always.</exception>
    public static void Refuse() =>
        throw new MessageException(
            "The type can't be passed to System.Text.Json as a value; write it in angle brackets, as in Serialize<Note>(note).");

    private static string? Find(Type type, HashSet<Type> seen)
    {
        if (IsLeaf(type) || !seen.Add(type)) return null;
        if (Nullable.GetUnderlyingType(type) is { } inner) return Find(inner, seen);
        if (typeof(Delegate).IsAssignableFrom(type)) return type.Name;
        return Content(type) is not { } content ? type.Name : content.Kind switch
        {
            JsonTypeInfoKind.Enumerable => content.ElementType is { } element ? Find(element, seen) : type.Name,
            JsonTypeInfoKind.Dictionary => (content.KeyType is { } key ? Find(key, seen) : null)
                ?? (content.ElementType is { } value ? Find(value, seen) : type.Name),
            JsonTypeInfoKind.Object when IsOwn(type) => FindMember(content, seen),
            _ => type.Name,
        };
    }

    private static JsonTypeInfo? Content(Type type)
    {
        try
        {
            return JsonSerializerOptions.Default.GetTypeInfo(type);
        }
        catch (Exception error) when (error is InvalidOperationException or NotSupportedException)
        {
            return null;
        }
    }

    private static string? FindMember(JsonTypeInfo content, HashSet<Type> seen)
    {
        foreach (var member in Members(content))
        {
            if (Find(member.PropertyType, seen) is { } found) return $"{content.Type.Name}.{member.Name} ({found})";
        }

        var kinds = content.PolymorphismOptions;
        return FindNamesake(content, "") ?? kinds?.DerivedTypes
            .Select(derived => Find(derived.DerivedType, seen)
                ?? FindNamesake(Content(derived.DerivedType), kinds.TypeDiscriminatorPropertyName))
            .FirstOrDefault(found => found is not null);
    }

    private static IEnumerable<JsonPropertyInfo> Members(JsonTypeInfo content) =>
        content.Properties.Where(member => member.Get is not null || member.Set is not null);

    // Some options ignore case, or write names such as last_term. Then two such names are an error. System.Text.Json throws the same
    // exception object to all servers and in all runs, so they could leave notes in its stack trace.
    private static string? FindNamesake(JsonTypeInfo? content, string discriminator)
    {
        if (content is null) return null;
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { Bare(discriminator) };
        return Members(content).FirstOrDefault(member => !names.Add(Bare(member.Name))) is { } second
            ? $"{content.Type.Name}.{second.Name} (apart from case and underscores, this name occurs twice)"
            : null;
    }

    private static string Bare(string name) =>
        name.Replace("_", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal);

    private static bool IsLeaf(Type type) =>
        (type.IsPrimitive && type != typeof(nint) && type != typeof(nuint)) || type.IsEnum || Leaves.Contains(type);

    // Excludes all types that derive from types of the base library, except tuples and key/value pairs.
    private static bool IsOwn(Type type)
    {
        if (type.IsGenericType && type.Namespace is "System" or "System.Collections.Generic"
            && type.Name.Split('`')[0] is "ValueTuple" or "Tuple" or "KeyValuePair")
            return true;
        for (var at = type; at is not null && at != typeof(object) && at != typeof(ValueType); at = at.BaseType)
        {
            if (at.Assembly == typeof(object).Assembly || at.Namespace?.Split('.')[0] == "System") return false;
        }

        return type != typeof(object);
    }

    private static class Known<T>
    {
        public static readonly string? Problem = Find(typeof(T), []) is { } found
            ? $"{found} can't be converted to JSON, because it can expose the state of the process; use records of numbers, strings and lists, "
                + "and JsonElement instead of object."
            : null;
    }
}
