using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs update [SOURCE]</c>, which updates a student's repository to a newer release of the course, and keeps the
/// student's work.</summary>
/// <remarks>A release of the course is called a <i>handout</i>. Its <i>manifest</i> lists the hash of each file, so that an update can tell
/// the student's edits from the course's changes. This class finds the new handout and the repository to update.
/// <see cref="UpdatePlanner"/> then works out the changes without writing anything, and <see cref="UpdateWriter"/> applies them.</remarks>
internal sealed class UpdateCommand(CommandContext context)
    : LabsCommand(context, "update", "Gets a newer release of the course, and keeps your work.")
{
    private readonly Argument<string?> _source = new("SOURCE")
    {
        Description = "The newer handout: a folder, a zip or tar archive, or a Git URL (default: the URL that your course names)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<bool> _dryRun = Inputs.Flag("--dry-run", "Show what would change, and change nothing");
    private readonly Option<string?> _into = Inputs.Value("--into", "DIR", "The students' repository to update (default: this one)");
    private readonly Option<string?> _branch = Inputs.Value("--branch", "NAME", "The branch or tag of a Git repository");
    private readonly Option<bool> _force = Inputs.Flag(
        "--force",
        "Update even if the handout is older, belongs to another course, or lacks a lab that you have begun. Also undo your edits "
        + "of the course's files, such as tests. Your own work is still kept");

    protected override Symbol[] Symbols => [_source, _dryRun, _into, _branch, _force];

    protected override int Run(ParseResult parsed)
    {
        bool isForced = parsed.GetValue(_force);
        var givenSource = Context.PathOf(parsed.GetValue(_source));
        string root = PathOf(parsed, _into) is { } folder ? Path.GetFullPath(folder) : DefaultRoot(givenSource);
        // The repository's current manifest may name the course's Git URL. Read throws if the folder is not a student's repository, or if
        // its manifest is missing or damaged and the update is not forced.
        string? courseSource = RepositoryState.Read(root, isForced).Current.Notes.Source;
        var source = givenSource ?? Context.PathOf(courseSource)
            ?? throw new InputException($"your course names no place to update from; write '{ShellWord.Launcher} update SOURCE' with the folder, archive or Git URL from your instructor");
        Update(root, HandoutSource.Read(source, parsed.GetValue(_branch), Context), isForced, isDryRun: parsed.GetValue(_dryRun));
        return ExitStatus.Passed;
    }

    // Chooses the repository to update if --into is not given. Usually that is Catalog.Root, the repository whose labs the running tool
    // uses. The repository around the working directory is chosen instead in three cases:
    // - It is a student's repository from before 1.2.0. Its own tool lacks this command, so the student runs the new handout's tool there.
    // - Catalog.Root is itself the source of the update.
    // - Catalog.Root is not a student's repository.
    private string DefaultRoot(UserPath? source)
    {
        string catalogRoot = Catalog.Root;
        string workingRoot = Repository.RootAbove(Context.Folder) ?? Context.Folder;
        // OtherKind returns null for a student's repository. The old ones are recognized by having no manifest.
        bool isOldHandout = RepositoryState.OtherKind(workingRoot) is null
            && !File.Exists(Path.Combine(workingRoot, CourseRelease.ManifestName));
        bool isCatalogTheSource = source is not null && Path.GetRelativePath(catalogRoot, Path.GetFullPath(source)) == ".";
        return isOldHandout || isCatalogTheSource || RepositoryState.OtherKind(catalogRoot) is not null ? workingRoot : catalogRoot;
    }

    private void Update(string root, NewHandout handout, bool isForced, bool isDryRun)
    {
        // Keep other updates out, and read the state again under the lock. A dry run must write nothing, not even the lock file.
        using var repositoryLock = isDryRun ? null : UpdateWriter.Lock(root);
        var plan = UpdatePlanner.Plan(RepositoryState.Read(root, isForced), handout, isForced);
        // This throws if the update can't be completed or looks like a mistake, such as a handout of another course.
        UpdateChecks.Check(plan, isForced);
        string report = UpdateReport.Format(plan);
        Context.Print(report.TrimEnd('\n'));
        if (plan.IsUpToDate) return;
        if (isDryRun)
        {
            Context.Print("\nThis was a dry run, so nothing has changed.");
            return;
        }

        new UpdateWriter(plan, report).Run(Context);
        Context.Print($"\nUpdated {root}. This report is in {plan.Folder}/report.txt.");
        if (Path.Exists(Path.Combine(root, ".git"))) Context.Print("Now commit the update: 'git add -A', then 'git commit'.");
    }
}
