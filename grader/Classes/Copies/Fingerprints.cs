namespace Labs.Grader.Classes;

/// <summary>A sample of hashes of a student's own code, by which <c>labs copies</c> finds plagiarism even if names, layout and comments
/// were changed.</summary>
/// <remarks>
/// <para>The method is winnowing: Schleimer, Wilkerson and Aiken, <i>Local Algorithms for Document Fingerprinting</i>, SIGMOD 2003.
/// Each run of <see cref="Piece"/> consecutive <see cref="SourceTokens"/> is hashed, and is called a <i>piece</i> (the paper's k-gram). A
/// window of <see cref="Window"/> pieces slides over each file, and the smallest hash in each window is a <i>fingerprint</i>, unless half
/// of its piece is <see cref="StarterCode"/>. Shorter pieces would find more of a disguised copy, but also more chance matches.</para>
/// <para>In a small solution, most pieces reach from one method into the next, so a copy could hide by changing their order. That is why
/// the members of each file are sorted first.</para>
/// <para>A change must preserve this: two methods that share a run of <see cref="Piece"/> + <see cref="Window"/> - 1 tokens of their own
/// code share a fingerprint. Such a run fills a whole window, so the choice of a hash must depend on nothing but the window's
/// content.</para>
/// <para>We don't use JPlag, because it needs Java and knows only C# 6.</para>
/// </remarks>
internal sealed class Fingerprints
{
    /// <summary>The number of tokens in a piece.</summary>
    public const int Piece = 24;

    /// <summary>The number of consecutive pieces of which one is kept.</summary>
    public const int Window = 12;

    // Shorter members, such as most fields, look alike in all solutions.
    private const int MemberTokensMin = 12;

    // Ignores names. Two members usually differ in their signatures, so a statement that is inserted into one doesn't move it.
    private static readonly Comparer<ArraySegment<SourceToken>> ByKinds = Comparer<ArraySegment<SourceToken>>.Create((one, other) =>
        one.Zip(other, (left, right) => (int)left.Kind - (int)right.Kind).FirstOrDefault(order => order != 0, one.Count - other.Count));

    // Sorted, for a binary search.
    private readonly ulong[] _hashes;

    private readonly SelectedPiece[][] _piecesByFile;

    /// <summary>Computes the fingerprints of one version of a submission.</summary>
    public Fingerprints(IReadOnlyList<SourceFile> files, StarterCode starter)
    {
        _piecesByFile = [.. files.Select(file => SelectPieces(new SourceTokens(file), starter))];
        _hashes = [.. _piecesByFile.SelectMany(pieces => pieces).Select(piece => piece.Hash).Distinct()];
        Array.Sort(_hashes);
    }

    /// <summary>The fingerprints, each of them once.</summary>
    public IReadOnlyList<ulong> Hashes => _hashes;

    /// <summary>The number of different fingerprints.</summary>
    public int Count => _hashes.Length;

    /// <summary>Finds the lines of a file that have shared code, other than starter code. They are counted from 0.</summary>
    /// <param name="file">The index of the file in this version.</param>
    public HashSet<int> LinesSharedWith(Fingerprints other, int file) =>
        [.. _piecesByFile[file].Where(piece => Array.BinarySearch(other._hashes, piece.Hash) >= 0).SelectMany(piece => piece.OwnLines)];

    private static SelectedPiece[] SelectPieces(SourceTokens file, StarterCode starter)
    {
        bool[] isStarterInFile = starter.FindIn(file);
        var members = file.Members()
            .Where(member => member.Count >= MemberTokensMin && isStarterInFile.AsSpan(member.Offset, member.Count).Contains(false))
            .Order(ByKinds).ToList();
        SourceToken[] tokens = [.. members.SelectMany(member => member)];
        bool[] isStarter = [.. members.SelectMany(member => new ArraySegment<bool>(isStarterInFile, member.Offset, member.Count))];
        ulong[] hashes = SourceTokens.HashRuns(tokens, Piece);
        return
        [
            .. from begin in Winnow(hashes)
               where isStarter.AsSpan(begin, Piece).Count(true) < Piece / 2
               select new SelectedPiece(hashes[begin], OwnLinesOf(begin)),
        ];

        int[] OwnLinesOf(int begin)
        {
            List<int> lines = [];
            for (int i = begin; i < begin + Piece; i++)
                if (!isStarter[i] && !tokens[i].IsBrace && !lines.Contains(tokens[i].Line)) lines.Add(tokens[i].Line);
            return [.. lines];
        }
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

    // OwnLines are the lines in which the piece has more than starter code and braces.
    private readonly record struct SelectedPiece(ulong Hash, int[] OwnLines);
}
