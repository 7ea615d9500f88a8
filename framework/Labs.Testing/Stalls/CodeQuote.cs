using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Quotes a line of the submission.</summary>
internal static class CodeQuote
{
    private const int LengthMax = 140;

    private static readonly string[] Conditions = ["if (", "if(", "else if", "} else if", "case ", "catch"];

    /// <summary>Formats a line and its caller, with the text of the one that says more.</summary>
    public static string Place(SourceLine line, SourceLine? caller, Func<string, string> pathFor, Func<CodePlace, string?> textOf)
    {
        string? quote = Of(line, textOf);
        // A method of one line leaves the decision to its caller.
        bool isWholeMethod = quote?.Split(' ')[0] is "public" or "private" or "internal";
        if (isWholeMethod && caller is not null && Of(caller, textOf) is { } call)
            return $"{Wording.Place(line, caller, pathFor)} `{call}`";
        return Wording.Place(line, caller, pathFor, quote is null ? "" : $" `{quote}`");
    }

    // Returns the text of a line, after the condition that stands directly above it; null if the text is unknown.
    private static string? Of(SourceLine line, Func<CodePlace, string?> textOf)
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
