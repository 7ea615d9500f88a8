using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The options of a grade that don't depend on the submission, so that a whole class of students can be graded alike.</summary>
/// <remarks>They determine which trials run (<see cref="TrialsOf"/> and <see cref="SeedOf"/>), and under which limits.
/// <see cref="GradeRequest"/> adds the submission.</remarks>
internal abstract record GradeSettings
{
    /// <summary>The lab's loaded tests, with the files that they came from.</summary>
    public required BuiltSuite Suite { get; init; }

    /// <summary>The scenarios to run, in the suite's order.</summary>
    public required IReadOnlyList<Scenario> Scenarios { get; init; }

    /// <summary>The seed from which the seeds of all trials are derived, unless there is a <see cref="Secret"/>.</summary>
    /// <remarks>With a secret, this is its <see cref="SeedSecret.SetId"/>, which only identifies the seeds in a result.</remarks>
    public required ulong BaseSeed { get; init; }

    /// <summary>The secret from which the seeds are derived; null to derive them from <see cref="BaseSeed"/>.</summary>
    public SeedSecret? Secret { get; init; }

    /// <summary>The number of trials of each scenario; null for the number in <c>lab.json</c>.</summary>
    public int? Trials { get; init; }

    /// <summary>The limits at which the grader kills a trial.</summary>
    public required WorkerLimits Limits { get; init; }

    /// <summary>The parts of the sandbox that are required to run the submission.</summary>
    public SandboxFeatures RequiredSandbox { get; init; }

    /// <summary>A hash of the instructor's solutions that replace the student's code for earlier labs; empty if there are none.</summary>
    public string ReferenceHash { get; init; } = "";

    /// <summary>Returns the number of trials to run. A scenario that replays a saved plan (a fixed list of steps) always has one.</summary>
    public virtual int TrialsOf(Scenario scenario) => scenario.Plan is not null ? 1 : Trials ?? scenario.Trials;

    /// <summary>Returns the seed of a trial, by its number from 0.</summary>
    /// <remarks>Seeds derive from a scenario's <c>SeedName</c>, which survives a rename, so that old grades stay verifiable.</remarks>
    public ulong SeedOf(Scenario scenario, int trial) =>
        Secret?.SeedOf(scenario.SeedName, trial) ?? Seeds.Derive(BaseSeed, scenario.SeedName, trial);
}
