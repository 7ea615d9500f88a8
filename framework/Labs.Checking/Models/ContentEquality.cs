using System.Collections.Concurrent;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>Decides when two states or two results of a <see cref="Model{TState}"/> are equal, by turning each into a canonical
/// text.</summary>
/// <remarks>
/// <para><c>Equals</c> won't do, because it compares collections by reference. So <see cref="ContentText"/> writes a value's content,
/// guided by its declared type: an array and a list that are both declared as <c>IReadOnlyList&lt;int&gt;</c> give <c>[1, 2]</c>. The
/// model's author can override this for a type with <c>CompareBy</c>. That takes a function from a value to its content, and not a
/// comparer, because the search needs a hash of each state, and messages and history files need its text.</para>
/// <para>In two cases, <see cref="RuntimeContentText"/> takes over, and goes by run-time types. The first is a result whose declared type
/// has an <i>opaque</i> part: a type that doesn't reveal its content, such as <c>StringBuilder</c>. The second is any value that turns out
/// to hold a delegate or a cycle. The fallback skips the fields of collections, which may avoid the delegate or cycle, and otherwise
/// throws. It also ignores <c>CompareBy</c>, so the author gets a warning in both cases.</para>
/// </remarks>
internal sealed class ContentEquality
{
    // Bounds the walk over a type's parts, which can be endless, as for a Nest<T> with a field of type Nest<List<T>>.
    private const int TypesMax = 1000;

    // Caches FindOpaque. The answers depend on Stated and are never invalidated, so Stated must be complete before the first lookup.
    private readonly ConcurrentDictionary<Type, Type?> _opaqueParts = new();

    /// <summary>The author's <c>CompareBy</c> overrides: for each type, the function that returns the content to compare instead.</summary>
    public Dictionary<Type, ContentMember> Overrides { get; } = [];

    /// <summary>The declared type of the last value in which <see cref="ContentText"/> met a delegate or a cycle, kept for
    /// <see cref="Warnings"/>; null if it has met none.</summary>
    public Type? TypeWithDelegateOrCycle { get; set; }

    /// <summary>Returns the text of a value. Two values of a declared type are equal if their texts are.</summary>
    /// <exception cref="InvalidOperationException">The value holds a delegate or a cycle that the fallback can't avoid.</exception>
    public string TextOf(object? value, Type declared)
    {
        var text = new StringBuilder();
        new ContentText(this, text, ContentText.Quote).Write(value, declared);
        return text.ToString();
    }

    /// <summary>Returns the text of a result, which goes by run-time types if the declared type has an opaque part.</summary>
    /// <remarks>States don't need this care. A result with the wrong text can change the verdict, but if equal states seem to differ, the
    /// check only takes longer.</remarks>
    /// <exception cref="InvalidOperationException">The value holds a delegate or a cycle that the fallback can't avoid.</exception>
    public string TextOfResult(object? value, Type declared) =>
        OpaquePartOf(declared) is null ? TextOf(value, declared) : RuntimeContentText.Of(value, declared);

    /// <summary>Tells the model's author which results and values need the fallback, and how to avoid that.</summary>
    public IEnumerable<string> Warnings(IEnumerable<(string Name, Type Result)> operations)
    {
        foreach (var (operation, result) in operations)
        {
            if (OpaquePartOf(result) is not { } opaque) continue;
            string name = ContentShape.Of(opaque).Name;
            yield return $"the result of '{operation}' contains the type {name}, so it is compared by its private fields, and a right answer "
                + $"may fail. Use a record or a collection, or define its equality with CompareBy(({name} value) => ...).";
        }

        if (TypeWithDelegateOrCycle is { } declared)
        {
            yield return $"a value of the type {ContentShape.Of(declared).Name} contains a delegate or a cycle, so only the items of its "
                + "collections are compared. Define its equality with CompareBy.";
        }
    }

    private Type? OpaquePartOf(Type type) => _opaqueParts.GetOrAdd(type, static (type, self) => self.FindOpaque(type, []), this);

    /// <summary>Searches a type and its parts depth-first, and returns the first opaque type; null if there is none.</summary>
    private Type? FindOpaque(Type type, HashSet<Type> seen)
    {
        if (seen.Contains(type) || seen.Count > TypesMax || type.IsGenericParameter) return null;
        seen.Add(type);
        var shape = ContentShape.Of(type);
        // With an override, only the type that its function returns matters. If that is the same type again, inspect it as usual.
        if (Overrides.TryGetValue(shape.Type, out var content) && content.Type != shape.Type) return FindOpaque(content.Type, seen);
        if (IsOpaque(type, shape)) return type;
        var opaque = PartsOf(shape).Select(part => FindOpaque(part, seen)).FirstOrDefault(part => part is not null);

        // If the opaque part is inside a .NET struct, report the struct. The author wrote that type, and wouldn't recognize the type of one
        // of its private fields.
        return opaque is not null && IsLibraryTypeComparedByFields(shape) ? shape.Type : opaque;
    }

    private static bool IsOpaque(Type type, ContentShape shape)
    {
        if (type.IsAssignableTo(typeof(Delegate))) return true;

        // The private fields of a .NET class, such as StringBuilder, can differ between equal values. A .NET struct is judged by its fields
        // instead, and "object" stands for the value's run-time class.
        if (IsLibraryTypeComparedByFields(shape)) return type.IsClass && type != typeof(object);

        // An interface without properties or known implementations (Cases) says nothing about its values. If such an interface had
        // properties, it would not be open.
        return shape is { IsOpen: true, Type.IsInterface: true, Family.Cases: [] };
    }

    // Whether this is a class or struct of .NET that has no special treatment, and so would be compared field by field.
    private static bool IsLibraryTypeComparedByFields(ContentShape shape) =>
        shape.Kind == ContentKind.Record && TypeOrigin.IsLibrary(shape.Type) && !shape.Family.IsException;

    // Lists the types of the members, of a collection's items, and of the known subclasses if those are told apart.
    private static IEnumerable<Type> PartsOf(ContentShape shape) =>
        shape.Members.Select(member => member.Type).Append(shape.Item).Concat(shape.IsOpen ? shape.Family.Cases : []).OfType<Type>();
}
