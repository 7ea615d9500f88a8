using System.Collections.Concurrent;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>The way in which a model compares its states and results: by their declared types, unless its author says otherwise.</summary>
/// <remarks>
/// <para>Values are compared by their texts, which <see cref="ContentText"/> writes. <see cref="ActualContentText"/> takes over in two
/// cases: for a result whose declared type has an <i>opaque</i> part, which doesn't say what its values contain, and for any value that
/// turns out to hold a delegate or a cycle. That writer skips the fields of collections, and throws if it still meets the delegate or the
/// cycle. It ignores what the author has stated with <c>CompareBy</c>, so both cases get a warning.</para>
/// <para>To change how a type is compared, an author supplies a function that returns the content to compare. A function that compares
/// two values wouldn't do: the search needs a hash of each state, and messages and history files need its text.</para>
/// </remarks>
internal sealed class ContentEquality
{
    // A generic type can contain ever larger instances of itself.
    private const int TypesMax = 1000;

    private readonly ConcurrentDictionary<Type, Type?> _opaqueParts = new();

    /// <summary>For each type whose equality the author has stated, the content that is compared in its place.</summary>
    public Dictionary<Type, ContentMember> Stated { get; } = [];

    /// <summary>The declared type of the last value in which <see cref="ContentText"/> met a delegate or a cycle; null if no value
    /// had.</summary>
    public Type? TypeWithDelegateOrCycle { get; set; }

    /// <summary>Returns the text of a value. Two values of a declared type are equal if their texts are.</summary>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public string TextOf(object? value, Type declared)
    {
        var text = new StringBuilder();
        new ContentText(this, text, ContentText.Quote).Write(value, declared);
        return text.ToString();
    }

    /// <summary>Returns the text of a result. If its declared type doesn't say what counts, its actual classes decide.</summary>
    /// <remarks>A state needs no such care. If equal states seem to differ, the check only takes longer.</remarks>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public string TextOfResult(object? value, Type declared) =>
        OpaquePartOf(declared) is null ? TextOf(value, declared) : ActualContentText.Of(value, declared);

    /// <summary>Says which results and values are compared by their actual classes, and what to do about it.</summary>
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

    /// <summary>Returns the first opaque type among a type and all its parts; null if there is none.</summary>
    private Type? FindOpaque(Type type, HashSet<Type> seen)
    {
        if (seen.Contains(type) || seen.Count > TypesMax || type.IsGenericParameter) return null;
        seen.Add(type);
        var shape = ContentShape.Of(type);
        if (Stated.TryGetValue(shape.Type, out var content) && content.Type != shape.Type) return FindOpaque(content.Type, seen);
        if (IsOpaque(type, shape)) return type;
        var opaque = PartsOf(shape).Select(part => FindOpaque(part, seen)).FirstOrDefault(part => part is not null);

        // A warning names the library's struct, which the author has written down, and not the type of one of its private fields.
        return opaque is not null && IsLibraryRecord(shape) ? shape.Type : opaque;
    }

    private static bool IsOpaque(Type type, ContentShape shape)
    {
        if (type.IsAssignableTo(typeof(Delegate))) return true;

        // The private fields of a library's class, such as StringBuilder, differ between equal values.
        if (IsLibraryRecord(shape)) return type.IsClass && type != typeof(object);

        // An interface without properties or known implementations says nothing about its values.
        return shape is { IsOpen: true, Type.IsInterface: true, Family.Cases: [] };
    }

    private static bool IsLibraryRecord(ContentShape shape) =>
        shape.Kind == ContentKind.Record && TypeOrigin.IsLibrary(shape.Type) && !shape.Family.IsException;

    private static IEnumerable<Type> PartsOf(ContentShape shape) =>
        shape.Members.Select(member => member.Type).Append(shape.Item).Concat(shape.IsOpen ? shape.Family.Cases : []).OfType<Type>();
}
