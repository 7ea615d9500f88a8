using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Reads the work of a class for <c>labs copies</c>, from the results folder of a batch or from a download.</summary>
/// <remarks>Only the results know which work was graded: that may be an earlier commit or attempt, which a student has since replaced. No
/// work may drop out silently, because a reader would take that for an acquittal.</remarks>
/// <param name="lab">The lab whose files are compared: the one that the class was given, or one that it builds on.</param>
internal sealed class ComparedClass(LabCatalog catalog, Lab lab, StarterCode starter)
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

    /// <summary>Adds each submission in the gradebook of a results folder, with all of its versions that were graded.</summary>
    public void ReadResults(UserPath folder)
    {
        string gradedLab = LabOf(folder);
        if (gradedLab != lab.Name && !(catalog.Labs().Contains(gradedLab) && catalog.LabOf(gradedLab).BuildsOn.Contains(lab.Name)))
            throw new InputException($"{folder} has the results of the lab {gradedLab}, and not of {lab.Name}");
        folder = StoredOption.WithEncodingOf(folder);
        var file = new ResultsFolder(folder).RequireUneditedGradebook();
        var columns = NamedColumns.Find(Table.Read(file), head => head.IndexOf("submission_hash") is not null)
            ?? throw new InputException($"{file} has no column 'submission_hash'; resume its batch, which writes the file again");
        Notes.Add($"This compares every commit or attempt that was graded for {file}. Each pair appears once, with its most similar versions.");
        if (BatchInputs.FindChange(folder) is { } change) Notes.Add($"That gradebook is out of date: {change}.");

        var roster = new Roster([.. columns.Rows.Select(StudentIn).Where(student => student.Group.Length > 0)]);
        var teamOf = TeamsIn(roster, hasTeams: StoredOption.Find(folder, "teams")?.Value == "yes");
        // A team has a row for each member. The cell is empty for a student without a submission.
        var submissions = columns.Rows.Where(row => NameIn(row).Length > 0).ToLookup(NameIn);
        var results = new ResultsFolder(folder);
        var sources = new StoredSources(results.Layout);
        var formerNames = FindFormerNames(results, submissions.SelectMany(rows => rows).ToLookup(row => StudentIn(row).Login, NameIn));
        foreach (var rows in submissions)
        {
            RosterStudent[] authors = [.. rows.Select(StudentIn).Where(student => student.Name.Length > 0)];
            var (hash, commit) = (columns.Cell(rows.First(), "submission_hash"), columns.Cell(rows.First(), "commit"));
            var counted = new GradedVersion(rows.Key, hash, commit.Length > 0 ? commit : null, Counts: true);
            if (hash.Length == 0) LeaveOut(rows.Key, authors, columns.UnescapedCell(rows.First(), "note"));
            var others = formerNames[rows.Key].Prepend(rows.Key).SelectMany(name => new SubmissionFolder(results, name).ReadAllResults())
                .Select(result => new GradedVersion(result.Submission, result.SubmissionHash, result.Commit, Counts: false));
            List<ComparedVersion> versions = [];
            foreach (var graded in others.Prepend(counted).Where(one => one.Hash.Length > 0).DistinctBy(one => one.Hash))
            {
                if (sources.Read(graded.Submission, graded.Hash) is var (name, files))
                    versions.Add(VersionOf(graded.Describe(name), files));
                else
                    LeaveOut(rows.Key, authors, $"{folder} has no intact copy of {graded.Describe(name: null)}. Resuming its batch saves one, if the download still has these files");
            }

            if (versions.Exists(version => version.Files.Count > 0)) Add(rows.Key, authors, teamOf, versions);
            else if (versions.Count > 0) LeaveOut(rows.Key, authors, $"it was graded without any files of its own for {lab.Name}");
        }

        string NameIn(TableRow row) => columns.UnescapedCell(row, "student");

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
            else Add(submission.Name, authorship.StudentsOf(submission), teamOf, [VersionOf(name: "", version.Files)]);
        }
    }

    /// <summary>Adds work from outside the class, such as last year's.</summary>
    /// <param name="prefix">Separates the names of that work from those of the class, and of any other outside work.</param>
    public void AddOutsideWork(ComparedClass outside, string prefix)
    {
        Unread.AddRange(outside.Unread.Select(unread => $"{prefix}/{unread}"));
        Submissions.AddRange(outside.Submissions.Select(other => other with
        {
            Name = $"{prefix}/{other.Name}",
            Group = $"outside {prefix}/{other.Folder}",
            Folder = $"{prefix.Replace('/', '-')}-{other.Folder}",
            IsFromOutsideClass = true,
        }));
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

    // Finds the folders with results that the gradebook lacks, by the submission that now counts for their authors. Without a clear
    // owner, such a folder is not compared, because a student might be paired with their own work.
    private ILookup<string, string> FindFormerNames(ResultsFolder results, ILookup<string, string> submissionsByLogin)
    {
        string[] former = [.. results.NamesWithResult().Except(submissionsByLogin.SelectMany(names => names))];
        var log = former.Length > 0 ? AttemptLog.Read(results.Folder) : new AttemptLog([]);
        var owned = former.Select(name => (Name: name, Owner: OwnerOf(name))).ToList();
        foreach (var (name, _) in owned.Where(one => one.Owner is null))
            LeaveOut(name, authors: [], "it was graded earlier, but no longer belongs to one submission in the gradebook");
        return owned.Where(one => one.Owner is not null).ToLookup(one => one.Owner!, one => one.Name);

        string? OwnerOf(string name) => log.BySubmission[name].Where(attempt => attempt.Login.Length > 0)
            .SelectMany(attempt => submissionsByLogin[attempt.Login]).Distinct().ToList() is [var only] ? only : null;
    }

    // The graded files may belong to several labs, of which one builds on the others.
    private ComparedVersion VersionOf(string name, IEnumerable<SourceFile> graded)
    {
        var ofLab = graded.Where(file => file.Path.StartsWith($"{lab.Name}/", StringComparison.Ordinal));
        return new(name, [.. ofLab.OrderBy(file => file.Path, StringComparer.Ordinal)], starter);
    }

    private void Add(string name, IReadOnlyList<RosterStudent> authors, Func<RosterStudent, string?> teamOf, List<ComparedVersion> versions)
    {
        string group = authors.Select(teamOf).FirstOrDefault(team => team is not null) ?? $"/{name}";
        Submissions.Add(new(Label(name, authors), group, versions) { Folder = name });
    }

    // A version that has a result in the folder of this submission. Counts says whether the gradebook has that result.
    private sealed record GradedVersion(string Submission, string Hash, string? Commit, bool Counts)
    {
        // 'name' is null unless it was stored with the sources.
        public string Describe(string? name)
        {
            name ??= Commit is null ? SubmittedVersion.NameWithHash(Submission, Hash) : StoredSources.NameOfCommit(Commit);
            return Counts ? $"{name} (in the gradebook)" : name;
        }
    }
}
