using System.Collections.Concurrent;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>Decides when two states or two results of a <see cref="Model{TState}"/> are equal, by turning each into a canonical
/// text.</summary>
/// <remarks>
/// <para>A lab's author writes such a model to specify a service, and the linearizability checker compares the service's results with the
/// model's. <c>Equals</c> won't do, because it compares collections by reference. So there are two writers of text:</para>
/// <list type="bullet">
/// <item><see cref="ContentText"/>, the usual writer, goes by declared types. An array and a list that are both declared as
/// <c>IReadOnlyList&lt;int&gt;</c> give <c>[1, 2]</c>. With <c>CompareBy</c>, the author can map a type to other content to write.</item>
/// <item><see cref="RuntimeContentText"/>, the <i>fallback</i>, goes by run-time types and ignores <c>CompareBy</c>. It skips the fields of
/// collections, and throws if it still meets a delegate or a cycle.</item>
/// </list>
/// <para>The fallback writes any value in which the usual writer meets a delegate or a cycle. It also writes each result whose declared
/// type has an <i>opaque</i> part: a type that doesn't reveal its content, such as <c>StringBuilder</c>. The author is warned in both
/// cases.</para>
/// <para><c>CompareBy</c> takes a function from a value to its content, and not a comparer, because the search needs a hash of each state,
/// and messages need its text. History files store the texts of results, so changing which types are opaque can change their
/// verdicts.</para>
/// </remarks>
internal sealed class ContentEquality
{
    // Bounds the walk over a type's parts, which can be endless, as for a Nest<T> with a field of type Nest<List<T>>.
    private const int TypesMax = 1000;

    // Caches FindOpaque. The answers depend on Overrides and are never invalidated, so fill Overrides before the first lookup.
    private readonly ConcurrentDictionary<Type, Type?> _opaqueParts = new();

    /// <summary>The author's <c>CompareBy</c> functions, by the type that they take.</summary>
    /// <remarks>In each entry, <c>Read</c> is the function, and <c>Type</c> is the type of the content that it returns.</remarks>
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
    /// <remarks>States need no fallback for opaque types. If equal results get different texts, the verdict can be wrong. If equal states
    /// do, the check only takes longer.</remarks>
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

        // A .NET class, such as StringBuilder, is opaque, because its private fields can differ between equal values. A .NET struct is
        // judged by its fields instead. The type "object" is not opaque, because the value's run-time class is written instead.
        if (IsLibraryTypeComparedByFields(shape)) return type.IsClass && type != typeof(object);

        // An interface is opaque if it has neither known implementations (Cases) nor anything to compare. Without Cases, IsOpen is true
        // only if the interface has no properties or items.
        return shape is { IsOpen: true, Type.IsInterface: true, Family.Cases: [] };
    }

    // Whether this is a class or struct of .NET that has no special treatment, and so would be compared field by field.
    private static bool IsLibraryTypeComparedByFields(ContentShape shape) =>
        shape.Kind == ContentKind.Record && TypeOrigin.IsLibrary(shape.Type) && !shape.Family.IsException;

    // Lists the types of the fields or properties, and of a collection's items. A value of an open type is written as its subclass, so the
    // known subclasses (Cases) are parts too.
    private static IEnumerable<Type> PartsOf(ContentShape shape) =>
        shape.Members.Select(member => member.Type).Append(shape.Item).Concat(shape.IsOpen ? shape.Family.Cases : []).OfType<Type>();
}
