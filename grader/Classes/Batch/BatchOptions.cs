using System.Text;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The input of <c>labs batch</c>, which grades one lab for a whole class: the submissions, and the options with which their
/// trials run.</summary>
/// <remarks>A batch can be resumed, and all of its results must be comparable. So an option that affects the trials must also go into
/// <see cref="Settings"/>, by which a later run notices that the option has changed.</remarks>
internal record BatchOptions : GradeSettings
{
    /// <summary>The course's repository, and the choice of which earlier labs run without the student's own code.</summary>
    /// <remarks>A lab can build on earlier labs. Each of those can be replaced by the instructor's reference solution, or by a
    /// <i>model</i>, a fake that comes with the tests.</remarks>
    public required SubmissionChoice Course { get; init; }

    /// <summary>The course's files that the submissions are compiled with.</summary>
    public required CourseSources CourseSources { get; init; }

    /// <summary>All submissions of the class, sorted by name, even if this run grades only some of them.</summary>
    public required IReadOnlyList<ClassSubmission> Submissions { get; init; }

    /// <summary>Whether to grade again the submissions whose results are from another release of Labs, or from an earlier version of the
    /// suite.</summary>
    public bool Regrade { get; init; }

    /// <summary>Whether students' reports contain seeds and replay commands.</summary>
    public required bool ShowsSeeds { get; init; }

    /// <summary>The number of submissions that are graded at the same time.</summary>
    public required int Jobs { get; init; }

    /// <summary>The share of the class to grade if several runs divide the work (<c>--shard</c>); null for the whole class.</summary>
    public Shard? Shard { get; init; }

    /// <summary>The submissions named with <c>--only</c>, which are graded even if they already have results; null to grade all that need
    /// it.</summary>
    public IReadOnlyList<ClassSubmission>? NamedSubmissions { get; init; }

    /// <summary>The submissions that this run is responsible for, including those whose stored results it will keep.</summary>
    public IReadOnlyList<ClassSubmission> AssignedSubmissions => NamedSubmissions ?? Shard?.Of(Submissions) ?? Submissions;

    /// <summary>Whether students can run the same seeds at home, because the default seeds are used.</summary>
    public bool HasPublicSeeds => Secret is null && BaseSeed == Seeds.OfLab(Suite.Suite.Lab.Name);

    /// <summary>The points of the hidden scenarios that can't be graded, because this is a student's copy of the course, which lacks them.
    /// It is 0 in the instructor's copy.</summary>
    public int MissingPoints => Suite.Suite.HiddenPointsBeside(Scenarios);

    /// <summary>Returns the settings that are stored with the results, for comparison with those of later runs.</summary>
    /// <remarks>The values are compared as text, so a change of their format can make existing results folders incompatible.</remarks>
    public BatchSettings Settings()
    {
        var lab = Suite.Suite.Lab;
        // The setting "Code" hashes the suite without its points, so that the instructor can change points without regrading. CodeHash
        // omits all of lab.json, so add the entries that affect a verdict. Demands lists the optional rules that this course enforces.
        var gradingRules = Suite.Suite.Scenarios.Select(scenario => $"{scenario.SeedName} {scenario.Tolerance}")
            .Concat(lab.BuildsOn).Concat(lab.Demands);
        if (MissingPoints > 0) gradingRules = gradingRules.Append($"without {MissingPoints} hidden points");
        return new BatchSettings(
            lab.Name,
            Suite: Suite.SourceHash,
            Release.Current,
            Seeds: $"{(Secret is null ? "seed" : "secret seed set")} {Seeds.Format(BaseSeed)}",
            Trials: Trials is { } trials ? $"{trials}" : "own",
            Scenarios: $"{Scenarios.Count} {Shard.HashOf(Scenarios, Trials)}",
            References:
                string.Join(',', Course.ModelsOf(lab).Select(BatchSettings.ModelOf).Concat(Course.WithReference).Append(ReferenceHash)),
            Limit: $"{Limits.Time.TotalSeconds}",
            Code: SourceHash.Of([new SourceFile(Suite.CodeHash, Encoding.UTF8.GetBytes(string.Join('\n', gradingRules)))])[..16]);
    }
}
