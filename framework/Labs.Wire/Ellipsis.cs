using System.Text.RegularExpressions;

namespace Labs.Wire;

/// <summary>Shortens the text of a value, such as a record or JSON, by replacing a part with "..." so that the rest stays well
/// formed.</summary>
/// <remarks>
/// <para>Plain truncation could turn 1000 into 10, or leave a quote or a bracket open. So this class splits the text into tokens, lists the
/// <i>places</i> where cutting is safe, and picks the places that keep the most text. Each place knows its <i>scope</i>, the innermost
/// brackets or quotes around it, and hence what must be closed after a cut there.</para>
/// <para>For example, the bars in <c>[|1, |(|2, |3|)|]</c> mark the places. Malformed text must be accepted too, so any closing bracket
/// ends the current scope, whether or not it matches.</para>
/// <para><c>Labs.Checking</c> references no project and compiles its own copy of this file, so use only the base library here.</para>
/// </remarks>
internal static partial class Ellipsis
{
    // A quoted string that is shorter than this, with its quotes, is never cut inside, because it is usually a name or a key.
    private const int CuttableStringLengthMin = 20;

    // Matches one token. The first alternative that matches wins. Only a quoted string is ever cut inside its token.
    private const string TokenPattern = $"{QuotedText}|{QuotedCharacter}|{Number}|{ClosingBracket}|{BraceOrComma}|{AnyCharacter}";

    // A string with backslash escapes. The closing quote is optional, because the caller may pass only the beginning of a value.
    private const string QuotedText = @"""(?>[^""\\]+|\\.)*""?";
    private const string QuotedCharacter = @"'\\?.'";

    // A run of digits that is longer than any real number becomes several tokens, so that it can still be cut.
    private const string Number = "-?[0-9][0-9.]{0,59}";

    // The spaces in "{ A = 1, B = 2 }" belong to the braces and the comma beside them.
    private const string ClosingBracket = @"(?<closer> ?\}|[)\]])";
    private const string BraceOrComma = "[{,] ?";

    // A surrogate pair is one token.
    private const string AnyCharacter = @".[\uDC00-\uDFFF]?";

    /// <summary>Shortens a text to at most the given length by cutting off its end, as in <c>Put { Keys = [1, 2, ...], ... }</c>.</summary>
    /// <remarks>If no cut fits, the result is just "...", even if the length is less than three.</remarks>
    public static string AtEnd(string text, int length)
    {
        if (text.Length <= length)
            return text;
        var lastFitting = PlacesIn(text).TakeWhile(place => place.Index < length)
            .LastOrDefault(place => !place.IsAtCloser && place.Index + place.Scope.Ending.Length <= length);
        return lastFitting is null ? "..." : text[..lastFitting.Index] + lastFitting.Scope.Ending;
    }

    /// <summary>Shortens a text by cutting out its middle, as in <c>[1, 2, ..., 9]</c>, or its end if the middle can't be cut
    /// cleanly.</summary>
    /// <remarks>The text is returned unchanged if the cut wouldn't make it shorter, or if it has no safe place, like a single
    /// number.</remarks>
    /// <param name="head">The most characters to keep before a cut in the middle.</param>
    /// <param name="tail">The most characters to keep after it.</param>
    public static string InMiddle(string text, int head, int tail)
    {
        if (text.Length <= head + tail || !PlacesIn(text).Any())
            return text;
        var places = PlacesIn(text).Where(place => place.Index <= head || place.Index >= text.Length - tail).ToList();
        var starts = places.Where(place => place.Index <= head && !place.IsAtCloser);
        var ends = places.Where(place => place.Index > head).DistinctBy(place => place.Scope);

        // A cut must begin and end in the same scope, so that the brackets stay balanced. To keep the most text, "ends" holds only the
        // earliest end in each scope, and the last start that has an end wins. The dots need a comma if another item follows them.
        var cuts =
            from start in starts
            join end in ends on start.Scope equals end.Scope
            let gap = start.Scope.IsCutAnywhere || end.IsAtCloser ? "..." : "..., "
            select text[..start.Index] + gap + text[end.Index..];
        string cut = cuts.LastOrDefault() ?? AtEnd(text, head + tail);
        return cut.Length < text.Length ? cut : text;
    }

    // Lists the safe places in text order. Outside all brackets, they are between any two tokens. Inside brackets, they are only after the
    // opening bracket, after a comma, and before the closing bracket. A long quoted string also has places between its characters.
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
        if (text[token.Index] != '"' || token.Length < CuttableStringLengthMin)
            yield break;
        var scope = new Scope(outer, "\"");
        for (int i = token.Index + 1; i < token.Index + token.Length; i++)
        {
            if (!char.IsLowSurrogate(text[i]))
                yield return new Place(i, scope);
            // Skip the rest of an escape, so that no cut splits it. A \u is assumed to have four more characters, as in \u001f or \u{1f}.
            // So a longer escape in braces, such as \u{d800}, can still be split.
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
    /// <param name="IsAtCloser">Whether the place is just before a closing bracket. A cut may end there, but not begin.</param>
    private sealed record Place(int Index, Scope Scope, bool IsAtCloser = false);

    // The inside of one pair of brackets or quotes; "closer" is the text that ends it. Scopes are compared by reference, so two lists side
    // by side are different scopes. The root scope is the whole text: it has no outer scope, and its closer is empty.
    private sealed class Scope(Scope? outer, string closer)
    {
        public Scope? Outer => outer;

        /// <summary>Whether this is a quoted string or the root scope, where a cut need not fall between comma-separated items.</summary>
        public bool IsCutAnywhere => closer is "" or "\"";

        /// <summary>The text to append after cutting off the end in this scope: dots, and the closers of all open scopes.</summary>
        /// <remarks>In <c>Put { Keys = [1, 2, ...], ... }</c>, it is <c>...], ... }</c>. The outermost brackets always get dots of their
        /// own, so that a shortened record never looks complete.</remarks>
        public string Ending => field ??= $"...{closer}{outer?.AfterInnerCut}";

        private bool IsOutermostPair => outer is { Outer: null };

        // The closers from this scope outwards, after a cut in a scope within it.
        private string AfterInnerCut => IsOutermostPair ? $", ...{closer}" : closer + outer?.AfterInnerCut;
    }
}
