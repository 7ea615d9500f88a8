using System.Text;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Names and writes the files in which shrunk (minimized) failing runs are saved, so that a student can replay them.</summary>
/// <remarks>There are two formats. A <i>schedule</i> is a JSON file that lists the faults and delays of a run. A <i>plan</i> is an editable
/// text file that lists the steps which a <i>search</i> (a randomized scenario) has generated. A search is saved as a plan unless the
/// file's name ends in <c>.json</c>. Any other scenario is saved as a schedule.</remarks>
/// <param name="replay">Writes command lines that select the same lab and submission again.</param>
internal sealed class ShrunkFiles(LabCatalog catalog, Scenario scenario, SuggestedCommands replay)
{
    private const string ScheduleExtension = ".json";

    private string DefaultFolder => Path.Combine(catalog.Root, ".labs");

    /// <summary>Returns the path to use if the user names no file, and creates its folder.</summary>
    public UserPath DefaultPath(ulong seed)
    {
        OutputFile.CreateFolder(DefaultFolder);
        string extension = scenario.IsSearch ? PlanFile.Extension : ScheduleExtension;
        string full = Path.Combine(DefaultFolder, $"{replay.Lab}-{scenario.Name}-{Seeds.Format(seed)}{extension}");
        string relative = Path.GetRelativePath(catalog.WorkingFolder, full);
        // A UserPath has one form for messages and one for the file system. Show the relative path if it stays in the working folder.
        return new UserPath(relative.StartsWith("..", StringComparison.Ordinal) ? full : relative, full);
    }

    /// <summary>Returns the path for a second failure that turned up during shrinking: <c>x.json</c> becomes <c>x.other.json</c>.</summary>
    public UserPath Beside(UserPath first) =>
        first.Change(path => Path.ChangeExtension(path, $".other{(IsPlan(path) ? PlanFile.Extension : ScheduleExtension)}"));

    /// <summary>Returns the command that repeats a saved run.</summary>
    public string CommandFor(FailingRun finding, UserPath path) => IsPlan(path)
        ? replay.InTerminal(catalog).ReplayPlan(path.Shown)
        : replay.InTerminal(catalog).ReplayTrial(scenario.Name, finding.Attempt.Seed, path.Shown);

    /// <summary>Writes a run to a file, in the format that the scenario and the path call for.</summary>
    /// <param name="traced">A replay of the same run with its events, which are used to describe the faults; null if there is none.</param>
    /// <param name="isNamedByUser">Whether an option names the file. If not, a file at that path may be one that the user has edited, as a
    /// plan's header invites, and it is moved aside.</param>
    /// <returns>The sentence about the moved file, if there is one.</returns>
    public IEnumerable<string> Save(FailingRun finding, UserPath path, bool isNamedByUser, TrialResult? traced = null)
    {
        var file = FileOf(finding with { Result = traced ?? finding.Result }, path);
        if (isNamedByUser)
        {
            OutputFile.Write(path, file.Content);
            return [];
        }

        var folder = OwnedFolder.Shared(path.Folder(), "--out", list: "shrunk");
        var moved = InputException.WrapFileErrors($"{path} can't be written", () => folder.MakeRoomFor(file));
        folder.Write([file]);
        return moved is null ? [] : MovedFile.Describe([moved]);
    }

    private SourceFile FileOf(FailingRun finding, UserPath path)
    {
        if (!IsPlan(path))
        {
            var schedule = ScheduleFile.Of(replay.Lab, scenario.Name, finding) with { CourseRelease = CourseRelease.Of(catalog.Root) };
            return SourceFile.WrittenBy(Path.GetFileName(path), schedule.Write);
        }

        // The plan's header has the command that runs it, and an instructor may hand the plan out later. replay.Submission is the folder
        // that the user has named, if any. That folder and the plan's own path may then reveal the author, so leave both out.
        string command = replay.Submission is null ? replay.ReplayPlan(path.Shown) : (replay with { Submission = null }).ReplayPlan("FILE");
        string text = new PlanFile(replay.Lab, scenario.Name, finding.Attempt).Write(
            $"This plan failed: {PlainText.Line(finding.Failure.Reason)}",
            "You can remove, change and add steps; see labs/REFERENCE.md#the-search. To run it:",
            $"  {command}");
        return new SourceFile(Path.GetFileName(path), Encoding.UTF8.GetBytes(text));
    }

    private bool IsPlan(string path) => scenario.IsSearch && !path.EndsWith(ScheduleExtension, StringComparison.OrdinalIgnoreCase);
}
