using System.Numerics;

namespace Labs.Checking.Search;

/// <summary>A hash set of the configurations that the linearizability search has visited, so that it never explores one twice.</summary>
/// <remarks>
/// <para>Here, a configuration is just a key of a fixed number of 64-bit words. The search adds a key at every step, so the keys lie side
/// by side in one array, with open addressing and linear probing. Most look-ups then touch one cache line, and only growing
/// allocates.</para>
/// <para>A first word of 0 marks an empty slot, so no key may begin with 0.</para>
/// </remarks>
/// <param name="words">The length of each key.</param>
/// <param name="limit">The memory budget. Growth beyond the initial capacity is reserved from it, and released on disposal.</param>
internal sealed class ConfigurationSet(int words, SearchLimit limit) : IDisposable
{
    private const int CapacityMin = 256;

    // 2^64 divided by the golden ratio, the usual odd constant for multiplicative hashing.
    private const ulong Odd = 0x9E3779B97F4A7C15;

    private ulong[] _table = new ulong[CapacityMin * words];

    // The number of slots minus 1. The number of slots is a power of two. It doubles when the table is half full, so probing always reaches
    // an empty slot.
    private int _slotMask = CapacityMin - 1;

    public int Count { get; private set; }

    /// <summary>Adds a configuration, and returns whether it is new.</summary>
    /// <exception cref="SearchLimitException">The table must grow, but the memory limit doesn't allow it.</exception>
    public bool Add(ReadOnlySpan<ulong> configuration)
    {
        int offset = FindOffset(_table, configuration);
        if (_table[offset] != 0) return false;
        configuration.CopyTo(_table.AsSpan(offset));
        if (++Count > _slotMask / 2) Grow();
        return true;
    }

    public void Dispose() => limit.Release((_table.Length - (CapacityMin * words)) * (long)sizeof(ulong));

    private static ulong Hash(ReadOnlySpan<ulong> configuration)
    {
        ulong hash = 0;
        foreach (ulong word in configuration) hash = (BitOperations.RotateLeft(hash, 23) ^ word) * Odd;
        // Multiplying mixes the high bits best, but the slot is taken from the low bits.
        return hash ^ (hash >> 32);
    }

    // Returns the array index at which the configuration begins, or else that of the empty slot where it belongs.
    private int FindOffset(ulong[] table, ReadOnlySpan<ulong> configuration)
    {
        for (int slot = (int)Hash(configuration) & _slotMask; ; slot = (slot + 1) & _slotMask)
        {
            int offset = slot * words;
            if (table[offset] == 0 || configuration.SequenceEqual(table.AsSpan(offset, words))) return offset;
        }
    }

    private void Grow()
    {
        ulong[] old = _table;
        long length = 2L * old.Length;
        if (length > Array.MaxLength) throw new SearchLimitException("memory");
        limit.Reserve((length - old.Length) * sizeof(ulong));
        ulong[] table = new ulong[length];
        _slotMask = (2 * _slotMask) + 1;
        for (int offset = 0; offset < old.Length; offset += words)
        {
            if (old[offset] == 0) continue;
            var configuration = old.AsSpan(offset, words);
            configuration.CopyTo(table.AsSpan(FindOffset(table, configuration)));
        }

        _table = table;
    }
}
