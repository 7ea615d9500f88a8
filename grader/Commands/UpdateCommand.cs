using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs update SOURCE</c>: brings a students' repository to a newer handout.</summary>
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
        string? known = RepositoryState.Read(root, isForced).Current.Notes.Source;
        var from = given ?? Context.PathOf(known)
            ?? throw new InputException($"your course names no place to update from; write '{ShellWord.Launcher} update SOURCE' with the folder, archive or Git URL from your instructor");
        Update(root, HandoutSource.Read(from, parsed.GetValue(_branch), Context), isForced, parsed.GetValue(_dryRun));
        return ExitStatus.Passed;
    }

    // A repository from before 1.2.0 lacks this command, so its student runs the new handout's.
    private string DefaultRoot(UserPath? source)
    {
        string own = Catalog.Root;
        string here = Repository.RootAbove(Context.Folder) ?? Context.Folder;
        bool isOld = RepositoryState.OtherKind(here) is null && !File.Exists(Path.Combine(here, CourseRelease.ManifestName));
        bool isSource = source is not null && Path.GetRelativePath(own, Path.GetFullPath(source)) == ".";
        return isOld || isSource || RepositoryState.OtherKind(own) is not null ? here : own;
    }

    private void Update(string root, NewHandout handout, bool isForced, bool isDryRun)
    {
        using var only = isDryRun ? null : UpdateWriter.Lock(root);
        var plan = UpdatePlanner.Plan(RepositoryState.Read(root, isForced), handout, isForced);
        UpdateChecks.Check(plan, isForced);
        string report = UpdateReport.Of(plan);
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
