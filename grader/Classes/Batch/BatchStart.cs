using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Starts a batch in a results folder, or resumes it. It refuses to mix results that can't be compared.</summary>
internal sealed class BatchStart(BatchRequest request, ResultsFolder results)
{
    private readonly BatchSettings _now = request.Settings();

    private Suite Suite => request.Suite.Suite;

    /// <summary>Refuses to continue complete results with a suite that lacks the hidden scenarios. This writes nothing.</summary>
    /// <exception cref="InputException">The folder has such results.</exception>
    public void ProtectCompleteResults()
    {
        // A handout from before the hidden scenarios were written doesn't know that it lacks them.
        bool mayLackHidden = !request.Course.Catalog.IsInstructors && !Suite.Scenarios.Any(scenario => scenario.IsHidden);
        if (request.MissingPoints == 0 && !mayLackHidden)
            return;

        var stored = results.Graded().Select(name => new SubmissionFolder(results, name).Find()).OfType<LabResult>();
        var complete = stored.Where(result => result.Lab == _now.Lab && result.HiddenPoints == 0);
        if (!complete.Any(HasScenariosThatSuiteLacks))
            return;

        throw new InputException(
            $"{results.Folder} has complete results, but this copy of {_now.Lab} lacks the hidden scenarios, so its grades would be "
            + $"incomplete; run the command in your own course, not in a handout, or name a new folder. {ResultsLayout.CopyAdvice}");
    }

    /// <summary>Starts a new batch in the folder, or adds this run's settings to the batch that it has.</summary>
    /// <param name="resume">Whether the folder may have results.</param>
    /// <exception cref="InputException">The folder has results of another batch, or has results although none should be kept.</exception>
    public void Open(bool resume)
    {
        results.Open(_now.ToString(), resume);
        foreach (var earlier in results.Batches)
        {
            if (_now.DifferenceFrom(earlier) is { } difference) throw AnotherBatch(difference, $"\n  then: {earlier}\n  now:  {_now}");
        }

        if (results.Batches.Contains(_now))
            return;

        if (!results.Batches.Any(_now.HasSameReleaseAndCode))
        {
            RefuseChangedSuite();
            RefuseOtherParts();
        }

        results.Add(_now);
    }

    private bool HasScenariosThatSuiteLacks(LabResult complete) =>
        request.MissingPoints > 0 || complete.Tests.Any(test => test.IsHidden && Suite.Find(test.Name) is null);

    // After an upgrade, old results stay. But if the suite has changed within one release, all students must get the same tests.
    private void RefuseChangedSuite()
    {
        if (request.Regrade || !results.Batches.Any(settings => settings.Release == Release.Current))
            return;

        string cause = request.MissingPoints == 0 && request.Kept.AllCounted().Any(result => result.HiddenPoints > 0)
            ? $"{results.Folder} was graded without the hidden scenarios"
            : $"the suite of {_now.Lab} has changed since {results.Folder} was graded";
        throw new InputException($"{cause}; add --regrade to grade all submissions again");
    }

    // Two suites have different scenarios, so only a stored result shows whether --part has changed.
    private void RefuseOtherParts()
    {
        if (request.Kept.AllCounted().FirstOrDefault() is not { } stored)
            return;

        // A part that today's suite lacks doesn't show what the instructor chose.
        var partsThen = stored.Tests.Select(test => test.Part).Intersect(Suite.Scenarios.Select(scenario => scenario.Part)).ToHashSet();
        var partsNow = request.Scenarios.Select(scenario => scenario.Part).ToHashSet();
        int pointsNow = request.MissingPoints + request.Scenarios.Sum(scenario => scenario.Points);

        // The suite may have gained a part, such as an optional one, while the total has stayed the same.
        bool hasOnlyGainedParts = partsThen.IsSubsetOf(partsNow) && stored.MaxScore + stored.HiddenPoints == pointsNow;
        if (!partsThen.SetEquals(partsNow) && !hasOnlyGainedParts)
            throw AnotherBatch($"other scenarios (--part {string.Join(',', partsThen.Order(StringComparer.Ordinal))})", "");
    }

    private InputException AnotherBatch(string difference, string details) =>
        new($"{results.Folder} contains the results of another batch, with {difference}; use the same options, or name a new folder. {ResultsLayout.CopyAdvice}{details}");
}
