using System.Diagnostics.CodeAnalysis;
using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A class to grade: the options, and the rules that were built from them.</summary>
internal sealed record BatchRequest : BatchOptions
{
    [SetsRequiredMembers]
    public BatchRequest(BatchOptions options, CourseRules rules, KeptResults kept)
        : base(options) => (Rules, Kept) = (rules, kept);

    /// <summary>The course's rules about authors and deadlines.</summary>
    public CourseRules Rules { get; }

    /// <summary>The rules that say which stored results need no new trials.</summary>
    public KeptResults Kept { get; }

    /// <summary>Returns the writer of commands that replay a submission's result; null if its sources are gone.</summary>
    /// <remarks>A command that a result has stored may name a folder that now has another attempt.</remarks>
    public SuggestedCommands? ReplayOf(GradedSubmission graded)
    {
        if (graded is not { Result: { } result, Counted.StandInResult: null }) return null;
        var line = new SuggestedCommands(result.Lab, Rules.PathOf(graded.Submission, graded.Counted).Shown, Course.WithReference);
        return line.WithModels(Suite.Suite.Lab, result.Models) with { Plans = Suite.Plans, NamedRelease = result.Framework };
    }

    /// <summary>Makes the report that the student gets, if the submission has a result.</summary>
    public StudentReport Report(GradedSubmission graded)
    {
        var terms = new ReportTerms(Rules, graded, graded.Result!);
        return StudentReports.Of(graded.Result!, this, Course.WithReference) with
        {
            ShowsSeeds = ShowsSeeds,
            HasSecretSeeds = Secret is not null,
            FinalPoints = terms.Heading,
            Terms = [.. terms.Sentences()],
        };
    }
}
