using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs update [SOURCE]</c>, which updates a student's repository to a newer release of the course, and keeps the
/// student's work.</summary>
/// <remarks>This class finds the new release (a <i>handout</i>) and the repository to update. <see cref="UpdatePlanner"/> works out the
/// changes without writing anything, and <see cref="UpdateWriter"/> applies them.</remarks>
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
        var given = Context.PathOf(parsed.GetValue(_source));
        string root = PathOf(parsed, _into) is { } folder ? Path.GetFullPath(folder) : DefaultRoot(given);
        string? courseSource = RepositoryState.Read(root, isForced).Current.Notes.Source;
        var from = given ?? Context.PathOf(courseSource)
            ?? throw new InputException($"your course names no place to update from; write '{ShellWord.Launcher} update SOURCE' with the folder, archive or Git URL from your instructor");
        Update(root, HandoutSource.Read(from, parsed.GetValue(_branch), Context), isForced, parsed.GetValue(_dryRun));
        return ExitStatus.Passed;
    }

    // Chooses the repository to update if --into is not given. Usually that is the repository whose labs the tool uses (Catalog.Root). But
    // a repository from before 1.2.0 lacks this command, so its student runs the new handout's tool from inside the old repository. The
    // repository around the working directory is therefore chosen if it is such an old one, or if Catalog.Root can't be meant, because it
    // is the source of the update or is not a student's repository.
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
