namespace Labs.Reporting;

/// <summary>Lays out the description of one bug as lines of plain text, so that all formats of report files describe it in the same
/// way.</summary>
/// <remarks>
/// <para>A <i>bug</i> is a group of scenarios that failed for the same cause, represented by one failed trial. The lines are safe to print,
/// and all but the reason are indented. The commands are separate, so that each format can place them as it likes.</para>
/// <para>A submission controls many of these texts. So pass each through <see cref="PlainText"/>, which escapes control characters and cuts
/// long text. <see cref="ReportText.SafeLine"/> does the same with a higher length limit. The titles and replay commands that
/// <see cref="ReportText"/> returns are already safe.</para>
/// </remarks>
internal sealed class FailureText(ReportText report, FailureGroup bug)
{
    // How many of the bug's other scenarios are listed by name. The rest are only counted.
    private const int OthersMax = 5;

    // The sentences about the failure. They are not yet safe to print.
    private readonly FailureWording _wording = report.WordingOf(bug.Test, bug.Failure);

    /// <summary>Whether the student should begin with this bug.</summary>
    public bool IsFirst { get; init; }

    /// <summary>The heading, such as <c>Start here: Elects a leader (part A)</c>. Its label tells the student when to look at this
    /// bug.</summary>
    public string Heading => $"{Label}: {ReportText.TitleOf(bug.Test)} (part {PlainText.Line(bug.Test.Part)})";

    /// <summary>The lines that list the events leading up to the failure; empty if the result stores no timeline for it.</summary>
    public string[] Timeline => bug.Failure.Evidence is { Timeline: [_, ..] rows } ? PlainText.Lines(rows).Split('\n') : [];

    /// <summary>The command that repeats the trial; null if its seed is secret.</summary>
    public string? Command => report.ReplayCommandFor(bug.Test.Name, bug.Failure.Seed);

    /// <summary>The file beside the report that draws the failed run as a diagram; null if there is none.</summary>
    public string? Picture => report.PictureOf(bug.Test);

    public string Scenario => bug.Test.Name;

    /// <summary>A suggestion to rerun the scenario with <i>models</i>, the tests' stand-ins for the student's solutions of earlier labs, in
    /// case the bug is in those solutions; null if there is no such suggestion.</summary>
    /// <remarks><c>Purpose</c> is the phrase that introduces the command.</remarks>
    public (string Purpose, string Command)? ModelSuggestion => _wording.Model;

    private string Reason => ReportText.SafeLine(_wording.Reason);

    // What the scenario was doing when it failed.
    private IEnumerable<string> ScenarioContext => _wording.During.Select(ReportText.SafeLine);

    // The broken rule, and where to read more. A timeline already ends with the rule, including the limit that the check applied, so the
    // rule is left out if there is a timeline.
    private IEnumerable<string> RuleAndLinks =>
        (Timeline.Length > 0 ? _wording.ToRead : _wording.Rule.Concat(_wording.ToRead)).Select(ReportText.SafeLine);

    private string Trial =>
        report.ShowsSeeds ? $"  trial {bug.Failure.Trial}, seed {Hex.Format(bug.Failure.Seed)}" : $"  trial {bug.Failure.Trial}";

    private string Label
    {
        get
        {
            // The scenario passed in spite of this failure, because it tolerates a few failed trials.
            if (bug.IsTolerated) return "Within tolerance";
            return IsFirst ? "Start here" : "Then";
        }
    }

    /// <summary>Returns the lines that say what is wrong and where, without the timeline and the trial's number.</summary>
    public IEnumerable<string> BriefLines() => [Reason, .. ScenarioContext, .. StackTrace(), .. RuleAndLinks, .. OtherScenarios()];

    /// <summary>Returns the full description, except for the heading and the commands.</summary>
    public IEnumerable<string> FullLines() =>
        [Reason, .. ScenarioContext, .. Timeline, .. StackTrace(), .. RuleAndLinks, Trial, .. OtherScenarios()];

    /// <summary>Returns one line for <see cref="Command"/> and one for <see cref="ModelSuggestion"/>, omitting any that is null.</summary>
    public IEnumerable<string> CommandLines()
    {
        if (Command is { } replay) yield return $"  {replay}";
        if (ModelSuggestion is var (purpose, command)) yield return $"  {purpose}: {command}";
    }

    // The submission's own frames, from the line that failed outwards; empty if no line is known.
    private IEnumerable<string> StackTrace()
    {
        var innermost = bug.Failure.Place;
        for (var place = innermost; place is not null; place = place.Caller)
        {
            string relation = place == innermost ? "at" : "called from";
            yield return $"  {relation} {PlainText.Line($"{place.File}:{place.Line} in {place.Method}")}";
            if (place.Text is { } text) yield return $"    {PlainText.Line(text)}";
        }
    }

    private IEnumerable<string> OtherScenarios()
    {
        var tests = bug.Others;
        if (tests.Count == 0) return [];
        string more = tests.Count > OthersMax ? $"; and {tests.Count - OthersMax} more" : "";
        string others = tests.Count == 1 ? "another scenario" : $"{tests.Count} other scenarios";
        return [$"  the same in {others}: {string.Join("; ", tests.Take(OthersMax).Select(ReportText.TitleOf))}{more}"];
    }
}
