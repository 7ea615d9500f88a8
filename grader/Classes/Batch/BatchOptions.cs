using System.Text;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The submissions of a class, and the options with which their trials run.</summary>
internal record BatchOptions : GradeSettings
{
    /// <summary>The course, with the reference solutions and the models that replace lower labs.</summary>
    public required SubmissionChoice Course { get; init; }

    /// <summary>The course's files that the submissions are compiled with.</summary>
    public required CourseSources CourseSources { get; init; }

    /// <summary>All submissions of the class, by name, even if only a share is graded.</summary>
    public required IReadOnlyList<ClassSubmission> Submissions { get; init; }

    /// <summary>Whether results of another release or an earlier suite are replaced.</summary>
    public bool Regrade { get; init; }

    /// <summary>Whether students' reports contain seeds and replay commands.</summary>
    public required bool ShowsSeeds { get; init; }

    /// <summary>The number of students that are graded at the same time.</summary>
    public required int Jobs { get; init; }

    /// <summary>The share of the students to grade; null for all.</summary>
    public Shard? Shard { get; init; }

    /// <summary>The submissions to grade again, even if they have results; null to grade all that need it.</summary>
    public IReadOnlyList<ClassSubmission>? Only { get; init; }

    /// <summary>The submissions that this run grades.</summary>
    public IReadOnlyList<ClassSubmission> Share => Only ?? Shard?.Of(Submissions) ?? Submissions;

    /// <summary>Whether students can run the same seeds at home, because the default seeds are used.</summary>
    public bool HasOpenSeeds => Secret is null && BaseSeed == Seeds.OfLab(Suite.Suite.Lab.Name);

    /// <summary>The points of the course's hidden scenarios that this suite lacks.</summary>
    public int MissingPoints => Suite.Suite.HiddenPointsBeside(Scenarios);

    /// <summary>Returns the settings that the results are stored with.</summary>
    public BatchSettings Settings()
    {
        var lab = Suite.Suite.Lab;
        var rules = Suite.Suite.Scenarios.Select(scenario => $"{scenario.SeedName} {scenario.Tolerance}")
            .Concat(lab.BuildsOn).Concat(lab.Demands);
        if (MissingPoints > 0) rules = rules.Append($"without {MissingPoints} hidden points");
        return new BatchSettings(
            lab.Name,
            Suite.SourceHash,
            Release.Current,
            $"{(Secret is null ? "seed" : "secret seed set")} {Seeds.Format(BaseSeed)}",
            Trials is { } trials ? $"{trials}" : "own",
            $"{Scenarios.Count} {Shard.HashOf(Scenarios, Trials)}",
            string.Join(',', Course.ModelsOf(lab).Select(BatchSettings.ModelOf).Concat(Course.WithReference).Append(ReferenceHash)),
            $"{Limits.Time.TotalSeconds}",
            SourceHash.Of([new SourceFile(Suite.CodeHash, Encoding.UTF8.GetBytes(string.Join('\n', rules)))])[..16]);
    }
}
