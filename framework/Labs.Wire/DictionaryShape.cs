using System.Collections.Immutable;
using MessagePack;

namespace Labs.Wire;

/// <summary>Serializes and describes any supported dictionary type, as a MessagePack map with the entries in enumeration order.</summary>
/// <remarks>The dictionary's class and comparer are not sent. Reading creates a standard dictionary with the default comparer.</remarks>
/// <param name="form">The class that reading creates. It must be assignable to <typeparamref name="TDictionary"/>.</param>
/// <param name="check">Refuses a dictionary whose copy would behave differently; null if the declared type is exempt from that
/// check.</param>
/// <param name="item">Serializes the values.</param>
internal sealed class DictionaryShape<TDictionary, TKey,
    TValue>(WireForm form, CollectionCopyCheck? check, Shape<TKey> key, Shape<TValue> item)
    : Shape<TDictionary?>
    where TDictionary : class, IEnumerable<KeyValuePair<TKey, TValue>>
    where TKey : notnull
{
    internal override void Write(ref ContentWriter writer, TDictionary? value)
    {
        if (value is null)
        {
            writer.AddSize(1).WriteNil();
            return;
        }

        // The check must come first. An IDictionary need not implement IReadOnlyCollection, but every class that passes the check does.
        check?.ThrowIfCopyDiffers(value);
        int count = value is Dictionary<TKey, TValue> plain ? plain.Count : ((IReadOnlyCollection<KeyValuePair<TKey, TValue>>)value).Count;
        int written = 0;
        writer.AddSize(4).WriteMapHeader(count);
        foreach (var (entryKey, entryValue) in value)
        {
            key.Write(ref writer, entryKey ?? throw new ContentException("has an entry without a key"));
            item.Write(ref writer, entryValue);
            written++;
        }

        // A student's own dictionary class may report a wrong Count, and then the header that was written above would corrupt the bytes.
        if (written != count)
            throw new ContentException($"has a Count of {count}, but {written} entries; correct its Count.");
    }

    internal override TDictionary? Read(ref MessagePackReader reader)
    {
        if (reader.TryReadNil())
            return null;
        int count = reader.ReadMapHeader();
        IDictionary<TKey, TValue> dictionary =
            form == WireForm.Dictionary ? new Dictionary<TKey, TValue>(count) : new SortedDictionary<TKey, TValue>();
        for (int i = 0; i < count; i++)
        {
            var entryKey = key.Read(ref reader) ?? throw new ContentException("an entry has no key");
            dictionary[entryKey] = item.Read(ref reader);
        }

        // Duplicate keys normally mean that the bytes are invalid. But an unchecked dictionary may have had its own comparer, which told
        // apart keys that are equal here. Then the last entry wins.
        if (check is not null && dictionary.Count != count)
            throw new ContentException("a dictionary has two equal keys");
        return (TDictionary)(form == WireForm.ImmutableSortedDictionary ? dictionary.ToImmutableSortedDictionary() : dictionary);
    }

    internal override void Describe(TDictionary? value, DescriptionBuilder text)
    {
        if (value is null)
            text.Append("null");
        else
            text.AppendEntries(value, key, item);
    }
}
