using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>A <see cref="Random"/> whose sequence depends only on the seed, not on the process, the machine or the version of
/// .NET.</summary>
/// <remarks>
/// <para>A seed must replay the same trial everywhere, but the sequence of <see cref="Random"/> can change with the version of .NET. So
/// this class overrides all its virtual methods. The others, such as <see cref="Random.Shuffle{T}(Span{T})"/> and
/// <see cref="Random.GetItems{T}(ReadOnlySpan{T}, int)"/>, call these. Any change to the numbers that a method returns or consumes changes
/// the trials of stored seeds.</para>
/// <para>The generator is xoshiro256** (Blackman and Vigna, 'Scrambled linear pseudorandom number generators', 2021). Integers are uniform,
/// without modulo bias.</para>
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
        // The state is the first four outputs of the SplitMix64 generator, whose increment is Golden. KeyedRandom.Mix(x) is one output: it
        // equals Mix(x + Golden), with the Mix of this class.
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

    // This method and the next take as many of the top bits as the type's significand holds, and scale them to [0, 1).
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

    // Returns a uniform number in [0, count), or 0 if count is 0, as Random does. This is Lemire's method: the result is the high half of
    // the 128-bit product of count and a random word. A low half below 2^64 mod count would make some results more frequent, so such a word
    // is rejected. That threshold is less than count, which lets the usual case skip the division.
    private ulong Below(ulong count)
    {
        ulong high = Math.BigMul(NextUInt64(), count, out ulong low);
        if (low >= count)
            return high;
        for (ulong threshold = count == 0 ? 0 : unchecked(0 - count) % count; low < threshold;)
            high = Math.BigMul(NextUInt64(), count, out low);
        return high;
    }

    // One step of xoshiro256**.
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
