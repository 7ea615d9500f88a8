using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The options of a grading that are the same for all submissions of a class.</summary>
internal abstract record GradeSettings
{
    public required BuiltSuite Suite { get; init; }

    /// <summary>The scenarios to run, in the suite's order.</summary>
    public required IReadOnlyList<Scenario> Scenarios { get; init; }

    /// <summary>The seed from which all trial seeds are derived, or the id of the set of seeds if there is a secret.</summary>
    public required ulong BaseSeed { get; init; }

    /// <summary>The secret from which the seeds are derived; null to derive them from <see cref="BaseSeed"/>.</summary>
    public SeedSecret? Secret { get; init; }

    /// <summary>The number of trials of each scenario; null for the number in <c>lab.json</c>.</summary>
    public int? Trials { get; init; }

    /// <summary>The limits at which the grader kills a trial.</summary>
    public required WorkerLimits Limits { get; init; }

    /// <summary>The parts of the sandbox that are required to run the submission.</summary>
    public SandboxFeatures RequiredSandbox { get; init; }

    /// <summary>A hash of the reference solutions that replace the submission's own; empty if there are none.</summary>
    public string ReferenceHash { get; init; } = "";

    /// <summary>Returns the number of a scenario's trials. A plan always has one.</summary>
    public virtual int TrialsOf(Scenario scenario) => scenario.Plan is not null ? 1 : Trials ?? scenario.Trials;

    public ulong SeedOf(Scenario scenario, int trial) =>
        Secret?.SeedOf(scenario.SeedName, trial) ?? Seeds.Derive(BaseSeed, scenario.SeedName, trial);
}
