namespace Labs.Grader.Classes;

/// <summary>Moodle's name for a student in one assignment, such as <c>Participant 501</c>.</summary>
internal static class MoodleParticipant
{
    private static readonly string[] Words =
    [
        "participant", "participante", "partecipante", "teilnehmerin", "teilnehmer", "deelnemer", "uczestnik", "deltagare", "deltaker",
        "участник", "参与者", "参与人", "參與者", "参加者", "참여자",
    ];

    /// <summary>Whether a text is the word for a participant, in some language.</summary>
    public static bool IsWord(string text) => Words.Contains(Names.Letters(text));

    /// <summary>Returns the number in a cell of a grading worksheet; null if the cell has another form.</summary>
    /// <param name="isAnyWord">Whether the cell is known to be a participant's, so that its language doesn't matter.</param>
    public static string? NumberIn(string cell, bool isAnyWord = false)
    {
        string word = cell.TrimEnd(['0', '1', '2', '3', '4', '5', '6', '7', '8', '9']);
        return word.Length < cell.Length && (isAnyWord || IsWord(word)) ? cell[word.Length..] : null;
    }
}
