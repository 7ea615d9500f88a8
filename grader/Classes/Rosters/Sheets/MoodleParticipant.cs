namespace Labs.Grader.Classes;

/// <summary>Parses the label by which Moodle identifies a student within one assignment, such as <c>Participant 501</c>.</summary>
/// <remarks>Moodle translates the word, as in <c>Teilnehmer/in501</c>, so only the number can serve as an id.</remarks>
internal static class MoodleParticipant
{
    // In the form that NameText.LettersAndDigits returns: lowercase, without spaces and punctuation.
    private static readonly string[] Words =
    [
        "participant", "participante", "partecipante", "teilnehmerin", "teilnehmer", "deelnemer", "uczestnik", "deltagare", "deltaker",
        "участник", "参与者", "参与人", "參與者", "参加者", "참여자",
    ];

    /// <summary>Whether a text is Moodle's word for 'participant' in a known language.</summary>
    public static bool IsWord(string text) => Words.Contains(NameText.LettersAndDigits(text));

    /// <summary>Returns the number at the end of a participant's label; null if the cell is not such a label.</summary>
    /// <param name="isAnyWord">Accepts any text before the number. Pass true only if the column is known to have such labels, because a
    /// login may end in digits, too.</param>
    public static string? NumberIn(string cell, bool isAnyWord = false)
    {
        string word = cell.TrimEnd(['0', '1', '2', '3', '4', '5', '6', '7', '8', '9']);
        return word.Length < cell.Length && (isAnyWord || IsWord(word)) ? cell[word.Length..] : null;
    }
}
