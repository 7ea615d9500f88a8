using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>The wording for a grade that was computed without the course's hidden scenarios.</summary>
/// <remarks>Hidden scenarios exist only in the instructor's repository, so they can't run in the students' copy (the handout) or in the
/// installed <c>labs</c> tool. Such a grade is kept out of course totals and out of the file that is uploaded to a learning platform. Both
/// scale a score by its maximum, which here lacks the hidden points, and a platform's file has no way to mark a grade as
/// incomplete.</remarks>
internal static class IncompleteGrade
{
    /// <summary>The word that marks such a grade in a table.</summary>
    public const string Mark = "incomplete";

    /// <summary>The advice for the instructor, as a sentence.</summary>
    public const string Fix = "To complete them, run 'labs batch' with --regrade in your own course, not in a handout.";

    /// <summary>Says what the grade lacks, as a clause.</summary>
    public static string Describe(int hiddenPoints) => $"{Mark}: hidden scenarios worth {Count(hiddenPoints, "point")} are missing";
}
