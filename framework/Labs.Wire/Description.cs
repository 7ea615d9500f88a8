using System.Text;

namespace Labs.Wire;

/// <summary>A description of a value for human readers, with limited length.</summary>
internal sealed class Description(StringBuilder text)
{
    private const int LengthMax = 400;
    private const int ItemsMax = 8;
    private const int LastItems = 3;

    private static readonly Notation Leaves = new(TextMax: 64, BytesMax: 32, StructureMax: 140);

    private readonly int _end = text.Length + LengthMax;

    /// <summary>Whether the text is longer than allowed, so that any more would be cut off.</summary>
    public bool IsFull => text.Length > _end;

    public void Append(string part) => text.Append(part);

    public void AppendText(string value) => text.Append(Leaves.Short(value));

    public void AppendCharacter(char value) => text.Append(Notation.Of(value));

    public void AppendBytes(ReadOnlySpan<byte> bytes) => text.Append(Leaves.Short(bytes));

    public void AppendItems<T>(ReadOnlySpan<T> items, Shape<T> shape)
    {
        // A long list of records is usually a log, which changes at its end.
        var (first, last) = typeof(T).IsPrimitive || items.Length <= ItemsMax ? (ItemsMax, 0) : (1, LastItems);
        int skipped = items.Length - first - last;
        text.Append('[');
        for (int i = 0; i < items.Length && !IsFull; i++)
        {
            if (i > 0)
                text.Append(", ");
            if (i == first && skipped > 0)
            {
                text.Append("... ").Append(skipped).Append(" more");
                i += skipped - 1;
                continue;
            }

            shape.Describe(items[i], this);
        }

        text.Append(']');
    }

    public void AppendEntries<TKey, TValue>(IEnumerable<KeyValuePair<TKey, TValue>> entries, Shape<TKey> key, Shape<TValue> value)
    {
        text.Append('{');
        int count = 0;
        foreach (var entry in entries)
        {
            if (count++ >= ItemsMax || IsFull)
                continue;
            text.Append(count == 1 ? " " : ", ");
            key.Describe(entry.Key, this);
            text.Append(": ");
            value.Describe(entry.Value, this);
        }

        if (count > ItemsMax)
            text.Append(", ... ").Append(count - ItemsMax).Append(" more");
        text.Append(" }");
    }

    /// <summary>Cuts the text to its maximum length.</summary>
    public void Finish()
    {
        if (!IsFull)
            return;
        int start = _end - LengthMax;
        string cut = Ellipsis.AtEnd(text.ToString(start, text.Length - start), LengthMax);
        text.Length = start;
        text.Append(cut);
    }
}
