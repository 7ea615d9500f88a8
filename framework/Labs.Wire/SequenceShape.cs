using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using MessagePack;

namespace Labs.Wire;

/// <summary>The shape of any array, list, queue or set: its items, in the order in which it lists them.</summary>
/// <param name="form">The class of a copy, which a <typeparamref name="TSequence"/> can hold.</param>
/// <param name="check">Refuses a collection whose copy would behave differently; null if all are sent.</param>
internal sealed class SequenceShape<TSequence, T>(WireForm form, CopyCheck? check, Shape<T> item) : Shape<TSequence>
    where TSequence : IEnumerable<T>
{
    internal override void Write(ref ContentWriter writer, TSequence value)
    {
        if (IsNull(value))
        {
            writer.Add(1).WriteNil();
            return;
        }

        var items = Items(value, isSending: true);
        if (typeof(T) == typeof(byte))
        {
            writer.Add(4 + items.Length).Write(AsBytes(items));
            return;
        }

        writer.Add(4).WriteArrayHeader(items.Length);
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
            object copy = Allocate((int)bytes.Length, out var target);
            bytes.CopyTo(AsBytes(target));
            return Complete(copy);
        }

        // The reader refuses a number of elements for which there are too few bytes.
        object storage = Allocate(reader.ReadArrayHeader(), out var elements);
        foreach (ref var element in elements)
            element = item.Read(ref reader);
        return Complete(storage);
    }

    internal override void Describe(TSequence value, Description text)
    {
        if (IsNull(value))
            text.Append("null");
        else if (typeof(T) == typeof(byte))
            text.AppendBytes(AsBytes(Items(value, isSending: false)));
        else
            text.AppendItems(Items(value, isSending: false), item);
    }

    // ImmutableArray is the only struct among the sequences.
    private static bool IsNull(TSequence value) =>
        typeof(TSequence).IsValueType ? Unsafe.As<TSequence, ImmutableArray<T>>(ref value).IsDefault : value is null;

    private static Span<byte> AsBytes(ReadOnlySpan<T> items) =>
        MemoryMarshal.CreateSpan(ref Unsafe.As<T, byte>(ref MemoryMarshal.GetReference(items)), items.Length);

    private static TSet Fill<TSet>(TSet set, T[] items)
        where TSet : ISet<T>
    {
        foreach (var element in items)
            set.Add(element);
        return set.Count == items.Length ? set : throw new ContentException("a set has two equal items");
    }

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
            // A Span would refuse an array of one kind.
            T[] array => new ReadOnlySpan<T>(array),
            _ => Enumerate(value, isSending),
        };
    }

    private T[] Enumerate(IEnumerable<T> value, bool isSending)
    {
        if (isSending)
            check?.Apply(value);
        if (typeof(TSequence) != typeof(IEnumerable<T>) || value is ICollection<T>)
            return value.ToArray();
        return isSending ? Queries<T>.Run(value) : Queries<T>.LastResult(value);
    }

    // Returns a list or an array, which the caller fills.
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

    // Nearly every message has a list or an array, so these need no second copy, no box and no cast.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private TSequence Complete(object storage)
    {
        if (typeof(TSequence).IsValueType)
        {
            var immutable = ImmutableCollectionsMarshal.AsImmutableArray(Unsafe.As<T[]>(storage));
            return Unsafe.As<ImmutableArray<T>, TSequence>(ref immutable);
        }

        return form is WireForm.List or WireForm.Array ? Unsafe.As<object, TSequence>(ref storage) : (TSequence)Collect((T[])storage);
    }

    private object Collect(T[] items) => form switch
    {
        WireForm.Queue => new Queue<T>(items),
        WireForm.ImmutableList => ImmutableList.Create(items),
        WireForm.HashSet => Fill(new HashSet<T>(items.Length), items),
        WireForm.SortedSet => Fill(new SortedSet<T>(), items),
        WireForm.ImmutableSortedSet => Fill(ImmutableSortedSet.CreateBuilder<T>(), items).ToImmutable(),
        _ => throw new UnreachableException($"{form} is not a sequence."),
    };
}

/// <summary>The results of the queries and iterators that were sent.</summary>
/// <remarks>A query can have effects, and only a replay describes its messages. If a description ran the query again, the replay would
/// differ from the trial.</remarks>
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
