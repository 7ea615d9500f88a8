using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Shortens the texts of messages and saved states.</summary>
internal static partial class MessageText
{
    private const int BriefMax = 90;

    /// <summary>Returns a text with less punctuation, such as <c>RequestVote(Term=3, CandidateId=2)</c>.</summary>
    public static string Compact(string text) => Punctuation().Replace(
        text, part => part.Value switch { " = " => "=", " { " => "(", " }" => ")", " { }" => "()", var quoted => quoted });

    /// <summary>Returns a compact text that is short enough for a sentence.</summary>
    public static string Brief(string text) => Compact(text) is { Length: > BriefMax } whole ? $"{whole[..BriefMax]}..." : Compact(text);

    /// <summary>Returns an event's text without the other node, so that a message has the same text at both ends.</summary>
    public static string WithoutPeer(TraceEvent happened)
    {
        if (happened.Peer is null)
            return happened.Text;
        if (happened.Kind == "lost" && happened.Text.LastIndexOf($" to {happened.Peer}: ", StringComparison.Ordinal) is >= 0 and var end)
            return happened.Text[(end + happened.Peer.Length + 6)..];
        foreach (string ending in (string[])[$" to {happened.Peer}", $" from {happened.Peer}", $" from {happened.Peer} arrives, but the caller no longer waits"])
        {
            if (happened.Text.EndsWith(ending, StringComparison.Ordinal))
                return happened.Text[..^ending.Length];
        }

        return happened.Text;
    }

    [GeneratedRegex("""
        "[^"]*"| = | \{ \}| \{ | \}
        """, RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Punctuation();
}
