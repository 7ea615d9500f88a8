using System.Text;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Saves shrunk runs: the run of a search as a plan, and any other as a schedule.</summary>
/// <param name="catalog">The course.</param>
/// <param name="scenario">The scenario.</param>
/// <param name="replay">The writer of commands that repeat a run.</param>
internal sealed class ShrunkFiles(LabCatalog catalog, Scenario scenario, ReplayLine replay)
{
    private const string ScheduleExtension = ".json";

    /// <summary>Returns the file for a run if the user names none.</summary>
    public UserPath DefaultPath(ulong seed)
    {
        string folder = Path.Combine(catalog.Root, ".labs");
        OutputFile.CreateFolder(folder);
        string extension = scenario.IsSearch ? PlanFile.Extension : ScheduleExtension;
        string full = Path.Combine(folder, $"{replay.Lab}-{scenario.Name}-{Seeds.Format(seed)}{extension}");
        string relative = Path.GetRelativePath(catalog.Here, full);
        return new UserPath(relative.StartsWith("..", StringComparison.Ordinal) ? full : relative, full);
    }

    /// <summary>Returns the file for another failure, beside that of the first one.</summary>
    public UserPath Beside(UserPath first) =>
        first.Change(path => Path.ChangeExtension(path, $".other{(IsPlan(path) ? PlanFile.Extension : ScheduleExtension)}"));

    /// <summary>Saves a run.</summary>
    /// <returns>The command that repeats it.</returns>
    public string Save(Finding finding, UserPath path)
    {
        if (!IsPlan(path))
        {
            var schedule = ScheduleFile.Of(replay.Lab, scenario.Name, finding) with { CourseRelease = CourseRelease.Of(catalog.Root) };
            OutputFile.Write(path, schedule.Write);
            return (replay with { NamesRelease = false }).For(scenario.Name, finding.Attempt.Seed, path.Shown);
        }

        // A plan may be handed out later. The submission's path may name its author, and so may the plan's own path.
        string command = replay.Submission is null ? replay.Plan(path.Shown) : (replay with { Submission = null }).Plan("FILE");
        string text = new PlanFile(replay.Lab, scenario.Name, finding.Attempt).Write(
            $"This plan failed: {PlainText.Line(finding.Failure.Reason)}",
            "You can remove, change and add steps; see labs/README.md#the-search. To run it:",
            $"  {command}");
        OutputFile.Write(path, Encoding.UTF8.GetBytes(text));
        return replay.Plan(path.Shown);
    }

    /// <summary>Draws the smallest run, and lets a debugger run it.</summary>
    /// <param name="shrinker">The search that has found the run.</param>
    /// <param name="traced">The run, with its events.</param>
    /// <param name="page">Its picture.</param>
    /// <param name="given">The file that the user has named for the picture; null for the scenario's file.</param>
    /// <returns>The picture's path for the terminal; null if the scenario's file can't be written.</returns>
    public string? Show(Shrinker shrinker, TrialResult traced, RunPage page, UserPath? given = null)
    {
        if (given is not null) OutputFile.Write(given, (page with { SourceFolder = catalog.Here }).Write);
        string? picture = given?.Full ?? PictureFile.Write(
            catalog.Root,
            PictureFile.PathOf(replay.Lab, scenario, isShrunk: true),
            page with { PathFor = source => Path.GetFullPath(page.PathFor(source), catalog.Here) });
        new ShownTrials(catalog.Root).Show(ShownTrial.Of(replay.Lab, scenario, traced, shrinker.Best.Attempt) with
        {
            Picture = picture,
            Models = replay.Models,
            ShrunkFrom = shrinker.Original!.Result.Run.TraceHash,
        });
        return given?.Shown ?? (picture is null ? null : SourcePaths.FromHere(catalog, picture));
    }

    private bool IsPlan(string path) => scenario.IsSearch && !path.EndsWith(ScheduleExtension, StringComparison.OrdinalIgnoreCase);
}
