using System.Text.RegularExpressions;

namespace Labs.Grader.Questions;

/// <summary>A multiple-choice question about a simulated run of a student's code, together with its entry in the answer key.</summary>
/// <remarks>The student sees the setting, a table of the run's events, the prompt and the options, in that order. Questions are printed on
/// sheets of a fixed size, so a question also estimates how much room it needs.</remarks>
internal sealed partial record Question
{
    // The number of characters that fit into a printed line of prose, and into a table row or an option. Both follow from the fonts and
    // widths in sheet.liquid, the template of the printed sheet, and must change with them.
    private const int ProseWidth = 120;
    private const int RowWidth = 102;

    public required QuestionKind Kind { get; init; }

    /// <summary>The sentences before the table.</summary>
    public required string Setting { get; init; }

    /// <summary>The table. A row usually shows one event, but the sends of one request to several nodes share a row.</summary>
    public required IReadOnlyList<Row> Rows { get; init; }

    /// <summary>The sentences after the table, which end with the question.</summary>
    public required string Prompt { get; init; }

    public required IReadOnlyList<string> Options { get; init; }

    /// <summary>The indexes of the right options, in ascending order.</summary>
    public required IReadOnlyList<int> Right { get; init; }

    /// <summary>Why the answer is right; the student sees this only after answering.</summary>
    public required string Explanation { get; init; }

    /// <summary>A sentence for the instructor's answer key on how to edit the run's plan (its list of steps) to see the answer in a replay;
    /// empty if there is none.</summary>
    public string PlanNote { get; init; } = "";

    /// <summary>The excerpts of the student's code that determine the answer.</summary>
    public required IReadOnlyList<CodeLines> Lines { get; init; }

    /// <summary>The run that the question is about.</summary>
    public required QuizRun Run { get; init; }

    /// <summary>The bug that was planted for the run; null if the run used the student's code unchanged.</summary>
    public CodeChange? Change { get; init; }

    /// <summary>The letters of the right options, as in <c>A, C</c>.</summary>
    public string Answer => string.Join(", ", Right.Select(Letter));

    /// <summary>An upper estimate of the printed lines, including one for the table's header and one for the gap after the
    /// question.</summary>
    public int Height => 1 + Count($"1. {Setting}", ProseWidth) + Count(Prompt, ProseWidth) + 1
        + Rows.Sum(row => Count(row.Text, RowWidth)) + Options.Sum(option => Count(option, RowWidth));

    public static char Letter(int option) => (char)('A' + option);

    /// <summary>Whether the question needs at most <paramref name="height"/> printed lines, shows few enough events, and has no unprintable
    /// characters or escapes.</summary>
    /// <remarks>The options of a "which change was made?" question quote source code, so they may contain escapes.</remarks>
    public bool Fits(int height) => Height <= height && Rows.Sum(row => row.Events.Count) <= NodeHistory.EventsMax
        && !Rows.Select(row => row.Text).Concat(Kind == QuestionKind.Change ? [] : Options).Append(Prompt).Any(Unreadable().IsMatch);

    // Counts the lines of a text after word wrapping. Non-ASCII characters count double, because they can be twice as wide. An overlong
    // word spills over several lines.
    private static int Count(string text, int width)
    {
        // "used" is the filled width of the current line. It starts at -1 because the first word needs no space before it.
        var (lines, used) = (1, -1);
        foreach (int length in text.Split(' ').Select(word => word.Sum(letter => char.IsAscii(letter) ? 1 : 2)))
            (lines, used) = used + 1 + length <= width ? (lines, used + 1 + length) : (lines + 1 + (length / width), length % width);
        return lines;
    }

    // Randomized scenarios also generate strings with unprintable characters. This matches such a character, or the escape (such as \n or
    // \u0001) that a table shows in its place.
    [GeneratedRegex(@"\\[0abfnrtuUvx]|[\p{Cc}\p{Cf}\uFFFD]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Unreadable();
}
