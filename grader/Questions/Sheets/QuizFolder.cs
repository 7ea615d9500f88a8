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
/// <para>Examiners add pages and marks to the folder, so only the unedited files of <see cref="OwnedFolder"/> are deleted. Any other file
/// stays, and is moved aside if a new sheet or key needs its name.</para>
/// </remarks>
/// <param name="path">The folder, as the user named it.</param>
internal sealed class QuizFolder(UserPath path, Lab lab)
{
    /// <summary>The file name of the page that combines all sheets for printing.</summary>
    public const string PrintName = "print.html";

    // The tags that enclose a sheet's content in the template, sheet.liquid.
    private const string Begin = "<article>";
    private const string End = "</article>";

    // A marker file that contains the lab's name. It shows that the folder has a quiz, which --resume may continue.
    private const string MarkerFileName = ".quiz";

    private const string Sheets = "sheets";
    private const string Keys = "keys";

    private readonly OwnedFolder _owned = OwnedFolder.Shared(path, "--out", list: "quiz");
    private readonly List<MovedFile> _moved = [];

    // The paths of the user's files that were found where a sheet or a key has been deleted.
    private readonly SortedSet<string> _leftOver = new(StringComparer.Ordinal);

    // Guards the three fields above, because several threads make sheets.
    private readonly Lock _changing = new();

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
        OutputFile.Write(marker, Encoding.UTF8.GetBytes($"{lab.Name}\n"));
        _owned.Write([], replaces: file => file == PrintName || (file.Split('/') is [Sheets, var sheet] && !IsCurrent(sheet)));
        _owned.Write([], replaces: file => file.Split('/') is [Keys, var name, ..] && !names.Contains(name));
        _leftOver.UnionWith(EntriesIn(Sheets).Where(sheet => !IsCurrent(Path.GetFileName(sheet))));
        _leftOver.UnionWith(EntriesIn(Keys).Where(key => !names.Contains(Path.GetFileName(key))));

        bool IsCurrent(string sheet) => Path.GetExtension(sheet) == ".html" && names.Contains(Path.GetFileNameWithoutExtension(sheet));
    }

    /// <summary>Tells the instructor which files were moved, and which have stayed although they belong to no current sheet.</summary>
    public IEnumerable<string> Notes() =>
    [
        .. MovedFile.Describe(_moved),
        .. NameList.SentenceIfAny(
            $"These files in {path} belong to no current sheet, but stay, because you may have written or edited them",
            _leftOver.Except(_moved.Select(moved => moved.From.RelativeTo(path)))),
    ];

    /// <summary>Whether the student's sheet exists and is up to date, that is, whether it shows the same <see cref="Sheet.Id"/>.</summary>
    /// <remarks>This searches the HTML, so it depends on how <c>sheet.liquid</c> prints the id.</remarks>
    public bool Has(Sheet sheet) =>
        File.Exists(FileOf(sheet.Student.FileName))
        && File.ReadAllText(FileOf(sheet.Student.FileName)).Contains($"sheet {sheet.Id}<", StringComparison.Ordinal);

    /// <summary>Deletes a sheet and its key, if they exist. An edited sheet is moved aside, so that it isn't printed.</summary>
    public void Delete(string name) => Change(() =>
    {
        _owned.Write([], replaces: file => file == SheetOf(name));
        MoveAside(SheetOf(name));
        _owned.Write([], replaces: file => file.StartsWith($"{Keys}/{name}/", StringComparison.Ordinal));
        _leftOver.UnionWith(EntriesIn($"{Keys}/{name}"));
    });

    /// <summary>Writes a student's answer key with the files for its replays, and then the sheet. Call <see cref="Delete"/>
    /// first.</summary>
    public void Write(Sheet sheet)
    {
        string folder = $"{Keys}/{sheet.Student.FileName}";
        var replays = sheet.Questions.Select((question, i) => ReplayOf(folder, sheet.Code!, question, i + 1)).ToList();
        SourceFile[] key =
        [
            .. replays.SelectMany(replay => replay.Files).DistinctBy(file => file.Path),
            TextFile("key.html", Page(sheet, [.. replays.Select(replay => replay.Command)])),
        ];
        var page = TextFile(SheetOf(sheet.Student.FileName), Page(sheet, replays: null));
        Change(() =>
        {
            // A folder of sources is moved as a whole, because a replay would also compile the files that remain in it.
            foreach (string entry in key.Select(file => file.Path.Split('/')[0]).Distinct()) MoveAside($"{folder}/{entry}");
            Write([.. key.Select(file => file.UnderFolder(folder)), page]);
        });
    }

    /// <summary>Joins the existing sheets into one document for printing, in which each sheet begins a new page.</summary>
    /// <param name="names">The file names of the sheets, without extensions, in the order of printing.</param>
    public void WritePrint(IEnumerable<string> names)
    {
        string[] pages = [.. names.Select(FileOf).Where(File.Exists).Select(File.ReadAllText)];
        if (pages.Length == 0) return;
        var (head, _, tail) = Split(pages[0]);
        Change(() => Write([TextFile(PrintName, head + string.Concat(pages.Select(page => Split(page).Sheet)) + tail)]));

        // Cuts a page into the sheet and the HTML around it. Text from a student is escaped, so it can't contain these tags.
        static (string Head, string Sheet, string Tail) Split(string page)
        {
            int begin = page.IndexOf(Begin, StringComparison.Ordinal), end = page.IndexOf(End, StringComparison.Ordinal) + End.Length;
            return begin < 0 || end < begin ? ("", "", "") : (page[..begin], page[begin..end], page[end..]);
        }
    }

    private static SourceFile TextFile(string file, string text) => new(file, Encoding.UTF8.GetBytes(text));

    private static string SheetOf(string name) => $"{Sheets}/{name}.html";

    private string FileOf(string name) => path.Combine(Sheets, $"{name}.html");

    // Lists a subfolder's entries by their paths in the quiz's folder. Files that an earlier run has moved aside were reported then.
    private IEnumerable<string> EntriesIn(string folder) =>
        (Directory.Exists(path.Combine(folder)) ? new DirectoryInfo(path.Combine(folder)).GetFileSystemInfos() : [])
        .Where(entry => !JunkFiles.IsJunk(entry.Name) && !MovedFile.IsNewName(entry.Name)).Select(entry => $"{folder}/{entry.Name}");

    private void Change(Action change)
    {
        lock (_changing) InputException.WrapFileErrors($"{path} can't be written", change);
    }

    private void MoveAside(string entry)
    {
        if (_owned.MoveAside(entry) is { } moved) _moved.Add(moved);
    }

    private void Write(SourceFile[] files)
    {
        _moved.AddRange(files.Select(_owned.MakeRoomFor).OfType<MovedFile>());
        _owned.Write(files);
    }

    // Returns the sources and the plan file that reproduce a question's run, with paths in the key's folder, and the command that replays
    // the run. A question about a planted bug (a Change of one line) gets its own copy of the sources. The others share the folder "code".
    private (SourceFile[] Files, string Command) ReplayOf(string key, StudentCode code, Question question, int number)
    {
        string sourcesName = question.Change is null ? "code" : $"code-{number}";
        string planText = new PlanFile(lab.Name, question.Run.Scenario.Name, question.Run.Attempt).Write($"The run of question {number}.");
        SourceFile[] files =
        [
            .. (question.Change?.Apply(code.Files) ?? code.Files)
                .Select(file => file with { Path = $"{sourcesName}/{SafeName.OfPath(file.Path)}" }),
            TextFile($"{number}{PlanFile.Extension}", planText),
        ];
        var folder = path.Combine(key.Split('/'));
        var (sources, plan) = (folder.Combine(sourcesName), folder.Combine(files[^1].Path));
        // As in the quiz's run, the command may replace earlier labs by reference solutions (WithReference) or test doubles (Models).
        // Shown is a path as the user typed it.
        var commands = new SuggestedCommands(lab.Name, sources.Shown, code.WithReference).WithModels(lab, code.Job.Models);
        return (files, commands.ReplayPlan(plan.Shown));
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
