using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using MessagePack;

namespace Labs.Wire;

/// <summary>Serializes and describes any supported array, list, queue or set.</summary>
/// <remarks>
/// <para>The items are written in enumeration order, as a MessagePack array, or as one binary value if they are bytes. The collection's
/// class and comparer are not sent.</para>
/// <para>For speed, arrays and lists are accessed through spans and unchecked casts. These casts rely on two facts: <c>form</c> matches the
/// declared type, and <c>ImmutableArray</c> is the only supported sequence that is a struct.</para>
/// </remarks>
/// <param name="form">The class that reading creates, such as <c>List</c> for an <c>IReadOnlyList</c>. It must be assignable to
/// <typeparamref name="TSequence"/>, the type that the message declares.</param>
/// <param name="check">Refuses a collection whose received copy would behave differently, such as a case-insensitive set.</param>
/// <param name="item">Serializes one item.</param>
internal sealed class SequenceShape<TSequence, T>(WireForm form, CollectionCopyCheck check, Shape<T> item) : Shape<TSequence>
    where TSequence : IEnumerable<T>
{
    internal override void Write(ref ContentWriter writer, TSequence value)
    {
        if (IsNull(value))
        {
            // AddSize counts a nominal size toward the labs' limits, whatever the bytes written, and returns the MessagePack writer.
            writer.AddSize(1).WriteNil();
            return;
        }

        var items = Items(value, isSending: true);
        if (typeof(T) == typeof(byte))
        {
            writer.AddSize(4 + items.Length).Write(AsBytes(items));
            return;
        }

        writer.AddSize(4).WriteArrayHeader(items.Length);
        foreach (var element in items)
            item.Write(ref writer, element);
    }

    internal override TSequence Read(ref MessagePackReader reader)
    {
        if (reader.TryReadNil())
            return default!;
        if (typeof(T) == typeof(byte))
        {
            var bytes = reader.ReadBytes().GetValueOrDefault();
            object byteStorage = Allocate((int)bytes.Length, out var target);
            bytes.CopyTo(AsBytes(target));
            return FromStorage(byteStorage);
        }

        // Allocating first is safe for untrusted bytes: ReadArrayHeader refuses a count for which too few bytes remain.
        object storage = Allocate(reader.ReadArrayHeader(), out var elements);
        foreach (ref var element in elements)
            element = item.Read(ref reader);
        return FromStorage(storage);
    }

    internal override void Describe(TSequence value, DescriptionBuilder text)
    {
        if (IsNull(value))
            text.Append("null");
        else if (typeof(T) == typeof(byte))
            text.AppendBytes(AsBytes(Items(value, isSending: false)));
        else
            text.AppendItems(Items(value, isSending: false), item);
    }

    // A default ImmutableArray wraps no array, and is treated as null.
    private static bool IsNull(TSequence value) =>
        typeof(TSequence).IsValueType ? Unsafe.As<TSequence, ImmutableArray<T>>(ref value).IsDefault : value is null;

    // Reinterprets the memory, so T must be byte. The result is writable, which Read uses to fill the storage that it has just allocated.
    private static Span<byte> AsBytes(ReadOnlySpan<T> items) =>
        MemoryMarshal.CreateSpan(ref Unsafe.As<T, byte>(ref MemoryMarshal.GetReference(items)), items.Length);

    private static TSet FillSet<TSet>(TSet set, T[] items)
        where TSet : ISet<T>
    {
        foreach (var element in items)
            set.Add(element);
        return set.Count == items.Length ? set : throw new ContentException("a set has two equal items");
    }

    // Returns the items, without copying them if possible. isSending is false if they are only needed for a description.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<T> Items(TSequence value, bool isSending)
    {
        if (typeof(TSequence).IsValueType)
            return Unsafe.As<TSequence, ImmutableArray<T>>(ref value).AsSpan();
        if (form == WireForm.Array)
            return Unsafe.As<T[]>(value);
        return value switch
        {
            List<T> list => CollectionsMarshal.AsSpan(list),
            // Arrays are covariant, so this may be an array of a derived record. A writable Span would throw for such an array.
            T[] array => new ReadOnlySpan<T>(array),
            _ => Enumerate(value, isSending),
        };
    }

    private T[] Enumerate(IEnumerable<T> value, bool isSending)
    {
        if (isSending)
            check.ThrowIfCopyDiffers(value);
        // A real collection can be enumerated any number of times.
        if (typeof(TSequence) != typeof(IEnumerable<T>) || value is ICollection<T>)
            return value.ToArray();
        // Anything else may be a lazy query with side effects, so a description reuses the items that were sent.
        return isSending ? Queries<T>.Run(value) : Queries<T>.LastResult(value);
    }

    // Creates the storage to read into: a List if that is the class to create, and otherwise an array. The caller fills "items", and then
    // passes the storage to FromStorage.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private object Allocate(int count, out Span<T> items)
    {
        if (form == WireForm.List)
        {
            var list = new List<T>(count);
            CollectionsMarshal.SetCount(list, count);
            items = CollectionsMarshal.AsSpan(list);
            return list;
        }

        var array = new T[count];
        items = array;
        return array;
    }

    // Turns the filled storage into the declared type. Lists and arrays are in nearly every message, so their storage is reused as it is,
    // without a second copy, boxing or a checked cast.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private TSequence FromStorage(object storage)
    {
        if (typeof(TSequence).IsValueType)
        {
            var immutable = ImmutableCollectionsMarshal.AsImmutableArray(Unsafe.As<T[]>(storage));
            return Unsafe.As<ImmutableArray<T>, TSequence>(ref immutable);
        }

        return form is WireForm.List or WireForm.Array ? Unsafe.As<object, TSequence>(ref storage) : (TSequence)ToCollection((T[])storage);
    }

    private object ToCollection(T[] items) => form switch
    {
        WireForm.Queue => new Queue<T>(items),
        WireForm.ImmutableList => ImmutableList.Create(items),
        WireForm.HashSet => FillSet(new HashSet<T>(items.Length), items),
        WireForm.SortedSet => FillSet(new SortedSet<T>(), items),
        WireForm.ImmutableSortedSet => FillSet(ImmutableSortedSet.CreateBuilder<T>(), items).ToImmutable(),
        _ => throw new UnreachableException($"{form} is not a sequence."),
    };
}

/// <summary>Remembers what each lazy query or iterator yielded when it was last sent, so that describing it doesn't run it again.</summary>
/// <remarks>A query can have side effects, such as taking items from a queue. Messages are described only when a trial is replayed with
/// tracing. If a description ran the query a second time, the replay would differ from the original trial.</remarks>
internal static class Queries<T>
{
    private static readonly ConditionalWeakTable<IEnumerable<T>, T[]> Results = [];

    public static T[] Run(IEnumerable<T> query)
    {
        T[] result = [.. query];
        Results.AddOrUpdate(query, result);
        return result;
    }

    public static T[] LastResult(IEnumerable<T> query) => Results.TryGetValue(query, out var result) ? result : Run(query);
}
