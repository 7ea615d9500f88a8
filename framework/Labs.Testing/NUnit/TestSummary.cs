using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The end of a <c>dotnet test</c>: advice, the result of each part, the settings, and what to do next.</summary>
/// <param name="suite">The scenarios.</param>
/// <param name="place">The folders of the submission and the repository.</param>
/// <param name="settings">The run's settings.</param>
/// <param name="isMine">Whether the scenarios are the student's own.</param>
internal sealed class TestSummary(Suite suite, SuitePlace place, SuiteSettings settings, bool isMine)
{
    // The terminal logger indents each row, and breaks a longer one in the middle of a word.
    private const int RowWidth = ReportLine.ScreenWidth - 8;

    private readonly TestCommandLine _commands = place.TestCommands(suite.Lab, isMine);

    /// <summary>Returns the lines, with the most important ones last.</summary>
    /// <param name="outcomes">The scenarios that NUnit was asked to run.</param>
    /// <param name="failures">The run's failures.</param>
    /// <param name="advice">What the trials have shown without failing.</param>
    public IEnumerable<string> Lines(IReadOnlyDictionary<Scenario, TestOutcome> outcomes, TestFailures failures, List<Advice> advice)
    {
        List<string> lines = [.. AdviceLines(advice, failures)];
        if (failures.Others() is [_, ..] others)
            lines.AddRange(["For later:", .. others, ""]);

        var parts = outcomes.GroupBy(pair => pair.Key.Part, pair => pair.Value)
            .Select(part => new PartOutcome(part.Key, suite.Scenarios.Count(scenario => scenario.Part == part.Key), [.. part]))
            .OrderBy(part => part.Name, StringComparer.Ordinal)
            .ToList();
        lines.Add(isMine ? $"Your scenarios for {suite.Lab.Name}:" : $"Results of {suite.Lab.Name}:");
        lines.AddRange(parts.Select(part => $"  part {part.Name}: {part.Describe()}"));
        lines.AddRange(settings.Given.Select(setting => $"  {setting}."));
        if (parts.Exists(part => part.HasFewTrials))
            lines.Add("  These are too few trials to find rare failures; a grade runs more.");

        if (failures.First is { } first)
            lines.AddRange(StartLines(first).Prepend(""));
        else if (!isMine && !place.IsReference)
            lines.AddRange([.. NextLines(parts.FindAll(part => part.HasRun)), .. OtherLabLines()]);
        return lines;
    }

    private IEnumerable<string> AdviceLines(List<Advice> advice, TestFailures failures) => new AdviceLayout(suite.Rules)
        .Blocks(advice, failures.All)
        .Select(block => block.With((scenario, seed) => place.ReplayCommand(suite.Lab, scenario, seed)))
        .SelectMany(lines => lines.SelectMany(line => line.Wrap(RowWidth)).Append(""));

    private IEnumerable<string> StartLines(FailureReport first)
    {
        yield return $"Start here: {first.Title} (part {first.Part})";
        foreach (string row in new ReportLine("  ", first.Headline).Wrap(RowWidth))
            yield return row;
        if (CodePlace.In(first.Details) is { } code)
            yield return $"  {place.PathFor(code.File)}:{code.Line}";
        if (first.IsUnwritten)
        {
            yield return "Write this code, and then run:";
            yield return $"  {_commands.ForPart(first.Part)}";
            yield break;
        }

        yield return "Its whole report is above. To run only this test:";
        yield return $"  {_commands.ForScenario(first.Scenario, suite.Scenarios.Select(scenario => scenario.Name))}";
        if (first.ShrinkCommand is { } shrink)
            yield return $"To find a shorter run: {shrink}";
        if (first.Picture is not { } picture)
            yield break;
        yield return $"To list its events: {place.Command("replay", suite.Lab.Name)}";
        yield return "To see it as a picture, open:";
        yield return $"  {picture}";
    }

    // In the repository's root, the labs run one after the other. One that passes must not hide where to start in an earlier one.
    private string[] OtherLabLines()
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
            return ["", $"But {lab.Name} failed in its last run. Start with this test:", $"  {command}"];
        }
        catch (LabException)
        {
            // That lab's own tests report the error.
            return [];
        }
    }

    private string[] NextLines(List<PartOutcome> run)
    {
        if (run.Count == 0)
            return settings.Part is null ? [] : ["No scenario was run. Change Part in .runsettings, or clear it."];
        if (run.Find(part => !part.HasPassed && !part.HasFailed) is { } begun)
            return [$"Next, run all of part {begun.Name}:", $"  {_commands.ForPart(begun.Name)}"];
        if (run.Exists(part => part.HasFewTrials))
            return [$"Next, run the tests without {settings.TrialsName}."];

        string last = run[^1].Name;
        var later = suite.Scenarios.FirstOrDefault(scenario => scenario.Points > 0 && string.CompareOrdinal(scenario.Part, last) > 0);
        if (later is null)
            return [$"Next, get your points: {place.Command("grade", suite.Lab.Name)}"];
        if (settings.Part is not null)
            return [$"Next, go on with part {later.Part}: set Part to {later.Part} in .runsettings."];
        return [$"Next, go on with part {later.Part}:", $"  {_commands.ForPart(later.Part)}"];
    }
}
