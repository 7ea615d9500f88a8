using System.Text;

namespace Labs.Checking.Models;

/// <summary>The way in which a model compares its states and results: by their declared types, unless its author says otherwise.</summary>
internal sealed class ContentEquality
{
    // A generic type can contain ever larger instances of itself.
    private const int TypesMax = 1000;

    /// <summary>For each type whose equality the author has stated, the content that is compared in its place.</summary>
    public Dictionary<Type, ContentMember> Stated { get; } = [];

    /// <summary>Says that a type can't be compared, and what to do.</summary>
    public static string Refusal(Type type)
    {
        string name = ContentShape.Of(type).Name;
        string fix =
            type.IsAssignableTo(typeof(Exception)) ? "catch it and return a value such as an enum" : "use a record or a collection";
        return $"Labs can't compare the type {name}; {fix}, or state what counts with CompareBy(({name} value) => ...)";
    }

    /// <summary>Returns the text of a value. Two values of a declared type are equal if their texts are.</summary>
    /// <exception cref="InvalidOperationException">The value is not plain data.</exception>
    public string TextOf(object? value, Type declared)
    {
        var text = new StringBuilder();
        new ContentText(this, text, ContentText.Quote).Write(value, declared);
        return text.ToString();
    }

    /// <summary>Says why the results of an operation can't be compared; returns null if they can.</summary>
    /// <remarks>A state may contain more types than a result. If equal states seem to differ, the check only takes longer.</remarks>
    public string? Objection(string operation, Type result) =>
        FindOpaque(result, []) is { } type ? $"in the result of '{operation}', {Refusal(type)}" : null;

    private Type? FindOpaque(Type type, HashSet<Type> seen)
    {
        if (seen.Contains(type) || seen.Count > TypesMax || type.IsGenericParameter) return null;
        seen.Add(type);
        var shape = ContentShape.Of(type);
        if (Stated.TryGetValue(shape.Type, out var content) && content.Type != shape.Type) return FindOpaque(content.Type, seen);
        bool isLibrary = shape.Kind == ContentKind.Record && ContentShape.IsLibrary(shape.Type);
        // The private fields of a library's class differ between equal values.
        if (isLibrary && type.IsClass && type != typeof(object)) return type;
        if (type.IsAssignableTo(typeof(Exception)) || type.IsAssignableTo(typeof(Delegate))) return type;
        if (!isLibrary && shape is { IsOpen: true, Type.IsInterface: true, Cases: [] }) return type;
        var parts = shape.Members.Select(member => member.Type).Append(shape.Item).Concat(shape.IsOpen ? shape.Cases : []);
        var opaque = parts.OfType<Type>().Select(part => FindOpaque(part, seen)).FirstOrDefault(part => part is not null);
        return isLibrary && opaque is not null ? shape.Type : opaque;
    }
}
