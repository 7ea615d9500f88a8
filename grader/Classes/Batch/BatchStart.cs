using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Makes sure that all students in a results folder are graded alike, by refusing a run whose settings don't fit the results that
/// are already there.</summary>
/// <remarks>
/// <para>An instructor grades a class (a <i>batch</i>) in several runs on one folder, as late work arrives. The folder keeps a history of
/// <see cref="BatchSettings"/>. Each entry has the release of Labs, hashes of the test suite with and without its points, and the options:
/// lab, seeds, trials, scenarios, time limit, and substitutes for earlier labs. A later run goes through these checks, in order:</para>
/// <list type="number">
/// <item>It lacks the hidden scenarios with which the folder was graded: <see cref="ProtectCompleteResults"/> refuses it. The command calls
/// that method before it writes anything. <see cref="Open"/> does the remaining checks.</item>
/// <item>It has other options, such as another <c>--seed</c>: it is refused, and needs a new folder.</item>
/// <item>It has the same settings as an entry: it is accepted.</item>
/// <item>Only the suite's points have changed: it is accepted, and adds an entry.</item>
/// <item>The release or the suite's code is new: it adds an entry if it passes <see cref="RequireRegradeWithinRelease"/> and
/// <see cref="RefuseOtherParts"/>.</item>
/// </list>
/// <para>Check a change with <c>BatchTests</c>, <c>KeptResultsTests</c> and <c>TermTests</c>.</para>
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
        // There are two signs of a handout. Usually it knows that it lacks hidden scenarios worth, say, 15 points, and MissingPoints is
        // then 15. But if the instructor added the hidden scenarios after making the handout, MissingPoints is 0. So also suspect any copy
        // of the course that has neither reference solutions nor hidden scenarios.
        bool looksLikeHandout = !request.Course.Catalog.HasSolutions && !Suite.Scenarios.Any(scenario => scenario.IsHidden);
        if (request.MissingPoints == 0 && !looksLikeHandout)
            return;

        var stored = results.NamesWithResult().Select(name => new SubmissionFolder(results, name).ReadResult()).OfType<LabResult>();
        // Despite its name, HiddenPoints counts the points that were missing when the result was graded. So 0 is taken to mean complete.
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
        // Check 2: the options must agree with every entry.
        foreach (var earlier in results.SettingsHistory)
        {
            if (_settings.DifferenceFrom(earlier) is { } difference) throw AnotherBatch(difference, $"\n  then: {earlier}\n  now:  {_settings}");
        }

        // Check 3. A new batch returns here too, since its entry has just been written.
        if (results.SettingsHistory.Contains(_settings))
            return;

        // Checks 4 and 5. A new release or new test code can change the hash of the scenarios although the options are the same. So
        // DifferenceFrom has then compared neither the scenarios nor the time limit, and the scenarios are checked in other ways.
        if (!results.SettingsHistory.Any(_settings.HasSameReleaseAndCode))
        {
            RequireRegradeWithinRelease();
            RefuseOtherParts();
        }

        results.AppendSettings(_settings);
    }

    // If this suite knows that it lacks points, any complete result has more than it can grade. Otherwise, the result must show a hidden
    // scenario that the suite doesn't have.
    private bool HasScenariosThatSuiteLacks(LabResult complete) =>
        request.MissingPoints > 0 || complete.Tests.Any(test => test.IsHidden && Suite.Find(test.Name) is null);

    // Call this only if no entry has both this release and this test code. If no entry has this release, Labs was upgraded, and the old
    // results are kept. If one has, the instructor has changed the tests, and must regrade so that all students get the same tests.
    private void RequireRegradeWithinRelease()
    {
        if (request.Regrade || !results.SettingsHistory.Any(settings => settings.Release == Release.Current))
            return;

        string cause = request.MissingPoints == 0 && request.ReusePolicy.AllCounted().Any(result => result.HiddenPoints > 0)
            ? $"{results.Folder} was graded without the hidden scenarios"
            : $"the suite of {_settings.Lab} has changed since {results.Folder} was graded";
        throw new InputException($"{cause}; add --regrade to grade all submissions again");
    }

    // Refuses a change of --part, which selects the parts (stages A, B, ...) of the lab to grade. The settings have only a hash of the
    // scenarios, which differs between two suites anyway. So a stored result must show which parts were graded.
    private void RefuseOtherParts()
    {
        // Any stored result will do, because these checks have kept the earlier runs to the same choice of parts.
        if (request.ReusePolicy.AllCounted().FirstOrDefault() is not { } stored)
            return;

        // Ignore the parts that today's suite no longer has, because the instructor can't select them any more.
        var partsThen = stored.Tests.Select(test => test.Part).Intersect(Suite.Scenarios.Select(scenario => scenario.Part)).ToHashSet();
        var partsNow = request.Scenarios.Select(scenario => scenario.Part).ToHashSet();
        int pointsNow = request.MissingPoints + request.Scenarios.Sum(scenario => scenario.Points);

        // Suppose that parts A and B gave 100 points then, and A, B and C give 100 now. C then has no points, or has got them from the
        // others. Take that as a change of the suite, because selecting a further part with points would have raised the total.
        bool hasOnlyGainedParts = partsThen.IsSubsetOf(partsNow) && stored.MaxScore + stored.HiddenPoints == pointsNow;
        if (!partsThen.SetEquals(partsNow) && !hasOnlyGainedParts)
            throw AnotherBatch($"other scenarios (--part {string.Join(',', partsThen.Order(StringComparer.Ordinal))})", details: "");
    }

    private InputException AnotherBatch(string difference, string details) =>
        new($"{results.Folder} contains the results of another batch, with {difference}; use the same options, or name a new folder. {ResultsLayout.CopyAdvice}{details}");
}
