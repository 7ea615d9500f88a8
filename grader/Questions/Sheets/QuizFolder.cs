using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>The output folder of a class's quiz, which holds each student's question sheet and answer key as HTML pages.</summary>
/// <remarks>
/// <para>A student's sheet is <c>sheets/NAME.html</c>. The folder <c>keys/NAME</c> holds the answer key, and what is needed to replay the
/// run of each question: the sources, and a <i>plan file</i> that lists the run's steps. The template <c>sheet.liquid</c> renders both the
/// sheet and the key.</para>
/// <para>A sheet is written after its key, and deleted before it. So even after an interruption, every sheet has a complete key, and
/// resuming only needs to look at the sheets.</para>
/// </remarks>
/// <param name="path">The folder, as the user named it.</param>
internal sealed class QuizFolder(UserPath path, Lab lab)
{
    /// <summary>The file name of the page that combines all sheets for printing.</summary>
    public const string PrintName = "print.html";

    // The tags that enclose a sheet's content in the template, sheet.liquid.
    private const string Begin = "<article>";
    private const string End = "</article>";

    // A marker file that contains the lab's name. It shows that this class made the folder's sheets and keys, and may replace them.
    private const string MarkerFileName = ".quiz";

    private string Sheets => Path.Combine(path, "sheets");

    private UserPath Keys => path.Combine("keys");

    /// <summary>Creates the folder, or prepares an existing one for resuming. Deletes the sheets and keys of students who are not
    /// listed.</summary>
    /// <param name="names">The file names of the current students' sheets, without extensions.</param>
    /// <param name="resume">Whether the folder may already contain a quiz.</param>
    /// <exception cref="InputException">The folder contains unrelated files or another lab's quiz, or it contains a quiz and
    /// <paramref name="resume"/> is false.</exception>
    public void Open(IReadOnlySet<string> names, bool resume)
    {
        OutputFile.CreateFolder(path);
        string marker = Path.Combine(path, MarkerFileName);
        var entries = Directory.EnumerateFileSystemEntries(path).Select(entry => Path.GetFileName(entry));
        // Even a new folder may contain the two CSV files that say which submission belongs to which student.
        var others = entries.Except([Decisions.FileName, MatchingTable.FileName], StringComparer.OrdinalIgnoreCase);
        if (!File.Exists(marker) && others.Any(name => !name.StartsWith('.')))
            throw new InputException($"{path} contains other files; name an empty folder for the sheets");
        if (File.Exists(marker) && File.ReadAllText(marker).Trim() != lab.Name)
            throw new InputException($"{path} contains the sheets of another lab; name an empty folder for the sheets");
        if (File.Exists(marker) && !resume) throw new InputException($"{path} already contains sheets; add --resume to continue with them");
        Write(marker, $"{lab.Name}\n");
        File.Delete(Path.Combine(path, PrintName));
        foreach (string file in Directory.CreateDirectory(Sheets).GetFiles("*.html").Select(file => file.FullName))
        {
            if (!names.Contains(Path.GetFileNameWithoutExtension(file))) Delete(Path.GetFileNameWithoutExtension(file));
        }
    }

    /// <summary>Whether the student's sheet exists and is up to date, that is, whether it shows the same <see cref="Sheet.Id"/>.</summary>
    /// <remarks>This searches the HTML, so it depends on how <c>sheet.liquid</c> prints the id.</remarks>
    public bool Has(Sheet sheet) =>
        File.Exists(FileOf(sheet.Student.FileName))
        && File.ReadAllText(FileOf(sheet.Student.FileName)).Contains($"sheet {sheet.Id}<", StringComparison.Ordinal);

    /// <summary>Deletes a sheet and its key, if they exist.</summary>
    public void Delete(string name)
    {
        File.Delete(FileOf(name));
        Folders.Delete(Path.Combine(Keys, name));
    }

    /// <summary>Writes a student's answer key with the files for its replays, and then the sheet.</summary>
    /// <remarks>Call <see cref="Delete"/> first, because sources that remain from an older key would not be replaced.</remarks>
    public void Write(Sheet sheet)
    {
        var folder = Keys.Combine(sheet.Student.FileName);
        string[] replays = [.. sheet.Questions.Select((question, i) => WriteReplay(folder, sheet.Code!, question, i + 1))];
        Write(Path.Combine(folder, "key.html"), Page(sheet, replays));
        Write(FileOf(sheet.Student.FileName), Page(sheet, replays: null));
    }

    /// <summary>Joins the existing sheets into one document for printing, in which each sheet begins a new page.</summary>
    /// <param name="names">The file names of the sheets, without extensions, in the order of printing.</param>
    public void WritePrint(IEnumerable<string> names)
    {
        string[] pages = [.. names.Select(FileOf).Where(File.Exists).Select(File.ReadAllText)];
        if (pages.Length == 0) return;
        var (head, _, tail) = Split(pages[0]);
        Write(Path.Combine(path, PrintName), head + string.Concat(pages.Select(page => Split(page).Sheet)) + tail);

        // Cuts a page into the sheet and the HTML around it. Text from a student is escaped, so it can't contain these tags.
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

    // Writes the sources and the plan file that reproduce a question's run, and returns the command that replays the run. A question about
    // a planted bug (a Change of one line) gets its own copy of the sources. The others share the folder "code", which is written once.
    private string WriteReplay(UserPath folder, StudentCode code, Question question, int number)
    {
        var sources = folder.Combine(question.Change is null ? "code" : $"code-{number}");
        var files = Directory.Exists(sources) ? [] : question.Change?.Apply(code.Files) ?? code.Files;
        OutputFile.WriteAll(sources, files.Select(file => file with { Path = SafeName.OfPath(file.Path) }));
        var plan = folder.Combine($"{number}{PlanFile.Extension}");
        Write(plan, new PlanFile(lab.Name, question.Run.Scenario.Name, question.Run.Attempt).Write($"The run of question {number}."));
        // As in the quiz's run, the command may replace earlier labs by reference solutions (WithReference) or test doubles (Models).
        // Shown is a path as the user typed it.
        return new SuggestedCommands(lab.Name, sources.Shown, code.WithReference).WithModels(lab, code.Job.Models).ReplayPlan(plan.Shown);
    }

    // Renders the student's sheet if replays is null, and otherwise the answer key, with one replay command for each question. The data for
    // a sheet contains no answers (Keys is empty), so no mistake in the template can print them.
    // The template reads the properties of these anonymous objects by name, so rename them in both places.
    private string Page(Sheet sheet, string[]? replays) =>
        HtmlPage.RenderPage(title: $"{(replays is null ? "Quiz" : "Key")}: {lab.Title}", template: "sheet", model: new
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
