using System.Collections;
using System.Reflection;

namespace Labs.Checking.Models;

/// <summary>A part of a value, such as a field or property, that counts when the checker compares a model's states or results by
/// content.</summary>
/// <remarks>The checker compares values by texts that list the parts in order, such as <c>Point(1, 2)</c>. The static members select the
/// parts of a type for its <see cref="ContentShape"/>. History files store the texts, so the selection and its order must stay stable.
/// Reflection promises no order, so members are sorted by metadata token, which is their declaration order.</remarks>
/// <param name="Type">The part's declared type, which decides how the part is compared in turn.</param>
/// <param name="Read">Gets the part from the value that contains it.</param>
internal sealed record ContentMember(Type Type, Func<object, object?> Read)
{
    private const BindingFlags OwnInstanceMembers =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public static ContentMember MessageOfException { get; } = new(typeof(string), error => ((Exception)error).Message);

    /// <summary>The dimensions of an array such as <c>int[,]</c>, whose items alone don't tell 2 by 3 from 3 by 2.</summary>
    public static ContentMember LengthsOfArray { get; } = new(typeof(int[]), array => LengthsOf((Array)array));

    /// <summary>Lists the fields to compare, including private ones, beginning with those of the topmost base class.</summary>
    public static IEnumerable<ContentMember> FieldsOf(TypeFamily family, ContentKind kind)
    {
        if (kind == ContentKind.Simple) return [];

        // In a collection or an exception, the fields of .NET's own (library) classes are implementation details, such as a capacity.
        bool skipsLibraryFields = kind.IsCollection() || family.IsException;
        var owners = TypeFamily.ClassesOf(family.Type).Where(owner => !(skipsLibraryFields && TypeOrigin.IsLibrary(owner)));
        FieldInfo[] fields = [.. owners.SelectMany(owner => owner.GetFields(OwnInstanceMembers).OrderBy(field => field.MetadataToken))];
        if (fields is [var only] && HoldsOnlyItems(family, only)) return [];
        return fields.Select(field => new ContentMember(field.FieldType, field.GetValue));
    }

    /// <summary>Lists the properties of an interface, or the abstract properties of a class, including inherited ones.</summary>
    /// <remarks>Of the properties that .NET declares, only <c>IGrouping.Key</c> is included. Others, such as <c>Count</c>, add nothing
    /// to the items.</remarks>
    public static IEnumerable<ContentMember> AbstractPropertiesOf(TypeFamily family) => family.Supertypes
        // Supertypes includes the type itself. For a class, keep only the classes, and skip the interfaces that it implements.
        .Where(owner => owner.IsInterface == family.Type.IsInterface)
        .Where(owner => !TypeOrigin.IsLibrary(owner) || TypeFamily.DefinitionOf(owner) == typeof(IGrouping<,>))
        .SelectMany(owner => owner.GetProperties(OwnInstanceMembers).OrderBy(property => property.MetadataToken))
        .Where(property => property.GetMethod is { IsAbstract: true } && property.GetIndexParameters().Length == 0)
        .Select(Of);

    private static ContentMember Of(PropertyInfo property) =>
        new(property.PropertyType, owner => property.GetValue(owner, BindingFlags.DoNotWrapExceptions, null, null, null));

    private static int[] LengthsOf(Array array) => [.. Enumerable.Range(0, array.Rank).Select(array.GetLength)];

    // Whether the type's only field just holds its items, which are written separately. Examples:
    // - Bag : IEnumerable<int> with a List<int> field: true, because the field would repeat the items.
    // - Bag : List<int> with a List<int> field: false, because the base class holds the items, and the field is additional content.
    private static bool HoldsOnlyItems(TypeFamily family, FieldInfo field) =>
        family.FindSupertype(typeof(IEnumerable<>)) is { } sequence
        && field.FieldType.IsAssignableTo(sequence)
        && !field.DeclaringType!.BaseType!.IsAssignableTo(typeof(IEnumerable));
}
