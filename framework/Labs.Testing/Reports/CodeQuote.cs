using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Names and quotes the lines of a submission.</summary>
/// <param name="textOf">Returns the text of a line; null if it is unknown.</param>
internal sealed class CodeQuote(Func<string, string> pathFor, Func<CodePlace, string?> textOf)
{
    private const int LengthMax = 160;

    private static readonly string[] Conditions = ["if (", "if(", "else if", "} else if", "case ", "catch"];

    public string Place(SourceLine line) => $"{pathFor(line.File)}:{line.Line}";

    /// <summary>Returns the line at which annotations and editors point; null unless the lead's kind has earned that.</summary>
    public SourceLine? LineOfBug(Diagnosis? diagnosis) =>
        diagnosis?.Lead is { } lead && Ranking.TrustIn(lead) == Trust.Line ? LineOf(lead) : null;

    /// <summary>Returns the line to show for some evidence; null if it has none.</summary>
    public SourceLine? LineOf(Evidence evidence)
    {
        if (evidence.Source is not { } line)
            return null;
        // A method of one line leaves the decision to its caller.
        bool isWholeMethod = Quote(line)?.Split(' ')[0] is "public" or "private" or "internal";
        if (!isWholeMethod || evidence.Caller is not { } caller || Quote(caller) is not { } call)
            return line;
        bool isRegistration = call.Contains($".{nameof(Framework.INode.Handle)}", StringComparison.Ordinal);
        return isRegistration ? line : caller;
    }

    /// <summary>Returns the text of a line, after the condition that stands directly above it; null if the text is unknown.</summary>
    public string? Quote(SourceLine line)
    {
        if (TextAt(line.Line) is not [_, ..] text)
            return null;
        bool hasBraceLine = TextAt(line.Line - 1) == "{";
        string above = TextAt(line.Line - (hasBraceLine ? 2 : 1));
        // A condition that has its statement on its own line doesn't guard the next one.
        bool isGuard = Conditions.Any(start => above.StartsWith(start, StringComparison.Ordinal)) && !above.Contains(';');
        string condition = above.Split("//")[0].TrimEnd();
        // Without its braces, the first statement of a longer block would seem to be all that the condition guards.
        bool blockGoesOn = (hasBraceLine || condition.EndsWith('{')) && !TextAt(line.Line + 1).StartsWith('}');
        string guarded = blockGoesOn ? $"{{ {text} ... }}" : text;
        string quote = isGuard ? $"{condition.TrimEnd('{', ' ')} {guarded}" : text;
        return quote.Length > LengthMax ? $"{quote[..LengthMax]}..." : quote;

        string TextAt(int number) => textOf(new CodePlace(line.File, number, ""))?.Trim() ?? "";
    }
}
