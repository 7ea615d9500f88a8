using Labs.Grader.Classes;
using Labs.Grader.Files;

namespace Labs.Grader.Questions;

/// <summary>A student who gets a sheet.</summary>
/// <param name="Login">The login, or without a roster the submission's name. The questions depend on it.</param>
/// <param name="Label">The name on the sheet.</param>
/// <param name="Submission">The submission that counts for the student.</param>
/// <param name="FileName">The name of the sheet's file and of the key's folder, without an extension.</param>
internal sealed record Examinee(string Login, string Label, ClassSubmission Submission, string FileName)
{
    /// <summary>Lists the students for whom a submission counts in the gradebook, by login.</summary>
    public static IReadOnlyList<Examinee> All(ClassImport import)
    {
        var taken = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var recipients = Recipient.All(import.Authorship, AdjustmentFile.None).Where(one => one.Submission is not null);
        return
        [
            .. recipients.GroupBy(one => one.Submission!.Name)
                .SelectMany(group => group, (group, one) => (
                    Login: one.Member?.Login ?? (group.Count() == 1 ? group.Key : $"{group.Key} {one.Person.Label}"),
                    Recipient: one))
                .OrderBy(one => one.Login, StringComparer.OrdinalIgnoreCase)
                .Select(one => new Examinee(
                    one.Login, one.Recipient.Member?.Label ?? one.Recipient.Name, one.Recipient.Submission!, Unique(one.Login))),
        ];

        string Unique(string login) => Enumerable.Range(1, int.MaxValue - 1)
            .Select(n => n == 1 ? SafeName.Of(login) : $"{SafeName.Of(login)}-{n}")
            .First(taken.Add);
    }
}
