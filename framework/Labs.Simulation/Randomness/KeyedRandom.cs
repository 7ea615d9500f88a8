using System.Numerics;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Random draws that are hashes of seed, purpose and key, not the next numbers of a sequence.</summary>
/// <remarks>The key names the decision, such as one message. With a single sequence of numbers, removing a fault from a failed run would
/// change all later decisions, and the failure would probably be gone. Here each key keeps its draws. Stored seeds rely on these functions,
/// so they must never change.</remarks>
internal static class KeyedRandom
{
    /// <summary>The increment of SplitMix64.</summary>
    public const ulong Golden = 0x9E3779B97F4A7C15UL;

    public static ulong Next(ulong seed, RandomStream purpose, ulong first, ulong second = 0) =>
        Next(Series(seed, purpose, first), second);

    /// <summary>Returns a draw of a <see cref="Series"/>.</summary>
    public static ulong Next(ulong series, ulong number) => Mix(series + (number * Golden));

    /// <summary>Prepares draws that differ only in their number, which makes each of them faster.</summary>
    public static ulong Series(ulong seed, RandomStream purpose, ulong key) =>
        Mix(Mix(seed ^ ((ulong)purpose * Golden)) ^ key);

    /// <summary>Hashes a draw that a node will see, so that its code can't calculate the seed from it.</summary>
    /// <remarks>All steps of <see cref="Next(ulong, ulong)"/> can be undone. Here, each step adds the draw again, so undoing one requires
    /// the draw.</remarks>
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

    /// <summary>Returns the number that SplitMix64 generates next from a state.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Mix(ulong state) => DeterministicRandom.Mix(state + Golden);

    /// <summary>Adds a number to a rolling hash.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Combine(ulong hash, ulong number) => Mix(BitOperations.RotateLeft(hash, 23) ^ number);
}
