using System.Reflection;
using System.Runtime.CompilerServices;

namespace Labs.Wire;

/// <summary>Pairs a type with the names that the source code gave to its tuples' items, so that a value can be shown as
/// <c>(Term = 3, Index = 7)</c> instead of <c>(3, 7)</c>.</summary>
/// <remarks>At run time, a tuple's type has no item names. The compiler stores them on the declaring member, in one flat list for the whole
/// type, in pre-order: first a tuple's own names, and then those inside each type argument. For example,
/// <c>(List&lt;(int A, int B)&gt; Log, int Term)</c> gives <c>Log, Term, A, B</c>. This class finds the part of the list that belongs to
/// each nested type. The names never affect the encoded bytes.</remarks>
/// <param name="names">The compiler's list, from this type's first name on, with null for an unnamed item. It may go on with the names of
/// later types, and is empty if the names are unknown.</param>
internal sealed class DeclaredType(Type type, IEnumerable<string?> names)
{
    public Type Type => type;

    /// <summary>The part of the compiler's list that belongs to this type, including its nested tuples.</summary>
    public string?[] Names => [.. names.Take(Count(type))];

    /// <summary>The name of each of the <see cref="Items"/>; an empty string for an unnamed item.</summary>
    public string[] ItemNames =>
        [.. Enumerable.Range(0, Items.Length).Select(i => names.Take(OwnCount(type)).ElementAtOrDefault(i) ?? "")];

    /// <summary>The type arguments, or an array's element type, each with its own part of the names.</summary>
    public DeclaredType[] Arguments
    {
        get
        {
            var arguments = ArgumentsOf(type);
            // An argument's names come after the type's own names and those of the earlier arguments.
            return [.. arguments.Select((argument, i) =>
                new DeclaredType(argument, names.Skip(OwnCount(type) + arguments.Take(i).Sum(Count))))];
        }
    }

    /// <summary>The types of the items, if the type is a tuple or a <c>KeyValuePair</c>.</summary>
    /// <remarks>.NET keeps a tuple's first seven (<c>TupleRest</c>) items directly, and any others in a nested tuple, its last type
    /// argument. This list is flattened.</remarks>
    public DeclaredType[] Items => Arguments is { Length: > WireForms.TupleRest } all ? [.. all[..^1], .. all[^1].Items] : Arguments;

    public static DeclaredType Of(PropertyInfo member)
    {
        var names = member.GetCustomAttribute<TupleElementNamesAttribute>()?.TransformNames;
        // If a generic record is instantiated with a tuple, the compiler's list for the member has no entries for that tuple. The names
        // would then be misaligned, so they are all dropped.
        return new(member.PropertyType, names is not null && names.Count == Count(member.PropertyType) ? names : []);
    }

    /// <summary>Pairs a type with the last entries of a declaration's list of names.</summary>
    /// <remarks>The type must come last in that declaration. For example, the list <c>A, B, Term, Index</c> of
    /// <c>Dictionary&lt;(int A, int B), (int Term, int Index)&gt;</c> works for the type of the values, but not of the keys.</remarks>
    public static DeclaredType AtEndOf(IList<string?> names, Type type) =>
        new(type, names.Count < Count(type) ? [] : names.TakeLast(Count(type)));

    private static Type[] ArgumentsOf(Type type) => type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;

    // The number of entries that the type takes up in the compiler's list, including those of nested tuples.
    private static int Count(Type type) => OwnCount(type) + ArgumentsOf(type).Sum(Count);

    // The number of entries for the type's own items. Only a ValueTuple has any: one for each item, including those after the seventh.
    private static int OwnCount(Type type)
    {
        if (!ReflectedType.Of(type).IsTuple)
            return 0;
        var arguments = type.GenericTypeArguments;
        return arguments.Length > WireForms.TupleRest ? WireForms.TupleRest + OwnCount(arguments[^1]) : arguments.Length;
    }
}
