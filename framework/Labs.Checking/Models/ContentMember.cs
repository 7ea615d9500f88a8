using System.Collections;
using System.Reflection;

namespace Labs.Checking.Models;

/// <summary>A part of a value, with its declared type.</summary>
internal sealed record ContentMember(Type Type, Func<object, object?> Read)
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public static ContentMember MessageOfException { get; } = new(typeof(string), error => ((Exception)error).Message);

    /// <summary>The length of each dimension, for an array such as <c>int[,]</c>.</summary>
    public static ContentMember LengthsOfArray { get; } = new(typeof(int[]), array => LengthsOf((Array)array));

    /// <summary>Lists the fields that count, including private ones, beginning with those of the topmost base class.</summary>
    public static IEnumerable<ContentMember> FieldsOf(TypeFamily family, ContentKind kind)
    {
        if (kind == ContentKind.Simple) return [];

        // The library's fields of a collection or an exception are its machinery, such as a capacity or a stack trace.
        bool skipsLibraryFields = kind.IsCollection() || family.IsException;
        var owners = TypeFamily.ClassesOf(family.Type).Where(owner => !(skipsLibraryFields && TypeOrigin.IsLibrary(owner)));
        FieldInfo[] fields = [.. owners.SelectMany(owner => owner.GetFields(Declared).OrderBy(field => field.MetadataToken))];
        if (fields is [var only] && HoldsOnlyItems(family, only)) return [];
        return fields.Select(field => new ContentMember(field.FieldType, field.GetValue));
    }

    /// <summary>Lists the properties of an interface, or the abstract properties of a class, including inherited ones.</summary>
    /// <remarks>Of the library's properties, only a group's key counts. Others, such as <c>Count</c>, add nothing to the items.</remarks>
    public static IEnumerable<ContentMember> AbstractPropertiesOf(TypeFamily family) => family.Supertypes
        .Where(owner => owner.IsInterface == family.Type.IsInterface)
        .Where(owner => !TypeOrigin.IsLibrary(owner) || TypeFamily.DefinitionOf(owner) == typeof(IGrouping<,>))
        .SelectMany(owner => owner.GetProperties(Declared).OrderBy(property => property.MetadataToken))
        .Where(property => property.GetMethod is { IsAbstract: true } && property.GetIndexParameters().Length == 0)
        .Select(Of);

    private static ContentMember Of(PropertyInfo property) =>
        new(property.PropertyType, owner => property.GetValue(owner, BindingFlags.DoNotWrapExceptions, null, null, null));

    private static int[] LengthsOf(Array array) => [.. Enumerable.Range(0, array.Rank).Select(array.GetLength)];

    // Whether a collection with this single field only wraps another one, like a class Bag : IEnumerable<int> around a List<int>.
    // If the class that declares the field extends a collection, that base class holds the items, and the field is further content.
    private static bool HoldsOnlyItems(TypeFamily family, FieldInfo field) =>
        family.FindSupertype(typeof(IEnumerable<>)) is { } sequence
        && field.FieldType.IsAssignableTo(sequence)
        && !field.DeclaringType!.BaseType!.IsAssignableTo(typeof(IEnumerable));
}
