using System.Runtime.InteropServices;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Classes;

/// <summary>A sample of hashes of a student's own code, by which <c>labs copies</c> finds plagiarism even if names, comments and style
/// were changed, or <see cref="Padding"/> was added.</summary>
/// <remarks>
/// <para>The method is winnowing: Schleimer, Wilkerson and Aiken, <i>Local Algorithms for Document Fingerprinting</i>, SIGMOD 2003.
/// Each run of <see cref="Piece"/> consecutive tokens in the <see cref="PlainStyle"/> is hashed, and is called a <i>piece</i> (the
/// paper's k-gram). A window of <see cref="Window"/> pieces slides over the code, and the smallest hash in each window is a
/// <i>fingerprint</i>, unless half of its piece is <see cref="StarterCode"/>. Shorter pieces would find more of a disguised copy, but also
/// more chance matches.</para>
/// <para>In a small solution, most pieces reach from one method into the next, so a copy could hide by changing their order, or by
/// moving them to other files. That is why the members of all files are sorted first.</para>
/// <para>A change must preserve this: two methods that share a run of <see cref="Piece"/> + <see cref="Window"/> - 1 tokens of their own
/// code share a fingerprint. Such a run fills a whole window, so the choice of a hash must depend on nothing but the window's
/// content.</para>
/// <para>We don't use JPlag, because it needs Java and knows only C# 6.</para>
/// </remarks>
internal sealed class Fingerprints
{
    /// <summary>The number of tokens in a piece.</summary>
    public const int Piece = 21;

    /// <summary>The number of consecutive pieces of which one is kept.</summary>
    public const int Window = 7;

    // Shorter members, such as most fields, look alike in all solutions, and could not be recognized as starter code.
    private const int MemberTokensMin = StarterCode.Run;

    private const int NoLine = -1;

    // Ignores names. Two members usually differ in their first tokens, so a statement that is inserted into one doesn't move it.
    private static readonly Comparer<SourceToken[]> ByKinds = Comparer<SourceToken[]>.Create((one, other) =>
    {
        for (int i = 0; i < one.Length && i < other.Length; i++)
            if (one[i].Kind != other[i].Kind) return (int)one[i].Kind - (int)other[i].Kind;
        return one.Length - other.Length;
    });

    // Sorted, for a binary search.
    private readonly ulong[] _hashes;

    // The lines with the student's own code, in the order of the sorted members. Each piece has a range of them.
    private readonly SourceLine[] _ownLines;

    private readonly (ulong Hash, Range OwnLines)[] _pieces;

    /// <summary>Computes the fingerprints of one version of a submission.</summary>
    public Fingerprints(IReadOnlyList<SourceFile> files, StarterCode starter)
    {
        ParsedFile[] parsed = [.. files.Select(ParsedFile.Of)];
        var padding = PaddingFinder.Find(parsed);
        var members = (
            from file in parsed.Index()
            from member in PlainStyle.MembersOf(file.Item, padding)
            where member.Length >= MemberTokensMin
            select new Member(file.Index, member, starter.FindIn(member))).Where(HasOwnBody).OrderBy(one => one.Tokens, ByKinds).ToList();
        List<SyntaxKind> kinds = [];
        List<bool> isStarter = [];
        members.ForEach(member => kinds.AddRange(SourceToken.KindsOf(member.Tokens)));
        members.ForEach(member => isStarter.AddRange(member.IsStarter));
        (_ownLines, int[] lineOfToken) = OwnLinesOf(members);

        ulong[] hashes = SourceToken.HashRuns(CollectionsMarshal.AsSpan(kinds), Piece);
        _pieces =
        [
            .. from begin in Winnow(hashes)
               where CollectionsMarshal.AsSpan(isStarter).Slice(begin, Piece).Count(true) < Piece / 2
               select (hashes[begin], RangeOf(lineOfToken.AsSpan(begin, Piece))),
        ];
        _hashes = [.. _pieces.Select(piece => piece.Hash).Distinct()];
        Array.Sort(_hashes);

        static Range RangeOf(ReadOnlySpan<int> lines) =>
            lines.Trim(NoLine) is [var first, ..] and [.., var last] ? first..(last + 1) : default;
    }

    /// <summary>The fingerprints, each of them once.</summary>
    public IReadOnlyList<ulong> Hashes => _hashes;

    /// <summary>The number of different fingerprints.</summary>
    public int Count => _hashes.Length;

    /// <summary>Finds the lines that have shared code, other than starter code.</summary>
    public HashSet<SourceLine> LinesSharedWith(Fingerprints other) =>
        [.. _pieces.Where(piece => Array.BinarySearch(other._hashes, piece.Hash) >= 0).SelectMany(piece => _ownLines[piece.OwnLines])];

    // Also returns the index of each token's line among them; NoLine if the token is starter code, or was added by the style.
    private static (SourceLine[] Lines, int[] OfToken) OwnLinesOf(List<Member> members)
    {
        List<SourceLine> lines = [];
        List<int> ofToken = [];
        foreach (var (file, tokens, isStarter) in members)
        {
            for (int i = 0; i < tokens.Length; i++)
            {
                SourceLine? own = !isStarter[i] && tokens[i].Line is { } line ? new(file, line) : null;
                if (own is not null && (lines.Count == 0 || lines[^1] != own)) lines.Add(own.Value);
                ofToken.Add(own is null ? NoLine : lines.Count - 1);
            }
        }

        return ([.. lines], [.. ofToken]);
    }

    // A signature is recognized as starter code only by its names, which must not decide whether the member is compared.
    private static bool HasOwnBody(Member member)
    {
        int body = Array.FindIndex(member.Tokens, token => token.Kind == SyntaxKind.EqualsGreaterThanToken) + 1;
        return member.Tokens.Where((token, i) => i >= body && !member.IsStarter[i] && token.Kind != SyntaxKind.CloseBraceToken).Any();
    }

    // Lists the index of each window's smallest hash. Neighboring windows usually have the same one, which is listed only once.
    private static IEnumerable<int> Winnow(ulong[] hashes)
    {
        int previous = -1;
        for (int begin = 0; begin + Window <= hashes.Length; begin++)
        {
            // Of several equal hashes, take the last one, because it stays in the window longest.
            int minimum = begin;
            for (int i = begin + 1; i < begin + Window; i++)
                if (hashes[i] <= hashes[minimum]) minimum = i;
            if (minimum != previous) yield return minimum;
            previous = minimum;
        }
    }

    private sealed record Member(int File, SourceToken[] Tokens, bool[] IsStarter);
}

/// <summary>A line of a submission, by the index of its file and its own index in that file.</summary>
internal readonly record struct SourceLine(int File, int Line);
