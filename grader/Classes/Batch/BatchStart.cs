using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Starts or resumes a batch (the grading of one lab for a whole class) in a results folder, and refuses a run whose results would
/// not be comparable with those already there.</summary>
/// <remarks>
/// <para>The folder records the <see cref="BatchSettings"/> of earlier runs in <see cref="ResultsFolder.SettingsHistory"/>, with one entry
/// for each release of Labs and each version of the suite. What happens on a resume depends on what has changed:</para>
/// <list type="bullet">
/// <item>An option for the trials, such as the seeds: the run is refused, and needs a new folder.</item>
/// <item>The suite's code, within one release: the run is refused unless it has <c>--regrade</c>.</item>
/// <item>The release, or only the points: the run is accepted, and adds an entry.</item>
/// </list>
/// </remarks>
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
        // A handout usually knows the points of the hidden scenarios that it lacks (MissingPoints). One that was made before they were
        // written doesn't, so also suspect any copy that has neither reference solutions nor hidden scenarios.
        bool mayLackHidden = !request.Course.Catalog.HasSolutions && !Suite.Scenarios.Any(scenario => scenario.IsHidden);
        if (request.MissingPoints == 0 && !mayLackHidden)
            return;

        var stored = results.NamesWithResult().Select(name => new SubmissionFolder(results, name).ReadResult()).OfType<LabResult>();
        // A result's HiddenPoints are the MissingPoints of the run that graded it, so 0 is taken to mean complete.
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
        // For a new batch, this creates the folder and writes the first entry. Otherwise, it throws unless "resume" is set.
        results.Open(_settings.ToString(), resume);
        foreach (var earlier in results.SettingsHistory)
        {
            if (_settings.DifferenceFrom(earlier) is { } difference) throw AnotherBatch(difference, $"\n  then: {earlier}\n  now:  {_settings}");
        }

        if (results.SettingsHistory.Contains(_settings))
            return;

        // DifferenceFrom compares the scenarios only within one release and one version of the suite's code. If either is new, check the
        // scenarios in other ways.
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

        // AllCounted reads the stored result of each submission.
        string cause = request.MissingPoints == 0 && request.ReusePolicy.AllCounted().Any(result => result.HiddenPoints > 0)
            ? $"{results.Folder} was graded without the hidden scenarios"
            : $"the suite of {_settings.Lab} has changed since {results.Folder} was graded";
        throw new InputException($"{cause}; add --regrade to grade all submissions again");
    }

    // Refuses a change of --part, which selects the parts (stages A, B, ...) of the lab to grade. The settings have only a hash of the
    // scenarios, which differs between two suites anyway. So a stored result must show which parts were graded.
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
            throw AnotherBatch($"other scenarios (--part {string.Join(',', partsThen.Order(StringComparer.Ordinal))})", details: "");
    }

    private InputException AnotherBatch(string difference, string details) =>
        new($"{results.Folder} contains the results of another batch, with {difference}; use the same options, or name a new folder. {ResultsLayout.CopyAdvice}{details}");
}
