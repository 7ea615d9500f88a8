using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Starts or resumes a batch (the grading of one lab for a whole class) in a results folder, and refuses a run whose results would
/// not be comparable with those already there.</summary>
/// <remarks>The folder records the <see cref="BatchSettings"/> of earlier runs in <see cref="ResultsFolder.SettingsHistory"/>, with one
/// entry for each release of Labs and each version of the suite. Other options for the trials, such as other seeds, need a new folder.
/// Changed tests need <c>--regrade</c>. A new release or changed points are accepted, and add an entry.</remarks>
internal sealed class BatchStart(BatchRequest request, ResultsFolder results)
{
    private readonly BatchSettings _settings = request.Settings();

    private Suite Suite => request.Suite.Suite;

    /// <summary>Refuses to resume with a suite that lacks the hidden scenarios if the folder has results that include them. This writes
    /// nothing.</summary>
    /// <remarks>The <i>handout</i>, the students' copy of the course, has no hidden scenarios. An instructor who ran the batch there by
    /// mistake would replace complete grades with incomplete ones.</remarks>
    /// <exception cref="InputException">The folder has such results.</exception>
    public void ProtectCompleteResults()
    {
        // MissingPoints usually reveals a handout. But a handout made before the hidden scenarios were written doesn't know that it lacks
        // them, so the stored results must be searched for scenarios that it doesn't have.
        bool mayLackHidden = !request.Course.Catalog.HasSolutions && !Suite.Scenarios.Any(scenario => scenario.IsHidden);
        if (request.MissingPoints == 0 && !mayLackHidden)
            return;

        var stored = results.NamesWithResult().Select(name => new SubmissionFolder(results, name).ReadResult()).OfType<LabResult>();
        var complete = stored.Where(result => result.Lab == _settings.Lab && result.HiddenPoints == 0);
        if (!complete.Any(HasScenariosThatSuiteLacks))
            return;

        throw new InputException(
            $"{results.Folder} has complete results, but this copy of {_settings.Lab} lacks the hidden scenarios, so its grades would be "
            + $"incomplete; run the command in your own course, not in a handout, or name a new folder. {ResultsLayout.CopyAdvice}");
    }

    /// <summary>Starts a new batch in the folder, or checks this run's settings against the existing batch and records them.</summary>
    /// <param name="resume">Whether the instructor has asked to continue. If not, the folder must have no results.</param>
    /// <exception cref="InputException">The folder has incompatible results, or has results although <paramref name="resume"/> is
    /// false.</exception>
    public void Open(bool resume)
    {
        results.Open(_settings.ToString(), resume);
        foreach (var earlier in results.SettingsHistory)
        {
            if (_settings.DifferenceFrom(earlier) is { } difference) throw AnotherBatch(difference, $"\n  then: {earlier}\n  now:  {_settings}");
        }

        if (results.SettingsHistory.Contains(_settings))
            return;

        // If the release or the suite's code is new, DifferenceFrom could not compare the scenarios, so other checks are needed.
        if (!results.SettingsHistory.Any(_settings.HasSameReleaseAndCode))
        {
            RefuseChangedSuite();
            RefuseOtherParts();
        }

        results.AppendSettings(_settings);
    }

    private bool HasScenariosThatSuiteLacks(LabResult complete) =>
        request.MissingPoints > 0 || complete.Tests.Any(test => test.IsHidden && Suite.Find(test.Name) is null);

    // An upgrade of Labs may change the suite, and the old results are then kept. But if this release has already graded with other tests,
    // the instructor has changed them, and must regrade so that all students get the same tests.
    private void RefuseChangedSuite()
    {
        if (request.Regrade || !results.SettingsHistory.Any(settings => settings.Release == Release.Current))
            return;

        string cause = request.MissingPoints == 0 && request.ReusePolicy.AllCounted().Any(result => result.HiddenPoints > 0)
            ? $"{results.Folder} was graded without the hidden scenarios"
            : $"the suite of {_settings.Lab} has changed since {results.Folder} was graded";
        throw new InputException($"{cause}; add --regrade to grade all submissions again");
    }

    // Refuses a change of --part. The settings have only a hash of the scenarios, which differs between two suites anyway. So this looks at
    // a stored result to see which parts were graded.
    private void RefuseOtherParts()
    {
        if (request.ReusePolicy.AllCounted().FirstOrDefault() is not { } stored)
            return;

        // Ignore the parts that today's suite no longer has, because the instructor can't select them any more.
        var partsThen = stored.Tests.Select(test => test.Part).Intersect(Suite.Scenarios.Select(scenario => scenario.Part)).ToHashSet();
        var partsNow = request.Scenarios.Select(scenario => scenario.Part).ToHashSet();
        int pointsNow = request.MissingPoints + request.Scenarios.Sum(scenario => scenario.Points);

        // More parts with the same total of points mean that the suite has gained a part, such as an optional one, and not that the
        // instructor has selected more.
        bool hasOnlyGainedParts = partsThen.IsSubsetOf(partsNow) && stored.MaxScore + stored.HiddenPoints == pointsNow;
        if (!partsThen.SetEquals(partsNow) && !hasOnlyGainedParts)
            throw AnotherBatch($"other scenarios (--part {string.Join(',', partsThen.Order(StringComparer.Ordinal))})", "");
    }

    private InputException AnotherBatch(string difference, string details) =>
        new($"{results.Folder} contains the results of another batch, with {difference}; use the same options, or name a new folder. {ResultsLayout.CopyAdvice}{details}");
}
