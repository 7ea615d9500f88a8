using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A signature of a failure that ignores its particular servers, keys, indexes and times, so that two runs can be said to fail in
/// the same way.</summary>
/// <remarks>For example, shrinking, which looks for a shorter run with the same failure, compares signatures. The reasons "term 3 has
/// leaders 0 and 2" and "term 7 has leaders 1, 2 and 4" both become "term # has leaders #".</remarks>
/// <param name="Kind">The kind of failure as a word, such as <c>safety</c>.</param>
/// <param name="Rule">The section of the lab's pages (usually of <c>FAILURES.md</c>) that the reason links to. Without a link, it is the
/// reason with <c>#</c> in place of its names and numbers.</param>
internal sealed partial record FailureSignature(string Kind, string Rule)
{
    public static FailureSignature Of(Failure failure) => Of(FailureReport.KindName(failure.Kind), failure.Violation);

    public static FailureSignature Of(string kind, Violation violation)
    {
        return new FailureSignature(kind, violation.FirstSection() is { } section
            ? $"see {section}"
            : List().Replace(NameOrNumber().Replace(violation.WithoutLinks(), "#"), "#"));
    }

    // Matches a node's address ("raft/2"), text in double or single quotation marks (but not an apostrophe, as in "didn't"), or a number.
    [GeneratedRegex("""\b[a-z]+/\d+\b|"[^"]*"|(?<!\w)'.*?'(?!\w)|-?\d+(?:[.,]\d+)*""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NameOrNumber();

    // Matches a list of placeholders, such as "#, # and #", so that the length of a list doesn't affect the signature.
    [GeneratedRegex("#(?:(?:,| and|, and) #)+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex List();
}
