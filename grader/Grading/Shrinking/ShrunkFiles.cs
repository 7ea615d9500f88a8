using System.Text;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Saves shrunk runs: the run of a search as a plan, and any other as a schedule.</summary>
internal sealed class ShrunkFiles(LabCatalog catalog, Scenario scenario, SuggestedCommands replay)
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

    /// <summary>Returns the command that repeats a saved run.</summary>
    public string CommandFor(Finding finding, UserPath path) => IsPlan(path)
        ? replay.InTerminal(catalog).Plan(path.Shown)
        : replay.InTerminal(catalog).For(scenario.Name, finding.Attempt.Seed, path.Shown);

    /// <summary>Saves a run.</summary>
    /// <param name="traced">The same run, traced, because its events describe its faults; null if there is none.</param>
    public void Save(Finding finding, UserPath path, TrialResult? traced = null)
    {
        finding = finding with { Result = traced ?? finding.Result };
        if (!IsPlan(path))
        {
            var schedule = ScheduleFile.Of(replay.Lab, scenario.Name, finding) with { CourseRelease = CourseRelease.Of(catalog.Root) };
            OutputFile.Write(path, schedule.Write);
            return;
        }

        // A plan may be handed out later. The submission's path may name its author, and so may the plan's own path.
        string command = replay.Submission is null ? replay.Plan(path.Shown) : (replay with { Submission = null }).Plan("FILE");
        string text = new PlanFile(replay.Lab, scenario.Name, finding.Attempt).Write(
            $"This plan failed: {PlainText.Line(finding.Failure.Reason)}",
            "You can remove, change and add steps; see labs/REFERENCE.md#the-search. To run it:",
            $"  {command}");
        OutputFile.Write(path, Encoding.UTF8.GetBytes(text));
    }

    private bool IsPlan(string path) => scenario.IsSearch && !path.EndsWith(ScheduleExtension, StringComparison.OrdinalIgnoreCase);
}
