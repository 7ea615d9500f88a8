using System.Reflection;
using System.Runtime.CompilerServices;

namespace Labs.Wire;

/// <summary>A type as a member declares it, with the names of the items of its tuples. Only descriptions use these names.</summary>
/// <param name="names">As the compiler lists them: first a tuple's own names, and then those in each type argument.</param>
internal sealed class DeclaredType(Type type, IEnumerable<string?> names)
{
    public Type Type => type;

    /// <summary>The names in all of its tuples, as the compiler lists them.</summary>
    public string?[] Names => [.. names.Take(Count(type))];

    /// <summary>The name of each item, if the type is a tuple or a pair; empty for an item without one.</summary>
    public string[] ItemNames =>
        [.. Enumerable.Range(0, Items.Length).Select(i => names.Take(OwnCount(type)).ElementAtOrDefault(i) ?? "")];

    /// <summary>The type arguments, or the type of an array's elements.</summary>
    public DeclaredType[] Arguments
    {
        get
        {
            var arguments = ArgumentsOf(type);
            return [.. arguments.Select((one, i) => new DeclaredType(one, names.Skip(OwnCount(type) + arguments.Take(i).Sum(Count))))];
        }
    }

    /// <summary>The items, if the type is a tuple or a pair.</summary>
    public DeclaredType[] Items => Arguments is { Length: > WireForms.TupleRest } all ? [.. all[..^1], .. all[^1].Items] : Arguments;

    public static DeclaredType Of(PropertyInfo member)
    {
        var names = member.GetCustomAttribute<TupleElementNamesAttribute>()?.TransformNames;
        // The list lacks a tuple that is a type argument of the record, and then its names can't be matched.
        return new(member.PropertyType, names is not null && names.Count == Count(member.PropertyType) ? names : []);
    }

    /// <summary>Finds the names of a type with which a declaration ends, such as the type of a dictionary's values.</summary>
    public static DeclaredType AtEndOf(IList<string?> names, Type type) =>
        new(type, names.Count < Count(type) ? [] : names.TakeLast(Count(type)));

    private static Type[] ArgumentsOf(Type type) => type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;

    private static int Count(Type type) => OwnCount(type) + ArgumentsOf(type).Sum(Count);

    private static int OwnCount(Type type)
    {
        if (!ReflectedType.Of(type).IsTuple)
            return 0;
        var arguments = type.GenericTypeArguments;
        return arguments.Length > WireForms.TupleRest ? WireForms.TupleRest + OwnCount(arguments[^1]) : arguments.Length;
    }
}
