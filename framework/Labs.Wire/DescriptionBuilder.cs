using System.Text;

namespace Labs.Wire;

/// <summary>Builds the readable text of a message or a saved state for traces and reports, and keeps that text short.</summary>
/// <remarks>
/// <para>Each type's serializer (its <i>shape</i>) has a <c>Describe</c> method, which appends a value by calling back into this class. So
/// the methods for lists and dictionaries are reentered for nested collections.</para>
/// <para>A value may be as large as a whole log. So strings and collections are abbreviated as they are appended, and <see cref="Finish"/>
/// truncates the result if it is still too long.</para>
/// <para>The code for reports in <c>Labs.Testing/Traces</c>, such as <c>RecordText</c> and <c>ShortText</c>, parses this text, including
/// markers like <c>... 59 more</c>. Change the format only together with that code.</para>
/// </remarks>
/// <param name="text">The builder to append to. Text that it already holds doesn't count toward the limit.</param>
internal sealed class DescriptionBuilder(StringBuilder text)
{
    private const int LengthMax = 400;

    // The most items or entries that a collection shows.
    private const int ItemsMax = 8;

    // How many items a long list shows from its end. It must stay below ItemsMax.
    private const int LastItems = 3;

    // The characters reserved for the end of a dictionary, such as ", ... 50 more }", and for the dots that Finish may add after it.
    private const int DictionaryEndLength = 28;

    // Quotes and shortens single values. The limits are the characters shown of a long string, of bytes that are text, and of JSON.
    private static readonly Notation LeafNotation = new(TextMax: 64, BytesMax: 32, StructureMax: 140);

    // The position in the builder at which the description must end.
    private readonly int _end = text.Length + LengthMax;
    private int _openDictionaries;

    /// <summary>Whether the text is longer than allowed, so that any more would be cut off.</summary>
    public bool IsFull => text.Length > _end;

    public void Append(string part) => text.Append(part);

    /// <summary>Appends a string value, quoted and abbreviated, whereas <see cref="Append"/> adds its argument as it is.</summary>
    public void AppendText(string value) => text.Append(LeafNotation.Abbreviate(value));

    public void AppendCharacter(char value) => text.Append(Notation.Of(value));

    public void AppendBytes(ReadOnlySpan<byte> bytes) => text.Append(LeafNotation.Abbreviate(bytes));

    /// <summary>Appends a list, and replaces the omitted items of a long list with their number, as in
    /// <c>[a, ... 59 more, x, y, z]</c>.</summary>
    public void AppendItems<T>(ReadOnlySpan<T> items, Shape<T> shape)
    {
        // A long list of primitives shows only its first items. Any other long list is usually a log, which changes at its end, so it shows
        // its first item and its last few.
        var (headCount, tailCount) = typeof(T).IsPrimitive || items.Length <= ItemsMax ? (ItemsMax, 0) : (1, LastItems);
        int skipped = items.Length - headCount - tailCount;
        text.Append('[');
        for (int i = 0; i < items.Length && !IsFull; i++)
        {
            if (i > 0)
                text.Append(", ");
            if (i == headCount && skipped > 0)
            {
                text.Append("... ").Append(skipped).Append(" more");
                i += skipped - 1;
                continue;
            }

            shape.Describe(items[i], this);
        }

        text.Append(']');
    }

    /// <summary>Appends as many of a dictionary's first entries as fit, and the number of the others, as in
    /// <c>{ 1: 5, 2: 7, ... 50 more }</c>.</summary>
    public void AppendEntries<TKey, TValue>(IEnumerable<KeyValuePair<TKey, TValue>> entries, Shape<TKey> key, Shape<TValue> value)
    {
        text.Append('{');
        _openDictionaries++;
        // Leave room to close this dictionary and every dictionary around it.
        int end = _end - (_openDictionaries * DictionaryEndLength);
        var (count, shown) = (0, 0);
        foreach (var entry in entries)
        {
            count++;
            // Omit this entry if an earlier one was omitted (count > shown + 1), or if a limit has been reached. It is still counted.
            if (count > shown + 1 || count > ItemsMax || IsFull)
                continue;
            int start = text.Length;
            text.Append(count == 1 ? " " : ", ");
            key.Describe(entry.Key, this);
            text.Append(": ");
            value.Describe(entry.Value, this);
            // If the first entry doesn't fit, try to truncate it, because it shows what the others look like. Keep its leading space.
            if (text.Length > end && count == 1)
                Truncate(start + 1, end);
            // Remove an entry that still doesn't fit.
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

    /// <summary>Truncates the description if it is too long. Call it once, after the whole value has been appended.</summary>
    public void Finish()
    {
        if (IsFull)
            Truncate(_end - LengthMax, _end);
    }

    // Shortens the text from position "start" on, so that it ends by position "end", with its quotes and brackets closed.
    private void Truncate(int start, int end)
    {
        string truncated = Ellipsis.AtEnd(text.ToString(start, text.Length - start), end - start);
        text.Length = start;
        text.Append(truncated);
    }
}
