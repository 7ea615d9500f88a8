using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The stored result of <c>dotnet test</c> for one part of a lab, compared with the current sources for <c>labs
/// status</c>.</summary>
/// <remarks>Storing a grade deletes this result, so it is newer than the part's last stored grade.</remarks>
/// <param name="Outcome">How many of the part's scenarios have passed and failed.</param>
/// <param name="Models">The earlier labs that were replaced by models (fakes) in that run.</param>
/// <param name="Change">What has changed since that run, in words for the student; null if the result is still current.</param>
internal sealed record TestedPart(PartOutcome Outcome, string[] Models, string? Change)
{
    /// <summary>The names of all parts of the lab that give points.</summary>
    public required IReadOnlyList<string> RequiredParts { get; init; }

    /// <summary>The names of the scenarios that failed.</summary>
    public required IReadOnlyList<string> Failed { get; init; }

    /// <summary>Whether the current sources have passed all scenarios, with as many trials as in a grade.</summary>
    public bool IsDone => Change is null && Outcome is { HasPassed: true, HasFewTrials: false };

    /// <summary>Reads the stored result of a part; returns null if there is none.</summary>
    public static TestedPart? Find(LabCatalog catalog, Lab lab, string part)
    {
        if (new LastTestRuns(catalog.Root, lab.Name).Find(part) is not { } run) return null;
        // An update of the lab may have removed a model since the run.
        string[] models = [.. lab.Models.Intersect(run.Sources.Models)];
        var outcome = new PartOutcome(part, run.Scenarios, [.. run.Outcomes.Values])
        {
            MissingLabs = run.MissingLabs is { } labs ? [.. labs.Values.Select(name => PlainText.Line(name))] : [],
        };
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

    // SourceHash covers the student's files, and LabHash the lab's tests, its lab.json and the release of Labs. "now" is null if a file
    // can't be read, which counts as a change.
    private static string? ChangeBetween(TestedSources tested, TestedSources? now)
    {
        if (now is null || now.SourceHash != tested.SourceHash) return "sources changed since";
        return now.LabHash == tested.LabHash ? null : "lab updated since";
    }
}
