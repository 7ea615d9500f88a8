using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the summary at the end of <c>dotnet test</c>, which tells a student how each part of the lab went, and what to do
/// next.</summary>
/// <remarks>
/// <para>The student sees the bottom of the output first, so the most important lines come last. The order is: advice, the failures that
/// can wait, each part's results, and then either the one failure to start with, or the next step if nothing has failed. A lab's parts are
/// solved in alphabetical order, so a passing run of only part A ends like this:</para>
/// <code>
/// Results of raft:
///   part A: 6 passed
/// Next, go on with part B:
///   dotnet test ...
/// </code>
/// <para>Students paste the commands, so write each with <see cref="Command"/>, which keeps it from being wrapped like prose.
/// <c>RunOutputTests</c> and <c>ScenarioTests</c> check the wording and the width.</para>
/// </remarks>
/// <param name="place">Knows the tested submission, and writes the paths and commands that refer to it.</param>
/// <param name="areStudentTests">Whether the run was of the student's own tests, instead of the lab's.</param>
internal sealed class TestSummary(Suite suite, SubmissionLocation place, SuiteSettings settings, bool areStudentTests)
{
    private static readonly ReportLine Blank = new("", "");

    private readonly TestCommandLine _commands = place.TestCommands(suite.Lab, areStudentTests);

    /// <summary>Returns the summary's lines, wrapped if the logger needs that.</summary>
    /// <param name="outcomes">The outcomes of the scenarios that NUnit was asked to run.</param>
    /// <param name="missingLabs">The earlier lab whose unwritten code a scenario needs, if it needs any.</param>
    /// <param name="advice">Findings that are worth a warning, but didn't fail a trial.</param>
    public IEnumerable<string> Lines(
        IReadOnlyDictionary<Scenario, TestOutcome> outcomes,
        IReadOnlyDictionary<Scenario, string?> missingLabs,
        TestFailures failures,
        List<Advice> advice)
    {
        List<ReportLine> lines = [.. AdviceLines(advice, failures)];
        if (failures.DescribeOthers() is [_, ..] others)
            lines.AddRange([Sentence("For later:"), .. others, Blank]);

        var parts = outcomes.GroupBy(pair => pair.Key.Part, pair => pair.Value)
            .Select(part => new PartOutcome(part.Key, suite.Scenarios.Count(scenario => scenario.Part == part.Key), [.. part])
            {
                MissingLabs = [.. missingLabs.Where(pair => pair.Key.Part == part.Key).Select(pair => pair.Value).OfType<string>()],
            })
            .OrderBy(part => part.Name, StringComparer.Ordinal)
            .ToList();
        lines.Add(Sentence(areStudentTests ? $"Your scenarios for {suite.Lab.Name}:" : $"Results of {suite.Lab.Name}:"));
        lines.AddRange(parts.Select(part => Detail($"part {part.Name}: {part.Describe()}")));
        // Name the settings that make this run differ from a grade, as in "LABS_TRIALS is 5".
        lines.AddRange(settings.Reminders.Select(setting => Detail($"{setting}.")));
        if (parts.Exists(part => part.HasFewTrials))
            lines.Add(Detail("These are too few trials to find rare failures; a grade runs more."));

        if (failures.First is { } first)
            lines.AddRange(StartHereLines(first).Prepend(Blank));
        // Next steps lead a student through the lab's tests, so they make no sense for other tests, or for the instructor's solution.
        else if (!areStudentTests && !place.IsReference)
            lines.AddRange([.. NextStepLines(parts.FindAll(part => part.HasRun)), .. OtherLabReminder()]);
        return TestRunOutput.HasTerminalLogger ? lines.SelectMany(LoggerRows.WrapLine) : lines.Select(line => line.ToString());
    }

    // A ReportLine is a prefix (its head), such as an indent or a label, and a text.
    private static ReportLine Sentence(string text) => new("", text);

    private static ReportLine Detail(string text) => new("  ", text);

    private static ReportLine Command(string command, string head = "  ") => new(head, command, LineStyle.Command);

    // Blocks merges duplicate advice, and leaves out what the failures already say.
    private IEnumerable<ReportLine> AdviceLines(List<Advice> advice, TestFailures failures) =>
        new AdviceLayout(suite.Rules) { PathFor = place.PathFor }
            .Blocks(advice, failures.All)
            .SelectMany(block =>
                block.WithReplayCommand((scenario, seed) => place.ReplayCommand(suite.Lab, scenario, seed)).Append(Blank));

    // Describes the failure to fix first. If it only means that some code isn't written yet, there is no run worth examining.
    private IEnumerable<ReportLine> StartHereLines(FailureReport first)
    {
        yield return Sentence($"Start here: {first.Title} (part {first.Part})");
        yield return Detail(first.Headline);
        if (CodePlace.In(first.Details) is { } code)
            yield return Detail($"{place.PathFor(code.File)}:{code.Line}");
        if (first.IsUnwritten)
        {
            string? lab = first.Violation.MissingLab;
            yield return Sentence(lab is null ? "Write this code, and then run:" : $"Write this code of the lab {lab}, and then run:");
            yield return Command(_commands.ForPart(first.Part));
            if (lab is null || !suite.Lab.Models.Contains(lab))
                yield break;
            yield return Sentence($"Or go on without it, on the model of {lab}:");
            yield return Command((_commands with { Models = [.. _commands.Models, lab] }).ForPart(first.Part));
            yield break;
        }

        yield return Sentence($"For its whole report, search above for {first.Scenario}");
        yield return Sentence("To run only this test:");
        yield return Command(_commands.ForScenario(first.Scenario, suite.Scenarios.Select(scenario => scenario.Name)));
        if (first.ShrinkCommand is { } shrink)
            yield return Command(shrink, "To find a shorter run: ");
        if (first.Picture is not { } picture)
            yield break;
        yield return Command(place.LabsCommand("replay", suite.Lab.Name), "To list its events: ");
        yield return Sentence("To see it as a picture, open:");
        yield return Command(picture);
    }

    // In the repository's root, `dotnet test` runs the labs one after the other, so a passing lab's summary could hide an earlier lab's
    // failure. So point back to the most recently reported failure, if it belongs to another lab and hasn't been fixed.
    private ReportLine[] OtherLabReminder()
    {
        // Only a student who tests their own code needs the reminder, and only if the failure that was saved last is from another lab.
        if (place is not { IsOwnWork: true, Root: { } root } || new ShownTrialStore(root).Last() is not { } lastFailure
            || lastFailure.Lab == suite.Lab.Name)
            return [];
        try
        {
            var lab = Lab.Load(Path.Combine(root, "labs", lastFailure.Lab, Lab.FileName));
            var runs = new LastTestRuns(root, lab.Name);
            // A saved failure may have been fixed since, so look at the latest results of its lab.
            if (!lab.Parts.Any(part => runs.Find(part.Name)?.HasFailed(lastFailure.Scenario) == true))
                return [];
            // The command must use the same fakes of earlier labs (Models) as the run that failed.
            var commands = _commands with { Lab = lab, Models = lastFailure.Models };
            string command = commands.ForScenario(lastFailure.Scenario, lab.Scenarios.Select(scenario => scenario.Name));
            return [Blank, Sentence($"But {lab.Name} failed in its last run. Start with this test:"), Command(command)];
        }
        catch (LabException)
        {
            // The other lab's lab.json is missing or invalid. That lab's own tests report the error.
            return [];
        }
    }

    // Suggests the next step after a run without failures. partsRun has the parts in which at least one scenario ran, in order.
    private ReportLine[] NextStepLines(List<PartOutcome> partsRun)
    {
        if (partsRun.Count == 0)
            return settings.Part is null ? [] : [Sentence("No scenario was run. Change Part in .runsettings, or clear it.")];
        // HasPassed requires that all of the part's scenarios ran.
        if (partsRun.Find(part => !part.HasPassed && !part.HasFailed) is { } partlyRun)
            return [Sentence($"Next, run all of part {partlyRun.Name}:"), Command(_commands.ForPart(partlyRun.Name))];
        // TrialsSource names the setting that has lowered the number of trials, such as LABS_TRIALS.
        if (partsRun.Exists(part => part.HasFewTrials))
            return [Sentence($"Next, run the tests without {settings.TrialsSource}.")];

        // A part that gives no points is optional, so don't suggest going on with it.
        string lastPart = partsRun[^1].Name;
        var later =
            suite.Scenarios.FirstOrDefault(scenario => scenario.Points > 0 && string.CompareOrdinal(scenario.Part, lastPart) > 0);
        if (later is null)
            return [Command(place.LabsCommand("grade", suite.Lab.Name), "Next, get your points: ")];
        if (settings.Part is not null)
            return [Sentence($"Next, go on with part {later.Part}: set Part to {later.Part} in .runsettings.")];
        return [Sentence($"Next, go on with part {later.Part}:"), Command(_commands.ForPart(later.Part))];
    }
}
