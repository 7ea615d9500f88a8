using System.Text.RegularExpressions;

namespace Labs.Wire;

/// <summary>Leaves out a part of a value's text. A cut never splits a number, and leaves no quote or bracket open.</summary>
/// <remarks><c>Labs.Checking</c> references no project, so it compiles this file, too.</remarks>
internal static partial class Ellipsis
{
    // A shorter text in quotes is usually a name or a key.
    private const int CutTextMin = 20;

    // The tokens of a text. The first pattern that matches wins, and only a quoted text is ever cut inside.
    private const string TokenPattern = $"{QuotedText}|{QuotedCharacter}|{Number}|{ClosingBracket}|{BraceOrComma}|{AnyCharacter}";

    // The last quote may be missing, if only the beginning of a value is known.
    private const string QuotedText = @"""(?>[^""\\]+|\\.)*""?";
    private const string QuotedCharacter = @"'\\?.'";

    // More digits than any number has are just a text.
    private const string Number = "-?[0-9][0-9.]{0,59}";

    // The spaces in "{ A = 1, B = 2 }" belong to the braces and the comma beside them.
    private const string ClosingBracket = @"(?<closer> ?\}|[)\]])";
    private const string BraceOrComma = "[{,] ?";

    // A surrogate pair is one token.
    private const string AnyCharacter = @".[\uDC00-\uDFFF]?";

    /// <summary>Cuts off the end, as in <c>Put { Keys = [1, 2, ...], ... }</c>. The result has at most the given length.</summary>
    public static string AtEnd(string text, int length)
    {
        if (text.Length <= length)
            return text;
        var last = PlacesIn(text).TakeWhile(place => place.Index < length)
            .LastOrDefault(place => !place.IsAtCloser && place.Index + place.Scope.Ending.Length <= length);
        return last is null ? "..." : text[..last.Index] + last.Scope.Ending;
    }

    /// <summary>Cuts out the middle, as in <c>[1, 2, ..., 9]</c>. A text stays whole if no cut makes it shorter.</summary>
    /// <param name="head">The most characters to keep of its beginning.</param>
    /// <param name="tail">The most characters to keep of its end.</param>
    public static string InMiddle(string text, int head, int tail)
    {
        if (text.Length <= head + tail || !PlacesIn(text).Any())
            return text;
        var places = PlacesIn(text).Where(place => place.Index <= head || place.Index >= text.Length - tail).ToList();
        var starts = places.Where(place => place.Index <= head && !place.IsAtCloser);
        var ends = places.Where(place => place.Index > head).DistinctBy(place => place.Scope);

        // A cut begins and ends in the same scope, so that the brackets stay balanced. The last such start wins, with its earliest end.
        var cuts =
            from start in starts
            join end in ends on start.Scope equals end.Scope
            let gap = start.Scope.IsCutAnywhere || end.IsAtCloser ? "..." : "..., "
            select text[..start.Index] + gap + text[end.Index..];
        string cut = cuts.LastOrDefault() ?? AtEnd(text, head + tail);
        return cut.Length < text.Length ? cut : text;
    }

    // Lists the places for a cut, in order. Inside brackets, they are only between items, and in long texts.
    private static IEnumerable<Place> PlacesIn(string text)
    {
        var scope = new Scope(outer: null, closer: "");
        for (var token = Token().Match(text); token.Success; token = token.NextMatch())
        {
            bool closes = token.Groups["closer"].Success && scope.Outer is not null;
            if (closes || (scope.IsCutAnywhere && token.Index > 0))
                yield return new Place(token.Index, scope, closes);
            foreach (var place in PlacesInQuotes(text, token, scope))
                yield return place;

            string? closer = CloserOf(token.Value);
            if (closes)
                scope = scope.Outer!;
            else if (closer is not null)
                scope = new Scope(scope, closer);
            if (closer is not null || token.Value[0] == ',')
                yield return new Place(token.Index + token.Length, scope);
        }
    }

    private static IEnumerable<Place> PlacesInQuotes(string text, Match token, Scope outer)
    {
        if (text[token.Index] != '"' || token.Length < CutTextMin)
            yield break;
        var scope = new Scope(outer, "\"");
        for (int i = token.Index + 1; i < token.Index + token.Length; i++)
        {
            if (!char.IsLowSurrogate(text[i]))
                yield return new Place(i, scope);
            // Skips an escape: \u and four more characters, or else a backslash and one. That fits the \u001f of ContentText, but an escape
            // of Notation, such as \u{1f}, only if it has two digits.
            if (text[i] == '\\')
                i += text.AsSpan(i + 1).StartsWith('u') ? 5 : 1;
        }
    }

    private static string? CloserOf(string token) => token switch
    {
        "(" => ")",
        "[" => "]",
        "{" => "}",
        "{ " => " }",
        _ => null,
    };

    [GeneratedRegex(TokenPattern, RegexOptions.Singleline, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Token();

    /// <summary>A place at which a cut may begin or end.</summary>
    /// <param name="Index">The index of the character after the place.</param>
    /// <param name="IsAtCloser">Whether that character begins a closing bracket's token. A cut may end there, but not begin.</param>
    private sealed record Place(int Index, Scope Scope, bool IsAtCloser = false);

    // The inside of a pair of brackets or quotes, or else the whole text.
    private sealed class Scope(Scope? outer, string closer)
    {
        public Scope? Outer => outer;

        /// <summary>Whether a cut need not be between items: inside quotes, and outside all brackets.</summary>
        public bool IsCutAnywhere => closer is "" or "\"";

        /// <summary>What follows a cut here. The outermost brackets always end in dots, so that no cut record looks complete.</summary>
        /// <remarks>In <c>Put { Keys = [1, 2, ...], ... }</c>, it is all that follows <c>2, </c>.</remarks>
        public string Ending => field ??= $"...{closer}{outer?.AfterInnerCut}";

        private bool IsOutermostPair => outer is { Outer: null };

        // The closers from this scope outwards, after a cut in a scope within it.
        private string AfterInnerCut => IsOutermostPair ? $", ...{closer}" : closer + outer?.AfterInnerCut;
    }
}
