using System.Text.RegularExpressions;

namespace Labs.Grader.Tests.Terms;

/// <summary>The message of a batch that lacks options, as an instructor reads it.</summary>
internal sealed partial record RefusedBatch(string Message)
{
    /// <summary>The lines that each say what is missing.</summary>
    public string[] Problems => [.. Message.Split('\n').Where(line => line.StartsWith("  - ", StringComparison.Ordinal))];

    /// <summary>The printed commands without the word 'labs', each split as a shell would split it.</summary>
    public List<string>[] Commands =>
    [
        .. from line in Message.Split('\n')
           where line.StartsWith("  labs batch ", StringComparison.Ordinal)
           select Word().Matches(line).Skip(1).Select(word => string.Concat(word.Groups["text"].Captures)).ToList(),
    ];

    /// <summary>Runs a batch with made-up results, and returns its refusal; null if it has graded the class.</summary>
    public static RefusedBatch? Of(Action batch)
    {
        try
        {
            batch();
            return null;
        }
        catch (InputException error) when (error.Message.Contains("only you can state", StringComparison.Ordinal))
        {
            return new RefusedBatch(error.Message);
        }
    }

    [GeneratedRegex(
        """('(?<text>[^']*)'|"(?<text>[^"]*)"|\\(?<text>')|(?<text>[^ '"]))+""",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Word();
}
