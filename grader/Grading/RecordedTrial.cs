using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A trial in a replay line or a schedule, and the release that recorded it.</summary>
/// <remarks>Releases before 1.2.0 didn't name themselves. There, a scenario's retired name is evidence, and so are the deviations of a
/// schedule.</remarks>
/// <param name="scenario">The scenario.</param>
/// <param name="name">The scenario's name in the line or the schedule.</param>
/// <param name="release">The release on the command line; null if there is none.</param>
/// <param name="schedule">The schedule; null for a line without one.</param>
internal sealed partial class RecordedTrial(Scenario scenario, string name, string? release, ScheduleFile? schedule = null)
{
    private readonly string? _named = schedule?.Release ?? release;

    /// <summary>Whether a plan gives the trial's steps. It gives the same run even if the search now draws other plans.</summary>
    public bool IsPlan { get; init; }

    /// <summary>Says why this release can't repeat the trial; returns null if it can, as far as is known before the run.</summary>
    public string? Doubt()
    {
        var retired = scenario.RetiredNames
            .FirstOrDefault(old => string.Equals(old.Name, name.Replace(' ', '_'), StringComparison.OrdinalIgnoreCase));
        if ((_named ?? retired?.Release) is not { } recorded) return null;
        bool hasOwnSteps = IsPlan || (scenario.IsSearch && schedule is not null);
        bool isDrawnAnew = !hasOwnSteps && Release.IsBefore(recorded, scenario.DrawnSince);
        if (Release.HasSameTrials(recorded) && !isDrawnAnew) return null;
        string evidence = _named is null
            ? $"Only release {recorded} called this scenario {retired!.Name}"
            : $"Release {recorded} recorded this trial";
        string cause = Release.IsLater(recorded)
            ? $"This is the older release {Release.Current}, in which the same seed may give a different run."
            : $"This is release {Release.Current}, in which the same seed gives a different run.";
        if (Release.HasSameTrials(recorded) && !scenario.IsSearch)
            cause = $"The scenario has changed in release {scenario.DrawnSince}, so the same seed may give a different run.";
        return $"{evidence}. {cause}\nTo see the recorded run, use release {recorded}, without --release. "
            + $"To look for the bug with this release, grade the scenario {scenario.Name} again.";
    }

    /// <summary>Says why a run may not be the recorded one; returns null if the release is not the cause of a difference.</summary>
    public string? Doubt(TrialResult result, string? courseRelease)
    {
        bool hadLongerBadLinks = _named is not null && Release.IsBefore(_named, Release.SameLinkRepairsSince);
        if (hadLongerBadLinks && result.Run.Search is { HasRepairedLinksEarly: true })
            return Doubt() ?? $"Release {_named} recorded this trial, and repaired its bad links later. To see the recorded run, use that release.";
        if (schedule is null) return Doubt();
        if (result.Run.TraceHash == schedule.TraceHash) return null;
        if (Doubt() is { } certain) return certain;
        if (schedule.CourseRelease is { } course && courseRelease is { } ours && course != ours)
        {
            return $"Release {PlainText.Line(course, most: 100)} of the course recorded this run, and this is release {ours}. "
                + "If the scenario has changed since, the same seed gives a different run; grade the scenario again to find a new one.";
        }

        if (_named is not null || result.Run.UnusedKeys.Count == 0) return null;
        // The key of a message ends with a hash, which release 1.0.0 calculated in another way.
        if (schedule.Deviations.Select(deviation => deviation.Key).Except(result.Run.UnusedKeys).Any(MessageKey().IsMatch)) return null;
        return "The schedule doesn't name its release, so it is older than 1.2.0. If release 1.0.0 wrote it, that explains the difference: "
            + $"the same seed gives a different run in {Release.Current}.\nIf release 1.1.0 wrote it, the submission has changed; add --release 1.1.0.";
    }

    [GeneratedRegex(" (request|reply) .+ [0-9a-f]{16}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex MessageKey();
}
