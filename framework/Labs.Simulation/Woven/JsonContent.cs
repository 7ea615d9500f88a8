using System.Collections.Frozen;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Makes sure that a submission passes only plain data to System.Text.Json, so that serializing can't make its runs
/// unrepeatable.</summary>
/// <remarks>
/// <para>Students may use System.Text.Json, because existing solutions do. But it writes all public members of any object, and some of
/// these expose the state of the process. For example, a task's <c>Id</c> depends on how many tasks came before it.</para>
/// <para>The analyzer rule LABS006 checks the types that appear in the source, but in generic code the actual type is known only at run
/// time. So Labs rewrites (<i>weaves</i>) a submission's compiled code to call this class first. It walks the type as the serializer would,
/// and accepts only known scalars, collections, and the student's or the lab's own types that consist of these. Keep it consistent with the
/// analyzer's <c>JsonTypes</c>.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JsonContent
{
    // The types, besides primitives and enums, that are accepted without looking inside.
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
        if (CheckResult<T>.Problem is { } problem) throw new MessageException(problem);
    }

    /// <summary>Refuses an overload of System.Text.Json that takes a <see cref="Type"/> argument, which can't be passed to
    /// <see cref="Check"/>.</summary>
    /// <exception cref="MessageException">Always.</exception>
    public static void Refuse() =>
        throw new MessageException(
            "The type can't be passed to System.Text.Json as a value; write it in angle brackets, as in Serialize<Note>(note).");

    // Returns null if a type is acceptable, and otherwise names the offending part, such as "Note.Pending (Task)". The other Find methods
    // do likewise. A type that was already seen is skipped, so that recursive types end the walk.
    private static string? FindProblem(Type type, HashSet<Type> seen)
    {
        if (IsLeaf(type) || !seen.Add(type)) return null;
        if (Nullable.GetUnderlyingType(type) is { } inner) return FindProblem(inner, seen);
        if (typeof(Delegate).IsAssignableFrom(type)) return type.Name;
        return TypeInfoOf(type) is not { } info ? type.Name : info.Kind switch
        {
            JsonTypeInfoKind.Enumerable => info.ElementType is { } element ? FindProblem(element, seen) : type.Name,
            JsonTypeInfoKind.Dictionary => (info.KeyType is { } key ? FindProblem(key, seen) : null)
                ?? (info.ElementType is { } value ? FindProblem(value, seen) : type.Name),
            JsonTypeInfoKind.Object when IsUserTypeOrTuple(type) => FindInMembers(info, seen),
            _ => type.Name,
        };
    }

    // Returns the serializer's own description of a type; null if the serializer rejects the type.
    private static JsonTypeInfo? TypeInfoOf(Type type)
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

    // Checks the members of an object, and the subclasses that it declares with [JsonDerivedType].
    private static string? FindInMembers(JsonTypeInfo info, HashSet<Type> seen)
    {
        foreach (var member in Members(info))
        {
            if (FindProblem(member.PropertyType, seen) is { } found) return $"{info.Type.Name}.{member.Name} ({found})";
        }

        var polymorphism = info.PolymorphismOptions;
        return FindNameCollision(info, discriminator: "") ?? polymorphism?.DerivedTypes
            .Select(derived => FindProblem(derived.DerivedType, seen)
                ?? FindNameCollision(TypeInfoOf(derived.DerivedType), polymorphism.TypeDiscriminatorPropertyName))
            .FirstOrDefault(found => found is not null);
    }

    // A member without any accessor, such as one with [JsonIgnore], is never read or written.
    private static IEnumerable<JsonPropertyInfo> Members(JsonTypeInfo info) =>
        info.Properties.Where(member => member.Get is not null || member.Set is not null);

    // Finds two members whose JSON names could collide, because some options ignore case, or turn LastTerm into last_term. After such a
    // collision, System.Text.Json throws the same cached exception object to all servers and in all runs. They could then pass data to each
    // other through its stack trace.
    // The discriminator is the extra JSON property that names a subclass, such as "$type". It is empty if there is no such property.
    private static string? FindNameCollision(JsonTypeInfo? info, string discriminator)
    {
        if (info is null) return null;
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { Bare(discriminator) };
        return Members(info).FirstOrDefault(member => !names.Add(Bare(member.Name))) is { } second
            ? $"{info.Type.Name}.{second.Name} (apart from case and underscores, this name occurs twice)"
            : null;
    }

    private static string Bare(string name) =>
        name.Replace("_", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal);

    private static bool IsLeaf(Type type) =>
        (type.IsPrimitive && type != typeof(nint) && type != typeof(nuint)) || type.IsEnum || Leaves.Contains(type);

    // Whether an object may be checked member by member. Types of .NET, and types derived from them, may expose the state of the process,
    // so of these only tuples and key/value pairs qualify. 'object' doesn't, because it could hold anything.
    private static bool IsUserTypeOrTuple(Type type)
    {
        // The name of a generic type ends with its number of type parameters, as in "Tuple`2".
        if (type.IsGenericType && type.Namespace is "System" or "System.Collections.Generic"
            && type.Name.Split('`')[0] is "ValueTuple" or "Tuple" or "KeyValuePair")
            return true;
        for (var level = type; level is not null && level != typeof(object) && level != typeof(ValueType); level = level.BaseType)
        {
            if (level.Assembly == typeof(object).Assembly || level.Namespace?.Split('.')[0] == "System") return false;
        }

        return type != typeof(object);
    }

    // Caches the result for each type. Problem is the message for the student, or null if the type is acceptable.
    private static class CheckResult<T>
    {
        public static readonly string? Problem = FindProblem(typeof(T), []) is { } found
            ? $"{found} can't be converted to JSON, because it can expose the state of the process; use records of numbers, strings and lists, "
                + "and JsonElement instead of object."
            : null;
    }
}
