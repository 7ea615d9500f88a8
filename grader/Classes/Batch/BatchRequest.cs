using System.Text;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>A class to grade, with all options.</summary>
internal sealed record BatchRequest
{
    public required BuiltSuite Suite { get; init; }

    public required LabCatalog Catalog { get; init; }

    /// <summary>The scenarios to run, in the suite's order.</summary>
    public required IReadOnlyList<Scenario> Scenarios { get; init; }

    /// <summary>All submissions of the class, by name, even if only a share is graded.</summary>
    public required IReadOnlyList<ClassSubmission> Submissions { get; init; }

    /// <summary>The course's rules about authors and deadlines.</summary>
    public CourseRules Rules { get; init; } = new(new Authorship(Roster.None, []), deadline: null) { MaxScore = 0 };

    /// <summary>Whether results of another release or an earlier suite are replaced.</summary>
    public bool Regrade { get; init; }

    /// <summary>The lower labs for which the reference solution replaces the submission.</summary>
    public required IReadOnlyList<string> WithReference { get; init; }

    /// <summary>The lower labs that the suite's models replace.</summary>
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>A hash of the reference solutions; empty if there are none.</summary>
    public string ReferenceHash { get; init; } = "";

    /// <summary>The seed from which all trial seeds are derived, or the id of the set of seeds if there is a secret.</summary>
    public required ulong BaseSeed { get; init; }

    /// <summary>The secret from which the seeds are derived; null to derive them from <see cref="BaseSeed"/>.</summary>
    public SeedSecret? Secret { get; init; }

    /// <summary>Whether students' reports contain seeds and replay commands.</summary>
    public required bool ShowsSeeds { get; init; }

    /// <summary>The number of trials of each scenario; null for the number in <c>lab.json</c>.</summary>
    public int? Trials { get; init; }

    /// <summary>The number of students that are graded at the same time.</summary>
    public required int Jobs { get; init; }

    /// <summary>The limits at which the host ends a trial.</summary>
    public required WorkerLimits Limits { get; init; }

    /// <summary>The parts of the sandbox that are required to run a submission.</summary>
    public SandboxFeatures RequiredSandbox { get; init; }

    /// <summary>The share of the students to grade; null for all.</summary>
    public Shard? Shard { get; init; }

    /// <summary>The submissions to grade again, even if they have results; null to grade all that need it.</summary>
    public IReadOnlyList<ClassSubmission>? Only { get; init; }

    /// <summary>The submissions that this run grades.</summary>
    public IReadOnlyList<ClassSubmission> Share => Only ?? Shard?.Of(Submissions) ?? Submissions;

    /// <summary>Whether students can run the same seeds at home, because the default seeds are used.</summary>
    public bool HasOpenSeeds => Secret is null && BaseSeed == Seeds.OfLab(Suite.Suite.Lab.Name);

    /// <summary>Returns the settings that the results are stored with.</summary>
    public BatchSettings Settings()
    {
        var lab = Suite.Suite.Lab;
        var rules = Suite.Suite.Scenarios.Select(scenario => $"{scenario.SeedName} {scenario.Tolerance}").Concat(lab.BuildsOn);
        return new BatchSettings(
            lab.Name,
            Suite.SourceHash,
            Release.Current,
            $"{(Secret is null ? "seed" : "secret seed set")} {Seeds.Format(BaseSeed)}",
            Trials is { } trials ? $"{trials}" : "own",
            $"{Scenarios.Count} {Shard.HashOf(Scenarios, Trials)}",
            string.Join(',', Models.Select(BatchSettings.ModelOf).Concat(WithReference).Append(ReferenceHash)),
            $"{Limits.Time.TotalSeconds}",
            SourceHash.Of([new SourceFile(Suite.CodeHash, Encoding.UTF8.GetBytes(string.Join('\n', rules)))])[..16]);
    }

    /// <summary>Makes the report that the student gets, if the submission has a result.</summary>
    public StudentReport Report(GradedSubmission graded)
    {
        var terms = new ReportTerms(Rules, graded, graded.Result!);
        return new(graded.Result!)
        {
            ShowsSeeds = ShowsSeeds,
            ShowsHidden = Suite.Suite.Lab.ReportsHidden,
            CauseOf = FailureCause.Of,
            FinalPoints = terms.Heading,
            Terms = [.. terms.Sentences()],
        };
    }
}
