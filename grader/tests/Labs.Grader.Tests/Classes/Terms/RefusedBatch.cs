using System.Text.RegularExpressions;

namespace Labs.Grader.Tests.Terms;

/// <summary>The message of a batch that lacks options, as an instructor reads it.</summary>
internal sealed partial record RefusedBatch(string Message)
{
    /// <summary>The questions, each with all its lines.</summary>
    public string[] Problems => Message.Split("\n- ")[1..];

    /// <summary>The headings of the columns that are asked about.</summary>
    public string[] Columns => [.. Column().Matches(Message).Select(match => match.Groups["heading"].Value)];

    /// <summary>The options that say that none of those columns matters.</summary>
    public string[] IgnoringColumns => [.. Columns.SelectMany(heading => (string[])["--roster-column", $"ignore={heading}"])];

    /// <summary>Runs a batch with made-up results, and returns its refusal; null if it has graded the class.</summary>
    public static RefusedBatch? Of(Action batch)
    {
        try
        {
            batch();
            return null;
        }
        catch (InputException error) when (error.Message.StartsWith("nothing was graded", StringComparison.Ordinal))
        {
            Assert.That(error.Message, Does.Not.Contain("labs batch").And.Not.Contain("--forget"), "a refusal proposes no command");
            return new RefusedBatch(error.Message);
        }
    }

    [GeneratedRegex(
        @"^    ('(?<heading>.*?)'|Column \d+, which has no heading,) in .+?\.(csv|xlsx) has ",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Column();
}
