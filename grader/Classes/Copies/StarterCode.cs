namespace Labs.Grader.Classes;

/// <summary>Recognizes the code that was handed out. All submissions have it, so it must not make them look like copies.</summary>
/// <remarks>Students edit that code, for example by inserting <c>async</c>. So it is recognized in small parts: by runs of a few tokens,
/// and by single lines, which may have one word more. Code that a comment dictates was handed out, too.</remarks>
internal sealed class StarterCode
{
    // The number of consecutive tokens by which starter code is recognized.
    private const int Run = 12;

    // From this many tokens on, as in 'private Reply OnGet(Request request)', a line is recognized even if its names have changed. A
    // shorter line, such as 'a = b;', has the same shape as many of a student's own.
    private const int DistinctiveLineTokens = 7;

    private readonly HashSet<ulong> _runs;
    private readonly Dictionary<int, SourceToken[][]> _linesByLength;

    /// <param name="skeleton">The files that were handed out.</param>
    public StarterCode(IReadOnlyList<SourceFile> skeleton)
    {
        SourceTokens[] files = [.. skeleton.Select(file => new SourceTokens(file))];
        _runs = [.. files.Concat(skeleton.SelectMany(CommentsIn)).SelectMany(tokens => SourceTokens.HashRuns(tokens.All, Run))];
        _linesByLength = files.SelectMany(tokens => tokens.Lines()).Select(line => WithoutBraces(line).ToArray())
            .DistinctBy(line => string.Join(' ', line.Select(token => token.Text)))
            .GroupBy(line => line.Length).ToDictionary(same => same.Key, same => same.ToArray());
    }

    /// <summary>Returns for each token whether it is starter code.</summary>
    public bool[] FindIn(SourceTokens tokens)
    {
        bool[] isStarter = new bool[tokens.All.Length];
        foreach (var (begin, hash) in SourceTokens.HashRuns(tokens.All, Run).Index())
            if (_runs.Contains(hash)) Array.Fill(isStarter, true, begin, Run);

        // A line between two of the student's own, such as a method's signature, may be too short for a run.
        foreach (var line in tokens.Lines())
            if (IsHandedOut(WithoutBraces(line))) Array.Fill(isStarter, true, line.Offset, line.Count);
        return isStarter;
    }

    // Reads each comment as if it were code. Its prose then matches nothing, but an apostrophe would begin a literal.
    private static IEnumerable<SourceTokens> CommentsIn(SourceFile file) =>
        from line in file.Text().Split('\n')
        let parts = line.Split("//", 2)
        where parts.Length == 2
        select new SourceTokens(SourceFile.OfText(file.Path, parts[1].Replace('\'', ' ')));

    // An editor may move an opening brace to the end of the line before.
    private static ReadOnlySpan<SourceToken> WithoutBraces(ReadOnlySpan<SourceToken> line)
    {
        while (line is [.., { IsBrace: true }]) line = line[..^1];
        return line;
    }

    // Whether the line has all tokens of the original, in their order.
    private static bool Contains(ReadOnlySpan<SourceToken> line, SourceToken[] original)
    {
        bool ignoresNames = original.Length >= DistinctiveLineTokens;
        int found = 0;
        foreach (var token in line)
        {
            if (found == original.Length) break;
            if (token.Kind == original[found].Kind && (ignoresNames || token.Text == original[found].Text)) found++;
        }

        return found == original.Length;
    }

    private bool IsHandedOut(ReadOnlySpan<SourceToken> line)
    {
        for (int length = Math.Max(1, line.Length - 1); length <= line.Length; length++)
        {
            foreach (var original in _linesByLength.GetValueOrDefault(length, []))
                if (Contains(line, original)) return true;
        }

        return false;
    }
}
