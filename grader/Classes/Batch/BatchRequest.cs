using System.Diagnostics.CodeAnalysis;
using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Everything that <c>labs batch</c> needs to grade a class: the options, and the rules that were built from them.</summary>
internal sealed record BatchRequest : BatchOptions
{
    [SetsRequiredMembers]
    public BatchRequest(BatchOptions options, CourseRules rules, ResultReusePolicy kept)
        : base(options) => (Rules, ReusePolicy) = (rules, kept);

    /// <summary>The rules that turn results into scores: who wrote a submission, which of its versions counts, and the late
    /// penalty.</summary>
    public CourseRules Rules { get; }

    /// <summary>Decides which results of earlier runs are still valid, and so need no new trials.</summary>
    public ResultReusePolicy ReusePolicy { get; }

    /// <summary>Returns a builder of the command lines that replay a submission's failures; null if there is no result, or no sources to
    /// replay.</summary>
    /// <remarks>The commands stored in a result can't be used, because the folder that they name may since have been overwritten by a newer
    /// upload. For an upload, <c>Rules.PathOf</c> names the copy in the results folder instead.</remarks>
    public SuggestedCommands? ReplayCommandsFor(GradedSubmission graded)
    {
        // A version has a StandInResult only if its sources are lost.
        if (graded is not { Result: { } result, CountedVersion.StandInResult: null }) return null;
        var commands =
            new SuggestedCommands(result.Lab, Rules.PathOf(graded.Submission, graded.CountedVersion).Shown, Course.WithReference);
        // Use the same models (fakes of earlier labs) as the grading. Name its release of Labs (Framework), so that a replay in another
        // release can warn. Plans are the tests with a saved list of steps, which a command names by file instead of by seed.
        return commands.WithModels(Suite.Suite.Lab, result.Models) with { Plans = Suite.Plans, NamedRelease = result.Framework };
    }

    /// <summary>Makes the report that the student gets, with the final score and its explanation. The submission must have a
    /// result.</summary>
    public StudentReport BuildReport(GradedSubmission graded)
    {
        var explanation = new ScoreExplanation(Rules, graded, graded.Result!);
        return StudentReports.Create(graded.Result!, this, Course.WithReference) with
        {
            ShowsSeeds = ShowsSeeds,
            HasSecretSeeds = Secret is not null,
            FinalPoints = explanation.Heading,
            PolicyNotes = [.. explanation.Sentences()],
            InstructorRemarks = [.. graded.Remarks.Select(remark => remark.Text).Distinct()],
        };
    }
}
