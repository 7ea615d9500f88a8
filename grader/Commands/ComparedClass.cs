using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Reads the work of a class for <c>labs copies</c>, from the results folder of a batch or from a download.</summary>
/// <remarks>Only the results know which work counts: that may be an earlier commit or attempt, which a student has since replaced. No
/// submission may drop out silently, because a reader would take that for an acquittal.</remarks>
/// <param name="skeletonHashes">The hashes of the starter code, which doesn't count as shared.</param>
internal sealed class ComparedClass(Lab lab, IReadOnlySet<ulong> skeletonHashes)
{
    public List<ComparedSubmission> Submissions { get; } = [];

    /// <summary>What could not be compared, each with its name first and then the reason.</summary>
    public List<string> Unread { get; } = [];

    /// <summary>Sentences that say which work was taken.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Whether a batch or its dry run has written the folder.</summary>
    public static bool IsResults(UserPath folder) =>
        new ResultsFolder(folder).HasBatch || File.Exists(folder.Combine(ResultsLayout.Options));

    /// <summary>Returns the name of the lab that was graded in a results folder.</summary>
    /// <exception cref="InputException">No batch has finished there.</exception>
    public static string LabOf(UserPath results) =>
        File.Exists(results.Combine(ResultsLayout.GradebookName)) && new ResultsFolder(results).SettingsHistory is [var first, ..]
            ? first.Lab
            : throw new InputException($"{results} has no gradebook, so Labs doesn't know yet which work counts; let its batch finish first");

    /// <summary>Adds the work that the gradebook of a results folder counts.</summary>
    public void ReadResults(UserPath folder)
    {
        if (LabOf(folder) is var graded && graded != lab.Name)
            throw new InputException($"{folder} has the results of the lab {graded}, and not of {lab.Name}");
        folder = StoredOption.WithEncodingOf(folder);
        var file = folder.Combine(ResultsLayout.GradebookName);
        var columns = NamedColumns.Find(Table.Read(file), head => head.IndexOf("submission_hash") is not null)
            ?? throw new InputException($"{file} has no column 'submission_hash'; resume its batch, which writes the file again");
        Notes.Add($"This compares the work that counts in {file}, even if that is an earlier commit or attempt.");
        if (BatchInputs.FindChange(folder) is { } change) Notes.Add($"That gradebook is out of date: {change}.");

        var copies = CopiesByHash(new ResultsLayout(folder).CopiesFolder);
        var roster = new Roster([.. columns.Rows.Select(StudentIn).Where(student => student.Group.Length > 0)]);
        var teamOf = TeamsIn(roster, hasTeams: StoredOption.Find(folder, "teams")?.Value == "yes");
        // A team has a row for each member. The cell is empty for a student without a submission.
        foreach (var rows in columns.Rows.GroupBy(row => columns.UnescapedCell(row, "student")).Where(rows => rows.Key.Length > 0))
        {
            RosterStudent[] authors = [.. rows.Select(StudentIn).Where(student => student.Name.Length > 0)];
            string hash = columns.Cell(rows.First(), "submission_hash");
            if (copies.TryGetValue(hash, out var files))
                Add(rows.Key, authors, teamOf, files);
            else
                LeaveOut(rows.Key, authors, hash.Length == 0 ? columns.UnescapedCell(rows.First(), "note")
                    : $"{folder} has no intact copy of the graded files. Resuming its batch saves one, if the download still has them");
        }

        RosterStudent StudentIn(TableRow row) => new(
            columns.UnescapedCell(row, "login"), columns.UnescapedCell(row, "name"), Email: "", columns.UnescapedCell(row, "section"),
            columns.UnescapedCell(row, "group"));
    }

    /// <summary>Adds the latest work of each submission in a download.</summary>
    /// <param name="output">The command's output folder, which may lie among the submissions.</param>
    public void ReadDownload(UserPath download, UserPath output, ImportSettings settings)
    {
        var (_, listing, authorship) = ClassImport.Read(download, new ResultsLayout(output), settings);
        Notes.Add($"This compares only the latest work in {download}. To compare the work that was graded, name the results folder instead.");
        Unread.AddRange(listing.LeftOut.Where(entry => !entry.IsRoutine).Select(entry => PlainText.Line($"{entry.Name}: {entry.Reason}")));
        var teamOf = TeamsIn(settings.Roster, hasTeams: settings.HasTeams == true);
        foreach (var submission in listing.Submissions)
        {
            var version = submission.Candidates
                .FirstOrDefault(candidate => candidate is { Refusal: null, IsUnchanged: false }, submission.DefaultVersion);
            if (version.Refusal is { } refusal) LeaveOut(submission.Name, authorship.StudentsOf(submission), refusal);
            else Add(submission.Name, authorship.StudentsOf(submission), teamOf, version.Files);
        }
    }

    // A copy of one version has a '~' in its name. The rest of the name proves nothing: it may be a commit, or a teammate's submission.
    private static Dictionary<string, SourceFile[]> CopiesByHash(UserPath folder)
    {
        var copies = new Dictionary<string, SourceFile[]>();
        foreach (string copy in Directory.Exists(folder) ? Directory.GetDirectories(folder, "*~*") : [])
        {
            var files = AttemptCopies.FilesIn(copy);
            copies[SourceHash.Of(files)] = [.. files.OrderBy(file => file.Path, StringComparer.Ordinal)];
        }

        return copies;
    }

    // Returns a function that identifies a student's team by its first member, or gives null. Teammates are not compared, so a group that
    // may be a tutorial must not pass for a team.
    private static Func<RosterStudent, string?> TeamsIn(Roster roster, bool hasTeams)
    {
        var judge = new GroupJudge(roster);
        return student => hasTeams && student.Group.Length > 0 && judge.DoubtAbout(student.Group) is null
            ? roster.TeamsCalled(student.Group).FirstOrDefault(team => team.Any(mate => mate.Login == student.Login))?[0].Login
            : null;
    }

    private static string Label(string name, IReadOnlyList<RosterStudent> authors) =>
        string.Join("; ", authors.Select(author => author.Name)) is [_, ..] names && names != name ? $"{name} ({names})" : name;

    private void LeaveOut(string name, IReadOnlyList<RosterStudent> authors, string reason) =>
        Unread.Add(PlainText.Line($"{Label(name, authors)}: {reason}"));

    private void Add(string name, IReadOnlyList<RosterStudent> authors, Func<RosterStudent, string?> teamOf, IEnumerable<SourceFile> graded)
    {
        // The graded files may include those of the labs that this lab builds on.
        SourceFile[] files = [.. graded.Where(file => file.Path.StartsWith($"{lab.Name}/", StringComparison.Ordinal))];
        string group = authors.Select(teamOf).FirstOrDefault(team => team is not null) ?? $"/{name}";
        Submissions.Add(new(Label(name, authors), group, files, new Fingerprints(files, skeletonHashes)) { Folder = name });
    }
}
