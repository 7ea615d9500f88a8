using System.Text;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>An immutable snapshot of one value in a student's fields, including everything that the value contains.</summary>
/// <remarks>A node's whole state is a tree of these, built by <see cref="FieldReader"/>. Successive trees share their unchanged subtrees,
/// which saves memory and lets a diff skip them by comparing references.</remarks>
/// <param name="name">The field's name, or the item's key or index in square brackets.</param>
/// <param name="text">The formatted value or, for an object or a collection, a summary such as its type name or "3 items".</param>
/// <param name="parts">The value's fields or items. Their names must be unique.</param>
internal sealed class FieldValue(string name, string text, FieldValue[] parts)
{
    // Comparing this many bytes of a buffer counts as much as visiting one value.
    private const int BytesPerCost = 1024;

    private readonly long _costOfParts = parts.Sum(part => part.Cost);
    private Dictionary<string, FieldValue>? _partsByName;

    public string Name => name;

    public string Text => text;

    public FieldValue[] Parts { get; } = parts;

    /// <summary>The number of values in this subtree, including its root.</summary>
    public int Size { get; } = 1 + parts.Sum(part => part.Size);

    /// <summary>The work of reading this value again, which counts towards the run's budget for snapshots,
    /// <see cref="FieldLimits.Cost"/>.</summary>
    public long Cost => 1 + _costOfParts + ((Bytes?.Length ?? 0) / BytesPerCost);

    /// <summary>The live object that was read, which may have changed since. It is null if only a text was kept.</summary>
    public object? Source { get; init; }

    /// <summary>Whether <see cref="Source"/> is deeply immutable, apart from the content of any byte buffers in it.</summary>
    public bool IsFrozen { get; init; }

    /// <summary>A copy of the content, if the object is a buffer.</summary>
    public byte[]? Bytes { get; init; }

    /// <summary>A copy of the content, if the object is a <see cref="StringBuilder"/>.</summary>
    public string? BuilderText { get; init; }

    /// <summary>Whether the value is a time or a duration.</summary>
    public bool IsTime { get; init; }

    /// <summary>Whether the value is something that code waits for, such as a task or a channel.</summary>
    public bool IsWait { get; init; }

    /// <summary>Whether this is a placeholder for content that was left out, for example because of a size limit.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>Returns the whole content of a string, a builder, or a buffer that encodes a text; null for other values.</summary>
    public string? ReadContent() => Source as string ?? BuilderText ?? (Notation.IsText(Bytes) ? Encoding.UTF8.GetString(Bytes!) : null);

    /// <summary>Returns the part with the given name, or null. The expected index is only a hint that saves a lookup.</summary>
    public FieldValue? Find(string partName, int expectedIndex)
    {
        if (expectedIndex < Parts.Length && Parts[expectedIndex].Name == partName)
            return Parts[expectedIndex];
        _partsByName ??= Parts.ToDictionary(part => part.Name);
        return _partsByName.GetValueOrDefault(partName);
    }

    /// <summary>Pairs the parts of two snapshots of a value by their names, and leaves out the parts that both share. A part that only one
    /// snapshot has is paired with null. The parts that are gone come last.</summary>
    public static IEnumerable<(FieldValue? Before, FieldValue? Now)> DifferentParts(FieldValue? before, FieldValue? now)
    {
        foreach (var (index, part) in (now?.Parts ?? []).Index())
        {
            var old = before?.Find(part.Name, index);
            if (old != part)
                yield return (old, part);
        }

        foreach (var (index, old) in (before?.Parts ?? []).Index())
        {
            if (now?.Find(old.Name, index) is null)
                yield return (old, null);
        }
    }

    /// <summary>Whether this snapshot is certainly still accurate for an object, which then needn't be read again.</summary>
    public bool StillDescribes(object? value) => IsFrozen && ReferenceEquals(Source, value) && AreBuffersUnchanged();

    /// <summary>Formats the value with all of its parts, as in <c>(1, "a")</c>, to name an item whose key is not a scalar.</summary>
    /// <remarks>The type's name is included only for a subtype, as in <c>Command.Put("a")</c>.</remarks>
    public string OnOneLine() =>
        Parts.Length == 0 ? text : $"{FieldText.SubtypeNameIn(text)}({string.Join(", ", Parts.Select(part => part.OnOneLine()))})";

    private bool AreBuffersUnchanged()
    {
        if (Bytes is not null)
            return FieldText.BytesOf(Source!).SequenceEqual(Bytes);
        foreach (var part in Parts)
        {
            if (!part.AreBuffersUnchanged())
                return false;
        }

        return true;
    }
}
