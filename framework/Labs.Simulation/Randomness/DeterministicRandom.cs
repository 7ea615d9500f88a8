using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>A random number generator whose sequence depends only on the seed, not on the process, the machine or the version of
/// .NET.</summary>
/// <remarks>
/// The generator is xoshiro256** (Blackman and Vigna, 'Scrambled linear pseudorandom number generators', 2021), and SplitMix64 fills its
/// state. The sequence of <see cref="Random"/> can change with the version of .NET, so all its virtual methods are overridden. The others,
/// such as <see cref="Random.Shuffle{T}(Span{T})"/> and <see cref="Random.GetItems{T}(ReadOnlySpan{T}, int)"/>, call these. Integers are
/// uniform without bias.
/// </remarks>
public sealed class DeterministicRandom : Random
{
    private ulong _s0;
    private ulong _s1;
    private ulong _s2;
    private ulong _s3;

    /// <summary>Starts the sequence of a seed.</summary>
    /// <param name="seed">Any number. Even similar seeds give unrelated sequences.</param>
    public DeterministicRandom(ulong seed)
        : base(0) // Without a seed, the base class would choose a random one.
    {
        _s0 = KeyedRandom.Mix(seed);
        _s1 = KeyedRandom.Mix(seed += KeyedRandom.Golden);
        _s2 = KeyedRandom.Mix(seed += KeyedRandom.Golden);
        _s3 = KeyedRandom.Mix(seed + KeyedRandom.Golden);
    }

    /// <summary>Spreads each bit of a number over the whole result: the finalizer of SplitMix64 (Steele, Lea, Flood 2014).</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9UL;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EBUL;
        return value ^ (value >> 31);
    }

    /// <inheritdoc/>
    public override int Next() => (int)Below(int.MaxValue);

    /// <inheritdoc/>
    public override int Next(int maxValue)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(maxValue);
        return (int)Below((ulong)maxValue);
    }

    /// <inheritdoc/>
    public override int Next(int minValue, int maxValue)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxValue, minValue);
        return (int)(minValue + (long)Below((ulong)((long)maxValue - minValue)));
    }

    /// <inheritdoc/>
    public override long NextInt64() => (long)Below(long.MaxValue);

    /// <inheritdoc/>
    public override long NextInt64(long maxValue)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(maxValue);
        return (long)Below((ulong)maxValue);
    }

    /// <inheritdoc/>
    public override long NextInt64(long minValue, long maxValue)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxValue, minValue);
        return unchecked(minValue + (long)Below((ulong)maxValue - (ulong)minValue));
    }

    /// <inheritdoc/>
    public override double NextDouble() => (NextUInt64() >> 11) * (1.0 / (1UL << 53));

    /// <inheritdoc/>
    public override float NextSingle() => (NextUInt64() >> 40) * (1.0f / (1U << 24));

    /// <inheritdoc/>
    public override void NextBytes(byte[] buffer)
    {
        ArgumentNullException.ThrowIfNull(buffer);
        NextBytes(buffer.AsSpan());
    }

    /// <inheritdoc/>
    public override void NextBytes(Span<byte> buffer)
    {
        for (; buffer.Length >= 8; buffer = buffer[8..])
            BinaryPrimitives.WriteUInt64LittleEndian(buffer, NextUInt64());
        if (buffer.IsEmpty)
            return;
        Span<byte> last = stackalloc byte[8];
        BinaryPrimitives.WriteUInt64LittleEndian(last, NextUInt64());
        last[..buffer.Length].CopyTo(buffer);
    }

    /// <inheritdoc/>
    protected override double Sample() => NextDouble();

    // Lemire's method: the result is the high half of count times a random word. The word is drawn again if the low half is one of the few
    // that would make some results more frequent. If count is 0, the result is 0, as in Random.
    private ulong Below(ulong count)
    {
        ulong high = Math.BigMul(NextUInt64(), count, out ulong low);
        if (low >= count)
            return high;
        for (ulong unfair = count == 0 ? 0 : unchecked(0 - count) % count; low < unfair;)
            high = Math.BigMul(NextUInt64(), count, out low);
        return high;
    }

    private ulong NextUInt64()
    {
        ulong result = BitOperations.RotateLeft(_s1 * 5, 7) * 9;
        ulong shifted = _s1 << 17;
        _s2 ^= _s0;
        _s3 ^= _s1;
        _s1 ^= _s2;
        _s0 ^= _s3;
        _s2 ^= shifted;
        _s3 = BitOperations.RotateLeft(_s3, 45);
        return result;
    }
}
