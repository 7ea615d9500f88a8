using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Classes;

/// <summary>Hashes of selected parts of a submission, which find copies even if names, layout and comments were changed.</summary>
/// <remarks>
/// <para><c>labs copies</c> uses them to look for plagiarism. Roslyn's lexer turns the sources into tokens, of which only the kinds are
/// kept. Each sequence of <see cref="Piece"/> tokens is a <i>piece</i>, and is hashed. The smallest hash in each <see cref="Window"/> of
/// pieces is a <i>fingerprint</i>. Shorter pieces would find more parts of a disguised copy, but also more chance matches. Pieces from the
/// starter code are left out, because all submissions have them. We don't use JPlag, because it needs Java and knows only C# 6.</para>
/// <para>A change must preserve this: two submissions that share <see cref="Piece"/> + <see cref="Window"/> - 1 tokens of their own code
/// share a fingerprint. The method is winnowing: Schleimer, Wilkerson and Aiken, <i>Local Algorithms for Document Fingerprinting</i>,
/// SIGMOD 2003.</para>
/// </remarks>
internal sealed class Fingerprints
{
    /// <summary>The number of tokens in a piece.</summary>
    public const int Piece = 24;

    /// <summary>The number of consecutive pieces of which one is kept.</summary>
    public const int Window = 12;

    private readonly Dictionary<ulong, List<SourceLines>> _places = [];

    /// <summary>Computes the fingerprints of a submission.</summary>
    /// <param name="known">The pieces of the skeleton, which are in all submissions.</param>
    public Fingerprints(IReadOnlyList<SourceFile> files, IReadOnlySet<ulong> known)
    {
        foreach (var (index, file) in files.Index())
        {
            var pieces = PiecesOf(file);
            int kept = -1;
            for (int begin = 0; begin + Window <= pieces.Count; begin++)
            {
                // Of several equal minimums, the last one is selected, because the next windows contain it, too.
                int minimum = Enumerable.Range(begin, Window).MinBy(i => (RankOf(pieces[i].Hash), -i));
                if (minimum == kept) continue;
                kept = minimum;
                var (hash, first, last) = pieces[minimum];
                if (known.Contains(hash)) continue;
                if (!_places.TryGetValue(hash, out var places)) _places[hash] = places = [];
                places.Add(new SourceLines(index, first, last));
            }
        }

        ulong RankOf(ulong hash) => known.Contains(hash) ? ulong.MaxValue : hash;
    }

    /// <summary>The number of different fingerprints.</summary>
    public int Count => _places.Count;

    /// <summary>Lists the fingerprints that both submissions have.</summary>
    public IEnumerable<ulong> SharedWith(Fingerprints other) => _places.Keys.Where(other._places.ContainsKey);

    /// <summary>Finds all places of a fingerprint.</summary>
    public IReadOnlyList<SourceLines> PlacesOf(ulong hash) => _places[hash];

    /// <summary>Computes all pieces of some files.</summary>
    public static IReadOnlySet<ulong> AllOf(IReadOnlyList<SourceFile> files) =>
        files.SelectMany(PiecesOf).Select(piece => piece.Hash).ToHashSet();

    // Only the kinds of tokens count, so renamed variables and changed numbers make no difference.
    private static List<(ulong Hash, int First, int Last)> PiecesOf(SourceFile file)
    {
        var text = RoslynCompiler.TextOf(file);
        var tokens = SyntaxFactory.ParseTokens(text.ToString())
            .Select(token => (Kind: (ulong)token.Kind(), Line: text.Lines.IndexOf(token.SpanStart)))
            .ToList();
        var pieces = new List<(ulong Hash, int First, int Last)>();
        for (int begin = 0; begin + Piece <= tokens.Count; begin++)
        {
            ulong hash = 0;
            for (int i = begin; i < begin + Piece; i++) hash = unchecked(((hash ^ tokens[i].Kind) * 0x9E3779B97F4A7C15) ^ (hash >> 29));
            pieces.Add((hash, tokens[begin].Line, tokens[begin + Piece - 1].Line));
        }

        return pieces;
    }
}

/// <summary>A range of lines in a submission.</summary>
/// <param name="File">The index of the file in the submission.</param>
/// <param name="First">The first line, from 0.</param>
internal readonly record struct SourceLines(int File, int First, int Last);
