namespace Labs.Reporting;

/// <summary>The lines that a report has about a bug. They are safe to print, and all but the reason are indented.</summary>
internal sealed class FailureText(ReportText report, FailureGroup bug)
{
    private const int OthersMax = 5;

    private readonly FailureWords _words = report.WordsOf(bug.Test, bug.Failure);

    /// <summary>Whether the student should begin with this bug.</summary>
    public bool IsFirst { get; init; }

    /// <summary>The scenario and its part, after the words that say when to look at it.</summary>
    public string Heading => $"{Label}: {ReportText.TitleOf(bug.Test)} (part {PlainText.Line(bug.Test.Part)})";

    /// <summary>The timeline; empty if the failure has none.</summary>
    public string[] Timeline => bug.Failure.Evidence is { Timeline: [_, ..] rows } ? PlainText.Lines(rows).Split('\n') : [];

    /// <summary>The command that repeats the trial; null if its seed is secret.</summary>
    public string? Command => report.Replay(bug.Test.Name, bug.Failure.Seed);

    /// <summary>The file beside the report that shows the run; null if there is none.</summary>
    public string? Picture => report.PictureOf(bug.Test);

    public string Scenario => bug.Test.Name;

    /// <inheritdoc cref="FailureWords.Model"/>
    public (string Purpose, string Command)? Model => _words.Model;

    private string Reason => ReportText.SafeLine(_words.Reason);

    private IEnumerable<string> During => _words.During.Select(ReportText.SafeLine);

    // A timeline ends with the rule, and with the limit that its check has applied.
    private IEnumerable<string> Links =>
        (Timeline.Length > 0 ? _words.ToRead : _words.Rule.Concat(_words.ToRead)).Select(ReportText.SafeLine);

    private string Trial =>
        report.ShowsSeeds ? $"  trial {bug.Failure.Trial}, seed {Hex.Format(bug.Failure.Seed)}" : $"  trial {bug.Failure.Trial}";

    private string Label
    {
        get
        {
            if (bug.IsTolerated) return "Within tolerance";
            return IsFirst ? "Start here" : "Then";
        }
    }

    /// <summary>Returns what is wrong and where, without the timeline.</summary>
    public IEnumerable<string> Brief() => [Reason, .. During, .. Code(), .. Links, .. Others()];

    /// <summary>Returns all lines except the commands.</summary>
    public IEnumerable<string> Whole() => [Reason, .. During, .. Timeline, .. Code(), .. Links, Trial, .. Others()];

    /// <summary>Returns the commands as lines. There is none with a secret seed.</summary>
    public IEnumerable<string> CommandLines()
    {
        if (Command is { } replay) yield return $"  {replay}";
        if (Model is var (purpose, command)) yield return $"  {purpose}: {command}";
    }

    private IEnumerable<string> Code()
    {
        var innermost = bug.Failure.Place;
        for (var place = innermost; place is not null; place = place.Caller)
        {
            string relation = place == innermost ? "at" : "called from";
            yield return $"  {relation} {PlainText.Line($"{place.File}:{place.Line} in {place.Method}")}";
            if (place.Text is { } text) yield return $"    {PlainText.Line(text)}";
        }
    }

    private IEnumerable<string> Others()
    {
        var tests = bug.Others;
        if (tests.Count == 0) return [];
        string more = tests.Count > OthersMax ? $"; and {tests.Count - OthersMax} more" : "";
        string others = tests.Count == 1 ? "another scenario" : $"{tests.Count} other scenarios";
        return [$"  the same in {others}: {string.Join("; ", tests.Take(OthersMax).Select(ReportText.TitleOf))}{more}"];
    }
}
