using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>What <c>dotnet test</c> has found in a part since its last grade.</summary>
/// <param name="Change">What has changed since that run; null if nothing has.</param>
internal sealed record TestedPart(PartOutcome Outcome, string[] Models, string? Change)
{
    /// <summary>The lab's parts that give points.</summary>
    public required IReadOnlyList<string> RequiredParts { get; init; }

    public required IReadOnlyList<string> Failed { get; init; }

    /// <summary>Whether today's sources have passed all scenarios, with as many trials as in a grade.</summary>
    public bool IsDone => Change is null && Outcome is { HasPassed: true, HasFewTrials: false };

    /// <summary>Reads the last runs of a part; returns null if there are none.</summary>
    public static TestedPart? Find(LabCatalog catalog, Lab lab, string part)
    {
        if (new LastTestRuns(catalog.Root, lab.Name).Find(part) is not { } run) return null;
        string[] models = [.. lab.Models.Intersect(run.Sources.Models)];
        var outcome = new PartOutcome(part, run.Scenarios, [.. run.Outcomes.Values]);
        return new TestedPart(outcome, models, ChangeBetween(run.Sources, TestedSources.Read(catalog.Root, lab, models)))
        {
            RequiredParts = run.RequiredParts,
            Failed = [.. run.Outcomes.Keys.Where(run.HasFailed)],
        };
    }

    /// <summary>Returns the results in a few words, without points.</summary>
    public string Describe()
    {
        string found = $"dotnet test: {Outcome.Describe()}";
        if (Change is not null) return $"{found}, {Change}";
        return Outcome is { HasFewTrials: true, HasFailed: false } ? $"{found}, with fewer trials than a grade" : found;
    }

    private static string? ChangeBetween(TestedSources tested, TestedSources? now)
    {
        if (now is null || now.SourceHash != tested.SourceHash) return "sources changed since";
        return now.LabHash == tested.LabHash ? null : "lab updated since";
    }
}
