using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Classes;

/// <summary>Recognizes the code that was handed out. Any submission may have it, so it must not make them look like copies.</summary>
/// <remarks>That code is the skeleton, the calls that its comments dictate, and the samples on the course's pages. Students edit it, so it
/// is recognized in small parts: by runs of a few tokens, and by single statements.</remarks>
internal sealed partial class StarterCode
{
    /// <summary>The number of consecutive tokens by which starter code is recognized.</summary>
    /// <remarks>Shorter runs would match too much of a student's own code. With longer ones, more honest pairs are listed, because the
    /// samples show the idioms that most solutions share.</remarks>
    public const int Run = 12;

    private readonly HashSet<ulong> _runs;

    // A short statement, such as 'a = b;', has the same kinds of tokens as many of a student's own. So its names must match, too.
    private readonly ILookup<ulong, SourceToken[]> _statementsByHash;

    /// <param name="skeleton">The files that students begin with.</param>
    /// <param name="samples">Other code that students may use.</param>
    public StarterCode(IReadOnlyList<SourceFile> skeleton, params IEnumerable<SourceFile> samples)
    {
        SourceToken[][] members = [.. skeleton.SelectMany(MembersOf)];
        var others = skeleton.SelectMany(CallsInComments).Concat(samples).SelectMany(MembersOf);
        _runs = [.. members.Concat(others).SelectMany(member => SourceToken.HashRuns(SourceToken.KindsOf(member), Run))];
        _statementsByHash = members.SelectMany(StatementsOf, (_, statement) => statement.ToArray())
            .ToLookup(statement => SourceToken.Hash(SourceToken.KindsOf(statement)));
    }

    /// <summary>Returns for each token of a member whether it is starter code.</summary>
    public bool[] FindIn(SourceToken[] member)
    {
        var kinds = SourceToken.KindsOf(member);
        bool[] isStarter = new bool[member.Length];
        for (int begin = 0; begin + Run <= member.Length; begin++)
            if (_runs.Contains(SourceToken.Hash(kinds.AsSpan(begin, Run)))) Array.Fill(isStarter, true, begin, Run);

        // A statement between two of the student's own, or a method's signature, may be too short for a run.
        foreach (var statement in StatementsOf(member))
        {
            foreach (var original in _statementsByHash[SourceToken.Hash(kinds.AsSpan(statement.Offset, statement.Count))])
                if (NamesIn(original).SequenceEqual(NamesIn(statement))) Array.Fill(isStarter, true, statement.Offset, statement.Count);
        }

        return isStarter;
    }

    private static List<SourceToken[]> MembersOf(SourceFile file)
    {
        var parsed = ParsedFile.Of(file);
        return PlainStyle.MembersOf(parsed, PaddingFinder.Find([parsed]));
    }

    // A signature, or the head of an 'if' or a loop, counts as a statement of its own.
    private static IEnumerable<ArraySegment<SourceToken>> StatementsOf(SourceToken[] member)
    {
        for (int begin = 0, end = 1; end <= member.Length; end++)
        {
            var last = member[end - 1].Kind;
            if (last is not (SyntaxKind.SemicolonToken or SyntaxKind.OpenBraceToken or SyntaxKind.CloseBraceToken
                or SyntaxKind.EqualsGreaterThanToken)) continue;
            if (last != SyntaxKind.CloseBraceToken) yield return new(member, begin, end - begin);
            begin = end;
        }
    }

    private static IEnumerable<string?> NamesIn(IEnumerable<SourceToken> tokens) =>
        tokens.Where(token => token.Kind == SyntaxKind.IdentifierToken).Select(token => token.Text);

    // Reads the rest of a comment as code, from each call on. The prose after a call then matches nothing.
    private static IEnumerable<SourceFile> CallsInComments(SourceFile file) =>
        from line in file.Text().Split('\n')
        let comment = line.Split("//", 2).ElementAtOrDefault(1) ?? ""
        from Match call in Call().Matches(comment)
        select SourceFile.OfText(file.Path, comment[call.Index..]);

    [GeneratedRegex(@"(await )?[\w.]+(<[^()]*>)?\(", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Call();
}
