using System.Collections.Immutable;
using MessagePack;

namespace Labs.Wire;

/// <summary>The shape of any dictionary: its entries, in the order in which it lists them.</summary>
/// <param name="form">The class of a copy, which a <typeparamref name="TDictionary"/> can hold.</param>
/// <param name="check">Refuses a dictionary whose copy would behave differently; null if all are sent.</param>
internal sealed class DictionaryShape<TDictionary, TKey, TValue>(WireForm form, CopyCheck? check, Shape<TKey> key, Shape<TValue> item)
    : Shape<TDictionary?>
    where TDictionary : class, IEnumerable<KeyValuePair<TKey, TValue>>
    where TKey : notnull
{
    internal override void Write(ref ContentWriter writer, TDictionary? value)
    {
        if (value is null)
        {
            writer.Add(1).WriteNil();
            return;
        }

        // An IDictionary that passes the check has the read-only interfaces, too.
        check?.Apply(value);
        int count = value is Dictionary<TKey, TValue> plain ? plain.Count : ((IReadOnlyCollection<KeyValuePair<TKey, TValue>>)value).Count;
        int written = 0;
        writer.Add(4).WriteMapHeader(count);
        foreach (var (name, content) in value)
        {
            key.Write(ref writer, name ?? throw new ContentException("has an entry without a key"));
            item.Write(ref writer, content);
            written++;
        }

        // The Count of a student's own dictionary class may be wrong.
        if (written != count)
            throw new ContentException($"has a Count of {count}, but {written} entries; correct its Count.");
    }

    internal override TDictionary? Read(ref MessagePackReader reader)
    {
        if (reader.TryReadNil())
            return null;
        int count = reader.ReadMapHeader();
        IDictionary<TKey, TValue> made =
            form == WireForm.Dictionary ? new Dictionary<TKey, TValue>(count) : new SortedDictionary<TKey, TValue>();
        for (int i = 0; i < count; i++)
        {
            var name = key.Read(ref reader) ?? throw new ContentException("an entry has no key");
            made[name] = item.Read(ref reader);
        }

        // Without the check, the sender's comparer may have told equal keys apart.
        if (check is not null && made.Count != count)
            throw new ContentException("a dictionary has two equal keys");
        return (TDictionary)(form == WireForm.ImmutableSortedDictionary ? made.ToImmutableSortedDictionary() : made);
    }

    internal override void Describe(TDictionary? value, Description text)
    {
        if (value is null)
            text.Append("null");
        else
            text.AppendEntries(value, key, item);
    }
}
