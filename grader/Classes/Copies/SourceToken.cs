using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Classes;

/// <summary>A word, a literal or a punctuation mark of a student's code in the <see cref="PlainStyle"/>.</summary>
/// <param name="Text">The token as it is written; null if the style has added it, or has put it in the place of other code.</param>
/// <param name="Line">The line in which the token begins, counted from 0; null if the style has added the token.</param>
internal readonly record struct SourceToken(SyntaxKind Kind, string? Text, int? Line)
{
    /// <summary>Returns the kinds of some tokens. Only these are hashed, so new names and changed numbers make no difference.</summary>
    public static SyntaxKind[] KindsOf(SourceToken[] tokens) => Array.ConvertAll(tokens, token => token.Kind);

    public static ulong Hash(ReadOnlySpan<SyntaxKind> kinds)
    {
        // A simple multiplicative hash. The constant is 2^64 divided by the golden ratio, and the shift mixes high bits into low ones.
        ulong hash = 0;
        foreach (var kind in kinds) hash = unchecked(((hash ^ (ulong)kind) * 0x9E3779B97F4A7C15) ^ (hash >> 29));
        return hash;
    }

    /// <summary>Returns the hash of each run of this many consecutive tokens, by the index of the run's first token.</summary>
    public static ulong[] HashRuns(ReadOnlySpan<SyntaxKind> kinds, int length)
    {
        ulong[] hashes = new ulong[Math.Max(0, kinds.Length - length + 1)];
        for (int begin = 0; begin < hashes.Length; begin++) hashes[begin] = Hash(kinds.Slice(begin, length));
        return hashes;
    }
}
