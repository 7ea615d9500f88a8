using System.Numerics;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Calculates each random number, or <i>draw</i>, as a hash of the seed, a purpose and a key (a counter-based
/// generator).</summary>
/// <remarks>
/// <para>Labs shrinks a failure by repeating its run with fewer faults. With a single sequence of random numbers, removing a fault would
/// shift all later decisions, and the failure would probably be gone. Here the key names the decision, so its draw doesn't depend on other
/// decisions. For example, <c>Chance(Draw(seed, RandomPurpose.RequestLoss, messageKey), 100)</c> loses a tenth of all requests, and always
/// gives the same answer for the same seed and message.</para>
/// <para>Stored seeds rely on these functions, so their results must never change.</para>
/// </remarks>
internal static class KeyedRandom
{
    /// <summary>The increment of the SplitMix64 generator: 2^64 divided by the golden ratio.</summary>
    public const ulong Golden = 0x9E3779B97F4A7C15UL;

    /// <summary>Returns the draw for one decision, whose key consists of one or two numbers.</summary>
    public static ulong Draw(ulong seed, RandomPurpose purpose, ulong first, ulong second = 0) =>
        Draw(Series(seed, purpose, first), second);

    /// <summary>Returns the draw at a given position of a <see cref="Series"/>.</summary>
    public static ulong Draw(ulong series, ulong number) => Mix(series + (number * Golden));

    /// <summary>Hashes the seed, the purpose and the first part of the key.</summary>
    /// <remarks>A caller that needs many draws which differ only in the second part can keep the result, to save time.</remarks>
    public static ulong Series(ulong seed, RandomPurpose purpose, ulong key) =>
        Mix(Mix(seed ^ ((ulong)purpose * Golden)) ^ key);

    /// <summary>Hashes a draw that a student's code will see, so that the code can't work back to the seed and predict the
    /// faults.</summary>
    /// <remarks>Every step of <see cref="Draw(ulong, ulong)"/> is invertible. Here, each round mixes the input in again, so undoing a round
    /// requires knowing the input.</remarks>
    public static ulong OneWay(ulong draw)
    {
        var hash = draw;
        for (var i = 0; i < 8; i++)
            hash = Combine(hash, draw);
        return hash;
    }

    /// <summary>Turns a draw into a number from <paramref name="min"/> up to, not including, <paramref name="max"/>.</summary>
    public static long Between(ulong draw, long min, long max) =>
        max <= min ? min : min + (long)Math.BigMul(draw, (ulong)(max - min), out _);

    /// <summary>Turns a draw into a decision that is true with the given chance, in thousandths.</summary>
    public static bool Chance(ulong draw, int perMille) => Between(draw, 0, 1000) < perMille;

    /// <summary>Turns one draw into a second, unrelated draw.</summary>
    /// <remarks>This is one step of SplitMix64: it adds the increment, and then applies the finalizer.
    /// <see cref="DeterministicRandom.Mix"/> is the finalizer alone.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Mix(ulong state) => DeterministicRandom.Mix(state + Golden);

    /// <summary>Adds a number to a rolling hash.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Combine(ulong hash, ulong number) => Mix(BitOperations.RotateLeft(hash, 23) ^ number);
}
