using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Chooses which line of a submission a failure report points to, and quotes it with enough context to be understood.</summary>
/// <remarks>This class doesn't parse C#. It guesses from the text of neighboring lines, and so assumes conventional formatting.</remarks>
/// <param name="pathFor">Converts the path of a source file into one that the reader can open.</param>
/// <param name="textOf">Returns the text of a line; null if it is unknown.</param>
internal sealed class CodeQuote(Func<string, string> pathFor, Func<CodePlace, string?> textOf)
{
    private const int LengthMax = 160;

    private static readonly string[] Conditions = ["if (", "if(", "else if", "} else if", "case ", "catch"];

    public string Place(SourceLine line) => $"{pathFor(line.File)}:{line.Line}";

    /// <summary>Returns the line at which annotations and editors should point; null if no line is reliable enough.</summary>
    /// <remarks>A diagnosis picks the facts that explain a failed run, and its <i>lead</i> is the fact that it marks as the likely cause.
    /// <see cref="Trust.Line"/> means that a lead of this kind usually has its line inside the buggy code.</remarks>
    public SourceLine? LineOfBug(Diagnosis? diagnosis) =>
        diagnosis?.Lead is { } lead && Ranking.TrustIn(lead) == Trust.Line ? LineOf(lead) : null;

    /// <summary>Returns the one line at which to look for the bug behind a fact; null if the fact has no line of its own.</summary>
    public SourceLine? LineOf(Evidence evidence) => CallerOfHelper(evidence) ?? evidence.Source;

    /// <summary>Returns the calling line if a fact's line is in a small helper, whose caller made the decision that matters; otherwise
    /// null.</summary>
    public SourceLine? CallerOfHelper(Evidence evidence)
    {
        if (evidence is not { Source: { } line, Caller: { } caller })
            return null;
        // A line that begins with an access modifier is a whole one-line method. And all saves usually go through one helper.
        bool isInHelper = evidence.Event.Event == EventKind.Save || Quote(line)?.Split(' ')[0] is "public" or "private" or "internal";
        // A calling line such as "node.Handle((Ping p) => OnPing(p))" only registers a handler.
        bool isRegistration = Quote(caller)?.Contains($".{nameof(Framework.INode.Handle)}", StringComparison.Ordinal) == true;
        return isInHelper && !isRegistration ? caller : null;
    }

    /// <summary>Returns the text of a line; null if it is unknown. If a condition directly above guards the line, the quote includes it, as
    /// in <c>if (term > _term) _votedFor = null;</c>.</summary>
    public string? Quote(SourceLine line)
    {
        if (TextAt(line.Line) is not [_, ..] text)
            return null;
        bool hasBraceLine = TextAt(line.Line - 1) == "{";
        string above = TextAt(line.Line - (hasBraceLine ? 2 : 1));
        // The line above guards this one if it begins with a condition, and has no statement of its own as in "if (done) return;".
        bool isGuard = Conditions.Any(start => above.StartsWith(start, StringComparison.Ordinal)) && !above.Contains(';');
        string condition = above.Split("//")[0].TrimEnd();
        // If more statements follow in the block, write "{ statement ... }". Otherwise the line would seem to be all that is guarded.
        bool blockGoesOn = (hasBraceLine || condition.EndsWith('{')) && !TextAt(line.Line + 1).StartsWith('}');
        string guarded = blockGoesOn ? $"{{ {text} ... }}" : text;
        string quote = isGuard ? $"{condition.TrimEnd('{', ' ')} {guarded}" : text;
        return quote.Length > LengthMax ? $"{quote[..LengthMax]}..." : quote;

        string TextAt(int number) => textOf(new CodePlace(line.File, number, Method: ""))?.Trim() ?? "";
    }
}
