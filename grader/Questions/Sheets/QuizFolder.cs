using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>The folder with a class's sheets and keys.</summary>
/// <remarks>A sheet is written after its key, so each sheet has one.</remarks>
/// <param name="path">The folder, as the user named it.</param>
internal sealed class QuizFolder(UserPath path, Lab lab)
{
    /// <summary>The name of the page with all sheets.</summary>
    public const string PrintName = "print.html";

    private const string Begin = "<article>";
    private const string End = "</article>";

    // Shows that the folder's sheets and keys are ours to replace.
    private const string MarkName = ".quiz";

    private string Sheets => Path.Combine(path, "sheets");

    private UserPath Keys => path.Combine("keys");

    /// <summary>Creates the folder, or continues with it. Sheets and keys of other students than these are deleted.</summary>
    /// <param name="names">The names of the sheets' files.</param>
    /// <param name="resume">Whether the folder may have sheets.</param>
    /// <exception cref="InputException">The folder has other files, or has sheets although none should be kept.</exception>
    public void Open(IReadOnlySet<string> names, bool resume)
    {
        OutputFile.CreateFolder(path);
        string mark = Path.Combine(path, MarkName);
        var entries = Directory.EnumerateFileSystemEntries(path).Select(entry => Path.GetFileName(entry));
        var others = entries.Except([Decisions.FileName, MatchingTable.FileName], StringComparer.OrdinalIgnoreCase);
        if (!File.Exists(mark) && others.Any(name => !name.StartsWith('.')))
            throw new InputException($"{path} contains other files; name an empty folder for the sheets");
        if (File.Exists(mark) && File.ReadAllText(mark).Trim() != lab.Name)
            throw new InputException($"{path} contains the sheets of another lab; name an empty folder for the sheets");
        if (File.Exists(mark) && !resume) throw new InputException($"{path} already contains sheets; add --resume to continue with them");
        Write(mark, $"{lab.Name}\n");
        File.Delete(Path.Combine(path, PrintName));
        foreach (string file in Directory.CreateDirectory(Sheets).GetFiles("*.html").Select(file => file.FullName))
        {
            if (!names.Contains(Path.GetFileNameWithoutExtension(file))) Delete(Path.GetFileNameWithoutExtension(file));
        }
    }

    /// <summary>Whether the folder has this sheet, for the same sources and secret.</summary>
    public bool Has(Sheet sheet) =>
        File.Exists(FileOf(sheet.Student.FileName))
        && File.ReadAllText(FileOf(sheet.Student.FileName)).Contains($"sheet {sheet.Id}<", StringComparison.Ordinal);

    /// <summary>Deletes a sheet and its key, if they exist.</summary>
    public void Delete(string name)
    {
        File.Delete(FileOf(name));
        Folders.Delete(Path.Combine(Keys, name));
    }

    /// <summary>Writes a sheet, and its key with all that the replays need.</summary>
    public void Write(Sheet sheet)
    {
        var folder = Keys.Combine(sheet.Student.FileName);
        string[] replays = [.. sheet.Questions.Select((question, i) => WriteReplay(folder, sheet.Code!, question, i + 1))];
        Write(Path.Combine(folder, "key.html"), Page(sheet, replays));
        Write(FileOf(sheet.Student.FileName), Page(sheet, replays: null));
    }

    /// <summary>Writes the page with all sheets, each on new paper.</summary>
    /// <param name="names">The names of the sheets' files, in order.</param>
    public void WritePrint(IEnumerable<string> names)
    {
        string[] pages = [.. names.Select(FileOf).Where(File.Exists).Select(File.ReadAllText)];
        if (pages.Length == 0) return;
        var (head, _, tail) = Split(pages[0]);
        Write(Path.Combine(path, PrintName), head + string.Concat(pages.Select(page => Split(page).Sheet)) + tail);

        // A student's text is escaped, so it can't contain these tags.
        static (string Head, string Sheet, string Tail) Split(string page)
        {
            int begin = page.IndexOf(Begin, StringComparison.Ordinal), end = page.IndexOf(End, StringComparison.Ordinal) + End.Length;
            return begin < 0 || end < begin ? ("", "", "") : (page[..begin], page[begin..end], page[end..]);
        }
    }

    private static void Write(string file, string text)
    {
        OutputFile.CreateFolder(Path.GetDirectoryName(file)!);
        OutputFile.Write(file, Encoding.UTF8.GetBytes(text));
    }

    private string FileOf(string name) => Path.Combine(Sheets, $"{name}.html");

    private string WriteReplay(UserPath folder, StudentCode code, Question question, int number)
    {
        var sources = folder.Combine(question.Change is null ? "code" : $"code-{number}");
        var files = Directory.Exists(sources) ? [] : question.Change?.Apply(code.Files) ?? code.Files;
        OutputFile.WriteAll(sources, files.Select(file => file with { Path = SafeName.OfPath(file.Path) }));
        var plan = folder.Combine($"{number}{PlanFile.Extension}");
        Write(plan, new PlanFile(lab.Name, question.Run.Scenario.Name, question.Run.Attempt).Write($"The run of question {number}."));
        return new SuggestedCommands(lab.Name, sources.Shown, code.WithReference).WithModels(lab, code.Job.Models).Plan(plan.Shown);
    }

    // A sheet's model has nothing of the key, so that no change of the template can print it.
    private string Page(Sheet sheet, string[]? replays) => HtmlPage.Write($"{(replays is null ? "Quiz" : "Key")}: {lab.Title}", "sheet", new
    {
        Lab = lab.Title,
        Student = sheet.Student.Label,
        Submission = sheet.Student.Submission.Name,
        sheet.Id,
        sheet.Problem,
        IsKey = replays is not null,
        Questions = sheet.Questions.Select((question, i) => new
        {
            question.Setting,
            Rows = question.Rows.Select(row => new { row.Time, row.Text }).ToList(),
            question.Prompt,
            Options = question.Options.Select((text, option) => new { Letter = $"{Question.Letter(option)}", Text = text }).ToList(),
            Keys = replays is null ? [] : new[]
            {
                new
                {
                    Kind = question.Kind.ToString().ToLowerInvariant(),
                    question.Answer,
                    Explanation = $"{question.Explanation} {question.PlanNote}".TrimEnd(),
                    Lines = question.Lines.Select(part => new { part.Path, part.Text }).ToList(),
                    Replay = replays[i],
                },
            },
        }).ToList(),
    });
}
