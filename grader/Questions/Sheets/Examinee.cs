using Labs.Grader.Classes;
using Labs.Grader.Files;

namespace Labs.Grader.Questions;

/// <summary>A student who gets a printed quiz (a <see cref="Sheet"/>) about their submission.</summary>
/// <param name="Login">The student's login. Without a roster, it is the submission's name, followed by the student's name if several
/// students share the submission. It seeds the questions, so changing it changes the quiz.</param>
/// <param name="Label">The name that is printed on the sheet.</param>
/// <param name="Submission">The submission that counts for the student.</param>
/// <param name="FileName">The name of the sheet's file, without its extension, and of the answer key's folder.</param>
internal sealed record Examinee(string Login, string Label, ClassSubmission Submission, string FileName)
{
    /// <summary>Lists the students for whom a submission counts in the gradebook, sorted by login. Each member of a group is
    /// listed.</summary>
    public static IReadOnlyList<Examinee> All(ClassImport import)
    {
        var takenFileNames = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        // A recipient is a student's row in the gradebook. Its Member is the student's entry in the roster, or null without a roster.
        var recipients = GradeRecipient.All(import.Authorship, AdjustmentFile.None).Where(one => one.Submission is not null);
        return
        [
            .. recipients.GroupBy(one => one.Submission!.Name)
                .SelectMany(group => group, (group, one) => (
                    Login: one.Member?.Login ?? (group.Count() == 1 ? group.Key : $"{group.Key} {one.Person.Label}"),
                    Recipient: one))
                .OrderBy(one => one.Login, StringComparer.OrdinalIgnoreCase)
                .Select(one => new Examinee(
                    one.Login, one.Recipient.Member?.Label ?? one.Recipient.Name, one.Recipient.Submission!, UniqueFileName(one.Login))),
        ];

        // Different logins can give the same safe file name, or names that differ only in case. The later ones get "-2", "-3" and so on.
        string UniqueFileName(string login) => Enumerable.Range(1, int.MaxValue - 1)
            .Select(n => n == 1 ? SafeName.Of(login) : $"{SafeName.Of(login)}-{n}")
            .First(takenFileNames.Add);
    }
}
