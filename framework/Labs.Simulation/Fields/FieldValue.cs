using System.Text;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>An immutable description of a value and all that it contains. Two readings share the parts that have not changed.</summary>
/// <param name="name">The name of its field, or its key or index in square brackets.</param>
/// <param name="text">The value itself, or a summary if it has parts.</param>
/// <param name="parts">Its fields or items, which have different names.</param>
internal sealed class FieldValue(string name, string text, FieldValue[] parts)
{
    private const int BytesPerCost = 1024;

    private readonly long _costOfParts = parts.Sum(part => part.Cost);
    private Dictionary<string, FieldValue>? _partsByName;

    public string Name => name;

    public string Text => text;

    public FieldValue[] Parts { get; } = parts;

    /// <summary>The number of values in this one, including itself.</summary>
    public int Size { get; } = 1 + parts.Sum(part => part.Size);

    /// <summary>The work of reading this value again, for <see cref="FieldLimits.Cost"/>.</summary>
    public long Cost => 1 + _costOfParts + ((Bytes?.Length ?? 0) / BytesPerCost);

    /// <summary>The object that was read.</summary>
    public object? Source { get; init; }

    /// <summary>Whether the object can never change, except for the content of its buffers.</summary>
    public bool IsFrozen { get; init; }

    /// <summary>A copy of the content, if the object is a buffer.</summary>
    public byte[]? Bytes { get; init; }

    /// <summary>A copy of the content, if the object is a <see cref="StringBuilder"/>.</summary>
    public string? Built { get; init; }

    /// <inheritdoc cref="FieldPath.IsTime"/>
    public bool IsTime { get; init; }

    /// <inheritdoc cref="FieldPath.IsWait"/>
    public bool IsWait { get; init; }

    /// <summary>Whether some of its content was left out.</summary>
    public bool IsCut { get; init; }

    /// <summary>Returns the whole content of a string, a builder, or a buffer that encodes a text; null for other values.</summary>
    public string? ReadContent() => Source as string ?? Built ?? (Notation.IsText(Bytes) ? Encoding.UTF8.GetString(Bytes!) : null);

    /// <summary>Returns the part with a name; null if there is none. It is fastest if the part has the expected index.</summary>
    public FieldValue? Find(string partName, int expectedIndex)
    {
        if (expectedIndex < Parts.Length && Parts[expectedIndex].Name == partName)
            return Parts[expectedIndex];
        _partsByName ??= Parts.ToDictionary(part => part.Name);
        return _partsByName.GetValueOrDefault(partName);
    }

    /// <summary>Whether this is certainly the description of an object, which then needn't be read again.</summary>
    public bool StillDescribes(object? value) => IsFrozen && ReferenceEquals(Source, value) && HasSameBytes();

    /// <summary>Returns the value with all of its parts, for the key of a dictionary.</summary>
    public string OnOneLine() =>
        Parts.Length == 0 ? text : $"{FieldText.KindIn(text)}({string.Join(", ", Parts.Select(part => part.OnOneLine()))})";

    private bool HasSameBytes()
    {
        if (Bytes is not null)
            return FieldText.BytesOf(Source!).SequenceEqual(Bytes);
        foreach (var part in Parts)
        {
            if (!part.HasSameBytes())
                return false;
        }

        return true;
    }
}
