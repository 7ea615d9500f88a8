using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>The words for a grade that lacks the course's hidden scenarios, because a handout or the packed tool made it.</summary>
/// <remarks>Such a grade goes into no course total, and into no learning platform's grade file. Both scale a score by its maximum, which
/// here lacks the hidden points. And a platform's file has no way to mark a grade as incomplete.</remarks>
internal static class IncompleteGrade
{
    /// <summary>The word that marks such a grade in a table.</summary>
    public const string Mark = "incomplete";

    /// <summary>The advice for the instructor, as a sentence.</summary>
    public const string Fix = "To complete them, run 'labs batch' with --regrade in your own course, not in a handout.";

    /// <summary>Says what the grade lacks, as a clause.</summary>
    public static string Describe(int hiddenPoints) => $"{Mark}: hidden scenarios worth {Count(hiddenPoints, "point")} are missing";
}
