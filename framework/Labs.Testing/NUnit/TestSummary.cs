using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The end of a <c>dotnet test</c>: advice, the result of each part, the settings, and what to do next.</summary>
internal sealed class TestSummary(Suite suite, SuitePlace place, SuiteSettings settings, bool isMine)
{
    private static readonly ReportLine Blank = new("", "");

    private readonly TestCommandLine _commands = place.TestCommands(suite.Lab, isMine);

    /// <summary>Returns the lines, with the most important ones last.</summary>
    /// <param name="outcomes">The scenarios that NUnit was asked to run.</param>
    /// <param name="advice">What the trials have shown without failing.</param>
    public IEnumerable<string> Lines(IReadOnlyDictionary<Scenario, TestOutcome> outcomes, TestFailures failures, List<Advice> advice)
    {
        List<ReportLine> lines = [.. AdviceLines(advice, failures)];
        if (failures.Others() is [_, ..] others)
            lines.AddRange([Sentence("For later:"), .. others, Blank]);

        var parts = outcomes.GroupBy(pair => pair.Key.Part, pair => pair.Value)
            .Select(part => new PartOutcome(part.Key, suite.Scenarios.Count(scenario => scenario.Part == part.Key), [.. part]))
            .OrderBy(part => part.Name, StringComparer.Ordinal)
            .ToList();
        lines.Add(Sentence(isMine ? $"Your scenarios for {suite.Lab.Name}:" : $"Results of {suite.Lab.Name}:"));
        lines.AddRange(parts.Select(part => Detail($"part {part.Name}: {part.Describe()}")));
        lines.AddRange(settings.Given.Select(setting => Detail($"{setting}.")));
        if (parts.Exists(part => part.HasFewTrials))
            lines.Add(Detail("These are too few trials to find rare failures; a grade runs more."));

        if (failures.First is { } first)
            lines.AddRange(StartLines(first).Prepend(Blank));
        else if (!isMine && !place.IsReference)
            lines.AddRange([.. NextLines(parts.FindAll(part => part.HasRun)), .. OtherLabLines()]);
        return RunNotes.HasTerminalLogger ? lines.SelectMany(LoggerRows.Of) : lines.Select(line => line.ToString());
    }

    private static ReportLine Sentence(string text) => new("", text);

    private static ReportLine Detail(string text) => new("  ", text);

    private static ReportLine Command(string command, string head = "  ") => new(head, command, LineStyle.Command);

    private IEnumerable<ReportLine> AdviceLines(List<Advice> advice, TestFailures failures) =>
        new AdviceLayout(suite.Rules) { PathFor = place.PathFor }
            .Blocks(advice, failures.All)
            .SelectMany(block => block.With((scenario, seed) => place.ReplayCommand(suite.Lab, scenario, seed)).Append(Blank));

    private IEnumerable<ReportLine> StartLines(FailureReport first)
    {
        yield return Sentence($"Start here: {first.Title} (part {first.Part})");
        yield return Detail(first.Headline);
        if (CodePlace.In(first.Details) is { } code)
            yield return Detail($"{place.PathFor(code.File)}:{code.Line}");
        if (first.IsUnwritten)
        {
            yield return Sentence("Write this code, and then run:");
            yield return Command(_commands.ForPart(first.Part));
            yield break;
        }

        yield return Sentence($"For its whole report, search above for {first.Scenario}");
        yield return Sentence("To run only this test:");
        yield return Command(_commands.ForScenario(first.Scenario, suite.Scenarios.Select(scenario => scenario.Name)));
        if (first.ShrinkCommand is { } shrink)
            yield return Command(shrink, "To find a shorter run: ");
        if (first.Picture is not { } picture)
            yield break;
        yield return Command(place.Command("replay", suite.Lab.Name), "To list its events: ");
        yield return Sentence("To see it as a picture, open:");
        yield return Command(picture);
    }

    // In the repository's root, the labs run one after the other. One that passes must not hide where to start in an earlier one.
    private ReportLine[] OtherLabLines()
    {
        if (place is not { IsOwnWork: true, Root: { } root } || new ShownTrials(root).Last() is not { } last || last.Lab == suite.Lab.Name)
            return [];
        try
        {
            var lab = Lab.Load(Path.Combine(root, "labs", last.Lab, Lab.FileName));
            var runs = new LastTestRuns(root, lab.Name);
            if (!lab.Parts.Any(part => runs.Find(part.Name)?.HasFailed(last.Scenario) == true))
                return [];
            var commands = _commands with { Lab = lab, Models = last.Models };
            string command = commands.ForScenario(last.Scenario, lab.Scenarios.Select(scenario => scenario.Name));
            return [Blank, Sentence($"But {lab.Name} failed in its last run. Start with this test:"), Command(command)];
        }
        catch (LabException)
        {
            // That lab's own tests report the error.
            return [];
        }
    }

    private ReportLine[] NextLines(List<PartOutcome> run)
    {
        if (run.Count == 0)
            return settings.Part is null ? [] : [Sentence("No scenario was run. Change Part in .runsettings, or clear it.")];
        if (run.Find(part => !part.HasPassed && !part.HasFailed) is { } begun)
            return [Sentence($"Next, run all of part {begun.Name}:"), Command(_commands.ForPart(begun.Name))];
        if (run.Exists(part => part.HasFewTrials))
            return [Sentence($"Next, run the tests without {settings.TrialsName}.")];

        string last = run[^1].Name;
        var later = suite.Scenarios.FirstOrDefault(scenario => scenario.Points > 0 && string.CompareOrdinal(scenario.Part, last) > 0);
        if (later is null)
            return [Command(place.Command("grade", suite.Lab.Name), "Next, get your points: ")];
        if (settings.Part is not null)
            return [Sentence($"Next, go on with part {later.Part}: set Part to {later.Part} in .runsettings.")];
        return [Sentence($"Next, go on with part {later.Part}:"), Command(_commands.ForPart(later.Part))];
    }
}
