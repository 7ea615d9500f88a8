using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Files;

/// <summary>A user's file or folder that a command has renamed, because it needed the name for a file of its own.</summary>
/// <param name="IsEdited">True if the user has edited a file that the command wrote. False if the command has no record of the file, which
/// may then be the user's, or from an earlier release.</param>
internal sealed partial record MovedFile(UserPath From, UserPath To, bool IsEdited)
{
    private const int NamesMax = 20;

    /// <summary>Renames a file or folder to an unused name beside it: <c>gradebook.csv</c> becomes <c>gradebook-kept-1.csv</c>.</summary>
    public static MovedFile Move(UserPath from, bool isEdited)
    {
        // A dot in a folder's name, as in an email address, begins no extension.
        string extension = Directory.Exists(from) ? "" : Path.GetExtension(from);
        var to = Enumerable.Range(1, int.MaxValue - 1)
            .Select(number => from.Change(path => $"{path[..^extension.Length]}-kept-{number}{extension}"))
            .First(name => !Path.Exists(name));
        if (Directory.Exists(from)) Folders.Move(from, to);
        else File.Move(from, to, overwrite: false);
        return new(from, to, isEdited);
    }

    /// <summary>Whether a name has the form that <see cref="Move"/> gives it.</summary>
    public static bool IsNewName(string name) => NewName().IsMatch(name);

    /// <summary>Returns the sentences that tell the user where the files are now; none if there are no files.</summary>
    public static IEnumerable<string> Describe(IEnumerable<MovedFile> moved)
    {
        foreach (var same in moved.OrderBy(file => file.From.Shown, StringComparer.Ordinal).GroupBy(file => file.IsEdited))
        {
            string cause = same.Key ? "You have edited these files" : "Labs can't tell whether you have written or edited these files";
            var names = same.Take(NamesMax).Select(file => PlainText.Line($"{file.From.Shown} to {file.To.Shown}"));
            string more = same.Count() > NamesMax ? $"; and {same.Count() - NamesMax:N0} more in the same way" : "";
            yield return $"{cause}, so they were moved to make room for new ones: {string.Join("; ", names)}{more}.";
        }
    }

    [GeneratedRegex(@"-kept-[0-9]+(\.[^.]+)?$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NewName();
}
