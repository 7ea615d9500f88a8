namespace Labs.Grader.Classes;

/// <summary>The words in the names of assignments, in lowercase.</summary>
internal static class AssignmentWords
{
    private const string PartLetters = "abcdefgh";

    private static readonly string[] Fillers =
    [
        "lab", "project", "assignment", "homework", "hw", "pa", "mp", "exercise", "programming", "code", "week", "part", "parts", "pt",
        "and", "to", "aufgabe", "praktikum", "projekt", "woche", "teil", "und", "实验", "作业",
    ];

    private static readonly string[] OtherWork =
    [
        "quiz", "exam", "midterm", "reading", "paper", "report", "writeup", "essay", "survey", "questions", "review", "discussion",
        "lecture", "presentation", "attendance", "klausur", "bericht", "测验", "报告",
    ];

    /// <summary>Whether a word only numbers an assignment or names its parts, as in 'Lab 2, part B'.</summary>
    public static bool IsFiller(string word) =>
        Pieces(word).All(piece => Fillers.Contains(piece) || PartLetters.Contains(piece, StringComparison.Ordinal));

    /// <summary>Whether a word says that an assignment is not a lab's code, as 'quiz' does.</summary>
    public static bool IsOfOtherWork(string word) => Pieces(word).Any(OtherWork.Contains);

    private static string[] Pieces(string word) => word.Split([.. "0123456789"], StringSplitOptions.RemoveEmptyEntries);
}
