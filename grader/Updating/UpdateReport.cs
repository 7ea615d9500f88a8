using System.Text;
using DiffPlex.Renderer;
using Labs.Grader.Terminal;
using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>Turns an <see cref="UpdatePlan"/> into the text that tells a student what <c>labs update</c> does, and what to do by
/// hand.</summary>
/// <remarks>
/// <para>The plan leads from the installed release of the course (<c>From.Current</c>) to a new release (<c>To</c>). Each of its changes
/// describes one file in up to three versions: <c>Old</c> in the installed release, <c>New</c> in the new one, and <c>Local</c> on disk. A
/// version is null if there is nothing at that path. <c>Local</c> may also be an obstacle, such as a link.</para>
/// <para>Each file belongs to the course or to the student. An update never merges changes into a student's file, so if the starter code of
/// that file (its <i>skeleton</i>) has changed, the report shows a diff for the student to apply.</para>
/// <para>The sections that need attention come last, where they stay visible in a terminal. Paths and notes come from outside, so all text
/// goes through <see cref="PlainText"/>, which escapes control characters.</para>
/// </remarks>
internal sealed class UpdateReport
{
    private const int LinesPerVerbMax = 20;
    private const int FolderDepthMax = 3;

    // PlainText shortens text beyond a limit. This one is generous, so that diffs and release notes normally stay whole.
    private const int TextLengthMax = 100_000;

    private readonly UpdatePlan _plan;
    private readonly StringBuilder _text = new();

    private UpdateReport(UpdatePlan plan) => _plan = plan;

    /// <summary>Returns the report. Its wording must be true both before and after the update, because a dry run prints the same
    /// text.</summary>
    public static string Format(UpdatePlan plan)
    {
        var report = new UpdateReport(plan);
        report.AddHeading();
        report.AddFiles();
        report.AddCourseEdits();
        report.AddSkeletons();
        report.AddWorkflows();
        report.AddNotes();
        report.AddDisclosures();
        return report._text.ToString();
    }

    private void AddHeading()
    {
        var (from, to) = (_plan.From.Current, _plan.To.Manifest);
        string course = to.Notes.Course is { } name ? $" of {name}" : "";
        // With --force, a repository that has lost its manifest (its list of files) can be updated. Its release is then unknown.
        if (_plan.IsUpToDate) Line($"You already have release {to.Name}{course}.");
        else Line($"Update {(_plan.From.HasOwnManifest ? $"from release {from.Name} " : "")}to release {to.Name}{course}.");
        if (_plan.From.Pending.Count > 0) Line("An earlier update was interrupted; this one does the rest.");
        if (_plan.AddedLabs.Count > 0) Line($"New labs: {string.Join(", ", _plan.AddedLabs)}");
        if (_plan.RemovedLabs.Count > 0) Line($"Labs that the course no longer has: {string.Join(", ", _plan.RemovedLabs)}");
        // A lab is begun if the student has edited or added a file in it.
        if (_plan.RemovedLabs.Intersect(_plan.BegunLabs).Any()) Line("Your work on them stays where it is.");
    }

    private void AddFiles()
    {
        var byVerb = _plan.Changes.OrderBy(change => change.Outcome).ToLookup(Verb, change => change.Path)
            .Where(same => same.Key is not null);
        if (byVerb.Any()) Paragraph(byVerb.SelectMany(same => Summarize([.. same]).Select(line => $"  {same.Key,-8} {line}")));
    }

    // Shortens a long list by grouping the paths by their first folders, as in "labs/raft/tests/ (12 files)". If the list is still too
    // long, it tries again with one level of folders less.
    private static string[] Summarize(string[] paths, int depth = FolderDepthMax)
    {
        if (paths.Length <= LinesPerVerbMax) return paths;
        string[] lines =
        [
            .. paths.GroupBy(path => string.Join('/', path.Split('/').Take(depth)))
                .Select(same => same.Count() == 1 ? same.First() : $"{same.Key}/ ({Quantity.Count(same.Count(), "file")})"),
        ];
        return lines.Length <= LinesPerVerbMax || depth == 1 ? lines : Summarize(paths, depth - 1);
    }

    private static string? Verb(FileChange change) => change.Outcome switch
    {
        Outcome.Added => change.Old is null ? "add" : "restore",
        Outcome.Replaced => "replace",
        Outcome.Removed => "remove",
        _ => null,
    };

    private void AddCourseEdits()
    {
        var courseChanges = _plan.Changes.Where(change => change.Owner == Owner.Course).ToList();
        // KeepsCopy means that the file is backed up before it is replaced or removed.
        AddList(
            $"These files belong to the course, and yours differ from what was handed out. The update replaces or removes them,\nand keeps your versions in {_plan.CopiesFolder}/:",
            courseChanges.Where(change => change.KeepsCopy));
        AddList(
            "You have edited these files of the course. This release doesn't change them, so they stay.\nTo get the course's version of one, delete it and update again:",
            courseChanges.Where(change => change.Outcome == Outcome.KeptEdited));

        void AddList(string heading, IEnumerable<FileChange> changes)
        {
            if (changes.Any()) Paragraph([.. heading.Split('\n'), .. changes.Select(change => "  " + change.Local!.Path)]);
        }
    }

    private void AddSkeletons()
    {
        foreach (var change in _plan.Changes.Where(change => change.Owner == Owner.Student))
        {
            if (ExplainSkeletonChange(change) is not { } sentence) continue;
            Paragraph([sentence]);
            string? text = change.New is null ? null : FileContent.Text(_plan.To.Contents[change.New.Path]);
            // Skip the diff if the new skeleton is absent or binary, if it is unchanged, or if the old skeleton's text was not recorded. A
            // file that is new in this release is compared with an empty text.
            if (text is null || text == change.Old?.Skeleton || (change.Old is { Skeleton: null })) continue;
            string diff = UnidiffRenderer.GenerateUnidiff(
                change.Old?.Skeleton?.TrimEnd('\n') ?? "", text.TrimEnd('\n'), "old skeleton", "new skeleton", ignoreWhitespace: false);
            _text.Append(PlainText.Lines(diff, TextLengthMax).TrimEnd('\n')).Append('\n');
        }

        // OffersSkeleton means that the student's version stays, and the new skeleton is saved elsewhere.
        if (_plan.Changes.Any(change => change.OffersSkeleton))
            Paragraph([$"Make these changes in your own code. The update puts the complete skeletons into {_plan.SkeletonsFolder}/."]);
    }

    // Returns null if a change to a student's file needs no explanation. That includes a skeleton that is replaced or removed in a lab that
    // the student hasn't begun; only in a begun lab does such a change have KeepsCopy.
    private string? ExplainSkeletonChange(FileChange change) => change switch
    {
        { Outcome: Outcome.KeptEdited or Outcome.KeptOwn, Local.IsLink: true } =>
            $"{change.Path} stays as it is, because {change.Local.Path} is a symbolic link. Its skeleton has changed.",
        { Outcome: Outcome.KeptEdited, New: null } =>
            $"{change.Path} is no longer in the skeleton. You have edited it, so it stays; delete it if you don't need it.",
        { Outcome: Outcome.KeptEdited } => $"{change.Local!.Path} stays as it is, because you have edited it. Its skeleton has changed.",
        { Outcome: Outcome.KeptDeleted } => $"{change.Path} doesn't come back, because you have deleted or renamed it. Its skeleton has changed.",
        { Outcome: Outcome.KeptOwn } => $"{change.Path} is new in the skeleton, but you already have {change.Local!.Path}, which stays as it is.",
        { Outcome: Outcome.KeptOldName } =>
            $"{change.Old!.Path} is now {change.Path} in the skeleton. You have changed it, so the update doesn't add it a second time.",
        { Outcome: Outcome.Replaced, KeepsCopy: true } =>
            $"{change.Path} gets its new skeleton, because you haven't edited it. Your other files may need changes, too.",
        { Outcome: Outcome.Removed, KeepsCopy: true } =>
            $"{change.Path} is no longer in the skeleton, and you haven't edited it. If your code needs it, take it from {_plan.CopiesFolder}/.",
        _ => null,
    };

    // GitHub rejects a push that changes a workflow file if the token lacks a special scope, so warn the student in advance.
    private void AddWorkflows()
    {
        var written = _plan.Changes.Where(change => Verb(change) is not null).Select(change => change.Path);
        if (written.FirstOrDefault(path => path.StartsWith(".github/workflows/", StringComparison.Ordinal)) is not { } workflow) return;
        Paragraph(
        [
            $"The update changes the workflow {workflow}.",
            "If GitHub refuses your next push, your token lacks the scope 'workflow'. Add it in the token's settings,",
            "or run 'gh auth refresh --scopes workflow', or push over SSH.",
        ]);
    }

    private void AddNotes()
    {
        var from = _plan.From.Current;
        foreach (var (number, text) in _plan.To.Manifest.Notes.Notes.OrderBy(note => note.Key))
        {
            // Show the notes that the student hasn't seen: those of later releases, and those of the current release if they were changed.
            if (text.Length > 0 && number >= from.Number && text != from.Notes.Notes.GetValueOrDefault(number))
                Paragraph([$"Your instructor's notes on release {number}:",
                    .. PlainText.Lines(text, TextLengthMax).Split('\n').Select(line => "  " + line)]);
        }
    }

    // Names the hints and hidden scenarios that this release is the first to reveal. An instructor who updates the repository that students
    // copy can then notice an accidental leak.
    private void AddDisclosures()
    {
        if (_plan.Disclosed.Count > 0)
            Paragraph(["With this release, students get for the first time:", .. _plan.Disclosed.Select(item => "  " + item)]);
    }

    private void Paragraph(IEnumerable<string> lines)
    {
        _text.Append('\n');
        foreach (string line in lines) Line(line);
    }

    private void Line(string line) => _text.Append(PlainText.Line(line, TextLengthMax).TrimEnd()).Append('\n');
}
