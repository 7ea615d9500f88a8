using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Classes;

/// <summary>A sample of hashes of a submission's code, by which <c>labs copies</c> finds plagiarism even if names, layout and comments were
/// changed.</summary>
/// <remarks>
/// <para>The method is winnowing: Schleimer, Wilkerson and Aiken, <i>Local Algorithms for Document Fingerprinting</i>, SIGMOD 2003.
/// Roslyn's lexer turns the sources into tokens, of which only the kinds are kept. Each run of <see cref="Piece"/> consecutive tokens is
/// hashed, and is called a <i>piece</i> (the paper's k-gram). A window of <see cref="Window"/> pieces slides over each file, and the
/// smallest hash in each window is a <i>fingerprint</i>. Shorter pieces would find more parts of a disguised copy, but also more chance
/// matches. Pieces of the starter code are left out, because all submissions have them.</para>
/// <para>A change must preserve this: two submissions that share a run of <see cref="Piece"/> + <see cref="Window"/> - 1 tokens of their
/// own code share a fingerprint. Such a run fills a whole window, so the choice of a hash must depend on nothing but the window's
/// content.</para>
/// <para>We don't use JPlag, because it needs Java and knows only C# 6.</para>
/// </remarks>
internal sealed class Fingerprints
{
    /// <summary>The number of tokens in a piece.</summary>
    public const int Piece = 24;

    /// <summary>The number of consecutive pieces of which one is kept.</summary>
    public const int Window = 12;

    // For each fingerprint, the lines of the pieces at which it was selected.
    private readonly Dictionary<ulong, List<SourceLines>> _places = [];

    /// <summary>Computes the fingerprints of a submission.</summary>
    /// <param name="known">The hashes of the starter code's pieces, from <see cref="HashAllPieces"/>.</param>
    public Fingerprints(IReadOnlyList<SourceFile> files, IReadOnlySet<ulong> known)
    {
        foreach (var (index, file) in files.Index())
        {
            var pieces = PiecesOf(file);
            int lastSelected = -1;
            for (int begin = 0; begin + Window <= pieces.Count; begin++)
            {
                // Neighboring windows usually have the same minimum, which is recorded only once. Of several equal hashes, take the last
                // one, because it stays in the window longest.
                int minimum = Enumerable.Range(begin, Window).MinBy(i => (RankOf(pieces[i].Hash), -i));
                if (minimum == lastSelected) continue;
                lastSelected = minimum;
                var (hash, first, last) = pieces[minimum];
                if (known.Contains(hash)) continue;
                if (!_places.TryGetValue(hash, out var places)) _places[hash] = places = [];
                places.Add(new SourceLines(index, first, last));
            }
        }

        // Starter code ranks last, so that a window with any piece of the student's own code yields a fingerprint.
        ulong RankOf(ulong hash) => known.Contains(hash) ? ulong.MaxValue : hash;
    }

    /// <summary>The number of different fingerprints.</summary>
    public int Count => _places.Count;

    /// <summary>Lists the fingerprints that both submissions have.</summary>
    public IEnumerable<ulong> SharedWith(Fingerprints other) => _places.Keys.Where(other._places.ContainsKey);

    /// <summary>Finds all places of a fingerprint.</summary>
    public IReadOnlyList<SourceLines> PlacesOf(ulong hash) => _places[hash];

    /// <summary>Returns the hashes of all pieces of some files, without selecting among them.</summary>
    public static IReadOnlySet<ulong> HashAllPieces(IReadOnlyList<SourceFile> files) =>
        files.SelectMany(PiecesOf).Select(piece => piece.Hash).ToHashSet();

    // Returns each piece's hash with its first and last line. Only the kinds of tokens are hashed, so renamed variables and changed numbers
    // make no difference.
    private static List<(ulong Hash, int First, int Last)> PiecesOf(SourceFile file)
    {
        var text = RoslynCompiler.TextOf(file);
        var tokens = SyntaxFactory.ParseTokens(text.ToString())
            .Select(token => (Kind: (ulong)token.Kind(), Line: text.Lines.IndexOf(token.SpanStart)))
            .ToList();
        var pieces = new List<(ulong Hash, int First, int Last)>();
        for (int begin = 0; begin + Piece <= tokens.Count; begin++)
        {
            // A simple multiplicative hash. The constant is 2^64 divided by the golden ratio, and the shift mixes high bits into low ones.
            ulong hash = 0;
            for (int i = begin; i < begin + Piece; i++) hash = unchecked(((hash ^ tokens[i].Kind) * 0x9E3779B97F4A7C15) ^ (hash >> 29));
            pieces.Add((hash, tokens[begin].Line, tokens[begin + Piece - 1].Line));
        }

        return pieces;
    }
}

/// <summary>A range of lines in a submission.</summary>
/// <param name="File">The index of the file in the submission.</param>
/// <param name="First">The first line, counted from 0.</param>
/// <param name="Last">The last line, which belongs to the range.</param>
internal readonly record struct SourceLines(int File, int First, int Last);
