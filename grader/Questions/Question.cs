using System.Text.RegularExpressions;

namespace Labs.Grader.Questions;

/// <summary>A question about a run of a student's code, with its key.</summary>
internal sealed partial record Question
{
    // The characters that fit into a printed line of prose, and into a row of the table or an option. See sheet.liquid.
    private const int ProseWidth = 120;
    private const int RowWidth = 102;

    public required QuestionKind Kind { get; init; }

    /// <summary>The sentences before the table.</summary>
    public required string Setting { get; init; }

    public required IReadOnlyList<Row> Rows { get; init; }

    /// <summary>The sentences after the table, which end with the question.</summary>
    public required string Prompt { get; init; }

    public required IReadOnlyList<string> Options { get; init; }

    /// <summary>The indexes of the right options, in ascending order.</summary>
    public required IReadOnlyList<int> Right { get; init; }

    public required string Explanation { get; init; }

    /// <summary>A sentence about the plan that repeats the run, which only a key has; empty if there is none.</summary>
    public string PlanNote { get; init; } = "";

    /// <summary>The student's lines that decide the answer.</summary>
    public required IReadOnlyList<CodeLines> Lines { get; init; }

    public required Run Run { get; init; }

    /// <summary>The change with which the run was made; null for the student's own code.</summary>
    public CodeChange? Change { get; init; }

    /// <summary>The letters of the right options, as in <c>A, C</c>.</summary>
    public string Answer => string.Join(", ", Right.Select(Letter));

    /// <summary>An upper estimate of the printed lines, including the space after the question.</summary>
    public int Height => 1 + Count($"1. {Setting}", ProseWidth) + Count(Prompt, ProseWidth) + 1
        + Rows.Sum(row => Count(row.Text, RowWidth)) + Options.Sum(option => Count(option, RowWidth));

    public static char Letter(int option) => (char)('A' + option);

    /// <summary>Whether it shows few enough events and no control character, and needs at most this many printed lines.</summary>
    public bool Fits(int height) => Height <= height && Rows.Sum(row => row.Events.Count) <= NodeHistory.EventsMax
        && !Rows.Select(row => row.Text).Concat(Kind == QuestionKind.Change ? [] : Options).Append(Prompt).Any(Unreadable().IsMatch);

    // Fills lines with words. Letters of other scripts can be twice as wide.
    private static int Count(string text, int width)
    {
        var (lines, used) = (1, -1);
        foreach (int word in text.Split(' ').Select(word => word.Sum(letter => char.IsAscii(letter) ? 1 : 2)))
            (lines, used) = used + 1 + word <= width ? (lines, used + 1 + word) : (lines + 1 + (word / width), word % width);
        return lines;
    }

    // A search also draws texts with characters that don't print, which a table shows as escapes.
    [GeneratedRegex(@"\\[0abfnrtuUvx]|[\p{Cc}\p{Cf}\uFFFD]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Unreadable();
}
