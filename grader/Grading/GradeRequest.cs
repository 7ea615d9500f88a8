using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A submission to grade, with all options.</summary>
internal sealed record GradeRequest
{
    public required BuiltSuite Suite { get; init; }

    /// <summary>The scenarios to run, in the suite's order.</summary>
    public required IReadOnlyList<Scenario> Scenarios { get; init; }

    public required LoadedSubmission Submission { get; init; }

    /// <summary>The seed from which all trial seeds are derived, or the id of the set of seeds if there is a secret.</summary>
    public required ulong BaseSeed { get; init; }

    /// <summary>The secret from which the seeds are derived; null to derive them from <see cref="BaseSeed"/>.</summary>
    public SeedSecret? Secret { get; init; }

    /// <summary>The number of trials of each scenario; null for the number in <c>lab.json</c>.</summary>
    public int? Trials { get; init; }

    /// <summary>The numbers of trials of single scenarios, by name, which replace all other numbers.</summary>
    public IReadOnlyDictionary<string, int>? TrialsByScenario { get; init; }

    /// <summary>The number of trials that run at the same time.</summary>
    public required int Jobs { get; init; }

    /// <summary>The share of the scenarios to run; null for all.</summary>
    public Shard? Shard { get; init; }

    /// <summary>A hash of all scenarios that were divided into shares; null if there are no shares.</summary>
    public string? ShardOf { get; init; }

    /// <summary>The hidden points beside all scenarios that were divided into shares; null for those beside these scenarios.</summary>
    public int? HiddenPoints { get; init; }

    /// <summary>The journal that stores finished trials, so that an interrupted grading can resume; null for none.</summary>
    public TrialJournal? Journal { get; init; }

    /// <summary>The limits at which the host ends a trial.</summary>
    public required WorkerLimits Limits { get; init; }

    /// <summary>The parts of the sandbox that are required to run the submission.</summary>
    public SandboxFeatures RequiredSandbox { get; init; }

    /// <summary>A hash of the reference solutions that replace the submission's own; empty if there are none.</summary>
    public string ReferenceHash { get; init; } = "";

    /// <summary>Returns the number of a scenario's trials.</summary>
    public int TrialsOf(Scenario scenario) =>
        scenario.Plan is not null ? 1 : TrialsByScenario?[scenario.Name] ?? Trials ?? scenario.Trials;

    /// <summary>Derives the seed of a trial.</summary>
    public ulong SeedOf(Scenario scenario, int trial) =>
        Secret?.SeedOf(scenario.SeedName, trial) ?? Seeds.Derive(BaseSeed, scenario.SeedName, trial);

    /// <summary>The settings that determine a trial's result, as one line.</summary>
    /// <remarks>Gradings with the same identity can share trials.</remarks>
    public string Identity => string.Join(
        ' ',
        $"labs-journal/1 {Suite.Suite.Lab.Name}",
        $"suite {Suite.SourceHash}",
        $"framework {Release.Current}",
        $"{(Secret is null ? "seed" : "secret seed set")} {Seeds.Format(BaseSeed)}",
        $"of {Submission.SourceHash}",
        $"with {ReferenceHash}{string.Concat(Submission.Job.Models.Select(lab => $" model {lab}"))}",
        $"limit {Limits.Time.TotalSeconds}{(Limits.TotalTime == TimeBudget.Unlimited ? "" : $" total {Limits.TotalTime.TotalSeconds}")}");
}
