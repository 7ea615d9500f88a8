using System.CommandLine;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs update SOURCE</c>: brings a students' repository to a newer handout.</summary>
internal static class UpdateCommand
{
    public static Command Make(CommandContext context)
    {
        var source = new Argument<string?>("SOURCE")
        {
            Description = "The newer handout: a folder, a zip or tar archive, or a Git URL (default: the URL that your course names)",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would change, and change nothing" };
        var into = new Option<string?>("--into")
        {
            HelpName = "DIR",
            Description = "The students' repository to update (default: this one)",
        };
        var branch = new Option<string?>("--branch") { HelpName = "NAME", Description = "The branch or tag of a Git repository" };
        var force = new Option<bool>("--force")
        {
            Description = "Accept an older release, another course or fewer labs, and restore the course's files; your work is still kept",
        };
        var command = new Command("update", "Gets a newer release of the course, and keeps your work.")
        {
            source, dryRun, into, branch, force,
        };
        command.SetAction(parsed =>
        {
            bool isForced = parsed.GetValue(force);
            var given = context.PathOf(parsed.GetValue(source));
            string root = context.PathOf(parsed.GetValue(into)) is { } folder ? Path.GetFullPath(folder) : DefaultRoot(given, context);
            string? known = RepositoryState.Read(root, isForced).Current.Notes.Source;
            var from = given ?? context.PathOf(known)
                ?? throw new InputException($"your course names no place to update from; write '{ShellWord.Launcher} update SOURCE' with the folder, archive or Git URL from your instructor");
            Update(root, HandoutSource.Read(from, parsed.GetValue(branch), context), isForced, parsed.GetValue(dryRun), context);
            return ExitStatus.Passed;
        });
        return command;
    }

    // A repository from before 1.2.0 lacks this command, so its student runs the new handout's.
    private static string DefaultRoot(UserPath? source, CommandContext context)
    {
        string own = LabCatalog.Find(context).Root;
        string here = Repository.RootAbove(context.Folder) ?? context.Folder;
        bool isOld = RepositoryState.OtherKind(here) is null && !File.Exists(Path.Combine(here, CourseRelease.ManifestName));
        bool isSource = source is not null && Path.GetRelativePath(own, Path.GetFullPath(source)) == ".";
        return isOld || isSource || RepositoryState.OtherKind(own) is not null ? here : own;
    }

    private static void Update(string root, NewHandout handout, bool isForced, bool isDryRun, CommandContext context)
    {
        using var only = isDryRun ? null : UpdateWriter.Lock(root);
        var plan = UpdatePlanner.Plan(RepositoryState.Read(root, isForced), handout, isForced);
        UpdateChecks.Check(plan, isForced);
        string report = UpdateReport.Of(plan);
        context.Output.Write(report);
        if (plan.IsUpToDate) return;
        if (isDryRun)
        {
            context.Print("\nThis was a dry run, so nothing has changed.");
            return;
        }

        new UpdateWriter(plan, report).Run(context);
        context.Print($"\nUpdated {root}. This report is in {plan.Folder}/report.txt.");
        if (Path.Exists(Path.Combine(root, ".git"))) context.Print("Now commit the update: 'git add -A', then 'git commit'.");
    }
}
