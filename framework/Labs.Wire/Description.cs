using System.Text;

namespace Labs.Wire;

/// <summary>A description of a value for human readers, with limited length.</summary>
internal sealed class Description(StringBuilder text)
{
    private const int LengthMax = 400;
    private const int ItemsMax = 8;
    private const int LastItems = 3;

    // The room for the end of a dictionary, such as ", ... 50 more }", and for the dots of a cut after it.
    private const int CountLength = 28;

    private static readonly Notation Leaves = new(TextMax: 64, BytesMax: 32, StructureMax: 140);

    private readonly int _end = text.Length + LengthMax;
    private int _openDictionaries;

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

    /// <summary>Appends the first entries that fit, and counts the others.</summary>
    public void AppendEntries<TKey, TValue>(IEnumerable<KeyValuePair<TKey, TValue>> entries, Shape<TKey> key, Shape<TValue> value)
    {
        text.Append('{');
        _openDictionaries++;
        int end = _end - (_openDictionaries * CountLength);
        var (count, shown) = (0, 0);
        foreach (var entry in entries)
        {
            count++;
            if (count > shown + 1 || count > ItemsMax || IsFull)
                continue;
            int start = text.Length;
            text.Append(count == 1 ? " " : ", ");
            key.Describe(entry.Key, this);
            text.Append(": ");
            value.Describe(entry.Value, this);
            // A part of the first entry stays, because it shows what the others are like.
            if (text.Length > end && count == 1)
                Cut(start + 1, end);
            if (text.Length <= end)
                shown++;
            else
                text.Length = start;
        }

        _openDictionaries--;
        if (count > shown)
            text.Append(shown == 0 ? " ... " : ", ... ").Append(count - shown).Append(" more");
        text.Append(" }");
    }

    public void Finish()
    {
        if (IsFull)
            Cut(_end - LengthMax, _end);
    }

    private void Cut(int start, int end)
    {
        string cut = Ellipsis.AtEnd(text.ToString(start, text.Length - start), end - start);
        text.Length = start;
        text.Append(cut);
    }
}
