using System.Collections.Concurrent;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>The way in which a model compares its states and results: by their declared types, unless its author says otherwise.</summary>
/// <remarks>To change how a type is compared, an author supplies a function that returns the content to compare. A function that compares
/// two values wouldn't do: the search needs a hash of each state, and messages and history files need its text.</remarks>
internal sealed class ContentEquality
{
    // A generic type can contain ever larger instances of itself.
    private const int TypesMax = 1000;

    private readonly ConcurrentDictionary<Type, Type?> _opaqueParts = new();

    /// <summary>For each type whose equality the author has stated, the content that is compared in its place.</summary>
    public Dictionary<Type, ContentMember> Stated { get; } = [];

    /// <summary>The declared type of the last value that had a delegate or a cycle in a field; null if no value had.</summary>
    public Type? Irregular { get; set; }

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

        if (Irregular is { } irregular)
        {
            yield return $"a value of the type {ContentShape.Of(irregular).Name} contains a delegate or a cycle, so only the items of its "
                + "collections are compared. Define its equality with CompareBy.";
        }
    }

    private Type? OpaquePartOf(Type type) => _opaqueParts.GetOrAdd(type, static (type, self) => self.FindOpaque(type, []), this);

    private Type? FindOpaque(Type type, HashSet<Type> seen)
    {
        if (seen.Contains(type) || seen.Count > TypesMax || type.IsGenericParameter) return null;
        seen.Add(type);
        var shape = ContentShape.Of(type);
        if (Stated.TryGetValue(shape.Type, out var content) && content.Type != shape.Type) return FindOpaque(content.Type, seen);
        bool isLibrary = shape.Kind == ContentKind.Record && ContentShape.IsLibrary(shape.Type) && !shape.IsException;
        // The private fields of a library's class differ between equal values.
        if (isLibrary && type.IsClass && type != typeof(object)) return type;
        if (type.IsAssignableTo(typeof(Delegate))) return type;
        if (!isLibrary && shape is { IsOpen: true, Type.IsInterface: true, Cases: [] }) return type;
        var parts = shape.Members.Select(member => member.Type).Append(shape.Item).Concat(shape.IsOpen ? shape.Cases : []);
        var opaque = parts.OfType<Type>().Select(part => FindOpaque(part, seen)).FirstOrDefault(part => part is not null);
        return isLibrary && opaque is not null ? shape.Type : opaque;
    }
}
