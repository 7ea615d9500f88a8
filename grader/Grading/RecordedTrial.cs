using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Warns that a trial from a replay line or a schedule may run differently today, because another release recorded it.</summary>
/// <remarks>For example, a seed is replayed with <c>--release 1.0.0</c>, but gives another run today. The user then gets a <i>caveat</i>: a
/// text that names the cause, and says what to do. Releases before 1.2.0 didn't name themselves. So unless the user names one, it can only
/// be recognized by a scenario's retired name, or by the deviations of a schedule.</remarks>
/// <param name="recordedName">The scenario's name in the line or the schedule.</param>
/// <param name="release">The release on the command line; null if there is none.</param>
/// <param name="schedule">The schedule; null for a line without one.</param>
internal sealed partial class RecordedTrial(Scenario scenario, string recordedName, string? release, ScheduleFile? schedule = null)
{
    private readonly string? _statedRelease = schedule?.Release ?? release;

    /// <summary>Whether a plan gives the trial's steps. It gives the same run even if the search now draws other plans.</summary>
    public bool IsPlan { get; init; }

    /// <summary>Returns the caveat that is known without a run; null if there is none.</summary>
    public string? CaveatBeforeRun()
    {
        var retired = scenario.RetiredNames
            .FirstOrDefault(old => string.Equals(old.Name, recordedName.Replace(' ', '_'), StringComparison.OrdinalIgnoreCase));
        if ((_statedRelease ?? retired?.Release) is not { } recorded) return null;
        if (WhySeedGivesOtherRun(recorded) is not { } cause) return null;
        string evidence = _statedRelease is null
            ? $"Only release {recorded} called this scenario {retired!.Name}"
            : $"Release {recorded} recorded this trial";
        return $"{evidence}. {cause}\nTo see the recorded run, use release {recorded}, without --release. "
            + $"To look for the bug with this release, grade the scenario {scenario.Name} again.";
    }

    /// <summary>Returns the caveat for a finished run; null if no release is the cause of a difference.</summary>
    /// <remarks>If several causes are possible, that of <see cref="CaveatBeforeRun"/> is named. A run with the trace hash of its schedule
    /// needs no caveat, except for the one about repaired links.</remarks>
    /// <param name="courseRelease">Today's release of the course; null if it has none.</param>
    public string? CaveatAfterRun(TrialResult result, string? courseRelease)
    {
        if (LinkRepairCaveat(result) is { } linkRepair) return CaveatBeforeRun() ?? linkRepair;
        if (schedule is null) return CaveatBeforeRun();
        bool isRecordedRun = result.Run.TraceHash == schedule.TraceHash;
        if (isRecordedRun) return null;
        return CaveatBeforeRun() ?? CourseCaveat(schedule.CourseRelease, courseRelease) ?? FirstReleaseCaveat(schedule, result);
    }

    // Returns null if the seed gives the same run as in that release. A changed search gets the same words as a changed simulation.
    private string? WhySeedGivesOtherRun(string recorded)
    {
        if (Release.HasSameTrials(recorded))
        {
            // The simulation is the same, but this one scenario may have changed. That doesn't matter if the steps are given.
            bool hasGivenSteps = IsPlan || (scenario.IsSearch && schedule is not null);
            // DrawnSince is the release since which the scenario's seeds give today's trials.
            bool hasScenarioChanged = Release.IsBefore(recorded, scenario.DrawnSince);
            if (hasGivenSteps || !hasScenarioChanged) return null;
            if (!scenario.IsSearch) return $"The scenario has changed in release {scenario.DrawnSince}, so the same seed may give a different run.";
        }

        return Release.IsLater(recorded)
            ? $"This is the older release {Release.Current}, in which the same seed may give a different run."
            : $"This is release {Release.Current}, in which the same seed gives a different run.";
    }

    // Some searches repair their bad links earlier than they did in older releases. Only the run shows whether it is one of them.
    private string? LinkRepairCaveat(TrialResult result)
    {
        bool hadLaterRepairs = _statedRelease is not null && Release.IsBefore(_statedRelease, Release.SameLinkRepairsSince);
        if (!hadLaterRepairs || result.Run.Search is not { HasRepairedLinksEarly: true }) return null;
        return $"Release {_statedRelease} recorded this trial, and repaired its bad links later. To see the recorded run, use that release.";
    }

    private static string? CourseCaveat(string? recorded, string? current)
    {
        if (recorded is null || current is null || recorded == current) return null;
        return $"Release {PlainText.Line(recorded, most: 100)} of the course recorded this run, and this is release {current}. "
            + "If the scenario has changed since, the same seed gives a different run; grade the scenario again to find a new one.";
    }

    // A schedule without a release is of 1.0.0 or 1.1.0. The key of a message ends with a hash, which 1.0.0 calculated in another way.
    // So 1.0.0 is suspected if the run has left keys unused, and has not used the key of any message.
    private string? FirstReleaseCaveat(ScheduleFile file, TrialResult result)
    {
        if (_statedRelease is not null || result.Run.UnusedKeys.Count == 0) return null;
        var usedKeys = file.Deviations.Select(deviation => deviation.Key).Except(result.Run.UnusedKeys);
        if (usedKeys.Any(MessageKey().IsMatch)) return null;
        return "The schedule doesn't name its release, so it is older than 1.2.0. If release 1.0.0 wrote it, that explains the difference: "
            + $"the same seed gives a different run in {Release.Current}.\nIf release 1.1.0 wrote it, the submission has changed; add --release 1.1.0.";
    }

    // The word "request" or "reply", some text, and a hash of 16 digits.
    [GeneratedRegex(" (request|reply) .+ [0-9a-f]{16}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MessageKey();
}
