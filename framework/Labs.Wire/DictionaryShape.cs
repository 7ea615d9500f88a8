using System.Collections.Immutable;
using MessagePack;

namespace Labs.Wire;

/// <summary>Serializes and describes any supported dictionary type, as a MessagePack map with the entries in enumeration order.</summary>
/// <remarks>The dictionary's class and comparer are not sent, so the receiver's copy is a standard dictionary with the default comparer.
/// <see cref="ShapeBuilder"/> calls the constructor by reflection, so the compiler won't catch a change to its parameters.</remarks>
/// <param name="form">The class that reading creates: <c>Dictionary</c>, <c>SortedDictionary</c> or <c>ImmutableSortedDictionary</c>. It
/// must be assignable to <typeparamref name="TDictionary"/>, the type that the message declares.</param>
/// <param name="check">Refuses a dictionary whose copy would behave differently, such as a case-insensitive dictionary.</param>
/// <param name="key">Serializes the keys.</param>
/// <param name="item">Serializes the values.</param>
internal sealed class DictionaryShape<TDictionary, TKey, TValue>(
    WireForm form, CollectionCopyCheck check, Shape<TKey> key, Shape<TValue> item) : Shape<TDictionary?>
    where TDictionary : class, IEnumerable<KeyValuePair<TKey, TValue>>
    where TKey : notnull
{
    // The comparer of the last dictionary that passed the check and had the class of the copy. Threads may race to set it, which is
    // harmless, because each of them stores an accepted comparer.
    private object? _acceptedComparer;

    internal override void Write(ref ContentWriter writer, TDictionary? value)
    {
        if (value is null)
        {
            // AddSize counts a nominal size toward the labs' limits, whatever the bytes written, and returns the MessagePack writer.
            writer.AddSize(1).WriteNil();
            return;
        }

        // The check must precede the cast. An IDictionary need not be an IReadOnlyCollection, but every class that passes the check is.
        ThrowIfCopyDiffers(value);
        int count = value is Dictionary<TKey, TValue> plain ? plain.Count : ((IReadOnlyCollection<KeyValuePair<TKey, TValue>>)value).Count;
        int written = 0;
        writer.AddSize(4).WriteMapHeader(count);
        foreach (var (entryKey, entryValue) in value)
        {
            // The enclosing record turns a ContentException into a full sentence, by putting the member's name before this text.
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

        // Where a key may be repeated, its last entry has won.
        if (dictionary.Count != count && !WireForms.MayRepeatKeys(ReflectedType.Of(typeof(TDictionary))))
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

    // The check uses reflection, which is slow beside writing a small dictionary. But a dictionary usually has the class of its copy, and
    // then only its comparer decides.
    private void ThrowIfCopyDiffers(TDictionary value)
    {
        object? comparer = form == WireForm.Dictionary
            ? (value as Dictionary<TKey, TValue>)?.Comparer
            : (value as SortedDictionary<TKey, TValue>)?.Comparer;
        if (comparer is not null && comparer == _acceptedComparer)
            return;
        check.ThrowIfCopyDiffers(value);
        _acceptedComparer = comparer;
    }
}
