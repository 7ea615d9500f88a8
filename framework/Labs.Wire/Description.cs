using System.Text;

namespace Labs.Wire;

/// <summary>A description of a value for human readers, with limited length.</summary>
internal sealed class Description(StringBuilder text)
{
    private const int LengthMax = 400;
    private const int TextMax = 64;
    private const int BytesMax = 32;
    private const int JsonMax = 140;

    // A cut must save more than the words that give the whole length.
    private const int SavingMin = 20;
    private const int ItemsMax = 8;
    private const int LastItems = 3;
    private readonly int _end = text.Length + LengthMax;

    /// <summary>Whether the text is longer than allowed, so that any more would be cut off.</summary>
    public bool IsFull => text.Length > _end;

    public void Append(string part) => text.Append(part);

    public void AppendText(string value)
    {
        bool isCut = value.Length > TextMax + SavingMin;
        text.Append('"');
        foreach (char c in isCut ? value[..TextMax] : value)
            AppendEscaped(c);
        text.Append('"');
        if (isCut)
            text.Append("... ").Append(value.Length).Append(" characters");
    }

    public void AppendCharacter(char value)
    {
        text.Append('\'');
        AppendEscaped(value);
        text.Append('\'');
    }

    public void AppendBytes(ReadOnlySpan<byte> bytes)
    {
        // Commands are often JSON, which needs no quotes, and can be searched if nothing is escaped.
        var start = bytes[..Math.Min(bytes.Length, JsonMax + SavingMin)];
        if (start is [(byte)'{', ..] && IsPrintable(start))
        {
            string json = Encoding.ASCII.GetString(start);
            text.Append(start.Length == bytes.Length ? json : $"{Ellipsis.AtEnd(json, JsonMax)} of {bytes.Length} bytes");
            return;
        }

        var head = bytes.Length > BytesMax + SavingMin ? bytes[..BytesMax] : bytes;
        if (IsPrintable(head))
        {
            text.Append('"');
            foreach (byte b in head)
                AppendEscaped((char)b);
            text.Append('"');
        }
        else
        {
            text.Append("0x").Append(Convert.ToHexString(head));
        }

        if (bytes.Length > head.Length)
            text.Append("... ").Append(bytes.Length).Append(" bytes");
    }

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

    private static bool IsPrintable(ReadOnlySpan<byte> bytes) => bytes.IndexOfAnyExceptInRange((byte)' ', (byte)'~') < 0;

    private void AppendEscaped(char c)
    {
        if (c is '"' or '\\')
            text.Append('\\').Append(c);
        else if (char.IsControl(c) || char.IsSurrogate(c))
            text.Append("\\u").Append(((int)c).ToString("X4"));
        else
            text.Append(c);
    }
}
