using System.Text.RegularExpressions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the reference solutions pass a plan, whichever values a student writes into its steps.</summary>
/// <remarks>One test edits drawn plans at random. For more of them, add <c>-- 'TestRunParameters.Parameter(name="plans", value="200")'</c>
/// to <c>dotnet test</c>.</remarks>
public sealed partial class EditedPlanTests
{
    private const string Elect = "raft/0 runs for election, and reaches raft/1";
    private const string Healthy = "at the very end, the limits without faults must hold again";

    private static readonly string[] OddTexts =
        [.. UnusualTexts.All, "\ud800", "\udc00x", "\u0100", "\u00ff", "members 0", "members x", "clear", new('x', 5000)];

    private static readonly int[] OddNumbers = [0, 0, 1, 1, 2, 7, 30, 100, 200, 3000, 10_000, 100_000, -1];

    [TestCase("raft", "Search_in_agreement", 3, Elect, "\"\\u20ac\" is proposed to raft/0, which reaches raft/1")]
    [TestCase("raft", "Search_in_membership", 3, Elect, "\"members x\" is proposed to raft/0, which reaches raft/1")]
    [TestCase("eventual", "Search_in_sets_and_totals", 3, "server/0 adds \"\\ud800\"")]
    [TestCase("kv-server", "Search_in_gets_and_puts", 1, "client/0 puts \"x\" in \"h0\" with version 0", Healthy)]
    [TestCase("kv-server", "Search_in_locks", 1, "holder 0 of client/0 acquires the lock \"greeting\"")]
    [TestCase("kv-server", "Search_in_locks", 1, "holder 0 of client/0 acquires the lock \"busy\"", Healthy)]
    [TestCase(
        "kv-server",
        "Search_in_locks",
        1,
        "holder 0 of client/0 acquires the lock \"race\"",
        "after the repair, all clients race for a new lock")]
    [TestCase(
        "kv-server",
        "Search_in_locks",
        1,
        "holder 0 of client/0 acquires the lock \"lock of client 1\"",
        "at the end, these nodes stay paused: client/0")]
    [TestCase("primary-backup", "Search_in_asynchronous_mode", 3, "wait 1 s", "client/1 appends \"x\" to \"alone\"", Healthy)]
    [TestCase("map-reduce", "Search_in_crashes", 4, "the job keeps all workers busy for a minute", "each operation on a file takes 500 ms")]
    [Category("Thorough")]
    public void The_reference_passes_a_plan_with_an_unusual_value(string name, string search, int servers, params string[] steps)
    {
        var lab = BuiltLab.All.Single(lab => lab.Name == name);
        var schedule = ScheduleOf([.. steps.Select((text, i) => new PlanStep(i + 1, text))]);

        var run = TrialRunner.Run(lab.Suite.Find(search)!, lab.Subject, 1, new TrialOptions { Schedule = schedule, Servers = servers }).Run;

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
    }

    [TestCaseSource(typeof(GateSample), nameof(GateSample.OfLabs))]
    [Category("Thorough")]
    public void The_reference_passes_plans_with_other_values(BuiltLab lab)
    {
        var failures =
            from search in lab.Suite.Scenarios.Where(scenario => scenario.IsSearch)
            from number in Enumerable.Range(0, TestContext.Parameters.Get("plans", 2))
            select Failure(lab, search, Seeds.Derive(2, search.SeedName, number));

        Assert.That(string.Join('\n', failures.OfType<string>()), Is.Empty);
    }

    private static string? Failure(BuiltLab lab, Scenario search, ulong seed)
    {
        var (dice, servers) = (new Dice(new Random((int)seed)), search.ServersOf(seed));
        var drawn = Run(Schedule.Everything);
        List<PlanStep> plain = [.. PlanStep.In(drawn.Deviations.Select(deviation => deviation.Key))];
        // The plan also gets steps that are seldom drawn or never, and among them the endings.
        foreach (var kind in drawn.Search!.Steps.Where(kind => kind.Example is not null && dice.Chance(15)))
            plain.Insert(dice.Between(Math.Min(1, plain.Count), plain.Count), new PlanStep(plain.Count + 1, kind.Example!));

        // The ends of a run have their own keys and values, which a plan can use, too.
        var events = Run(ScheduleOf(plain), keepsTrace: true).Trace.Where(one => one.Event is EventKind.Invoke);
        string[] own = [.. events.SelectMany(one => Quoted().Matches(one.Text)).Select(text => text.Value)
            .Where(text => StepWord.Text.Read(text).IsRight).Distinct().TakeLast(12).DefaultIfEmpty("\"k\"")];
        Dictionary<string, string> texts = [];
        var edited = plain.ConvertAll(step => step with { Text = Word().Replace(step.Text, Edit) });

        var run = Run(ScheduleOf(edited));
        // A number outside a step's range is refused, which is fair, too.
        while (edited.FindIndex(step => step.Number == run.Search?.WrongStep) is >= 0 and var wrong && edited[wrong] != plain[wrong])
        {
            edited[wrong] = plain[wrong];
            run = Run(ScheduleOf(edited));
        }

        return (run.Failure?.Reason ?? run.Inconclusive) is { } reason
            ? new PlanFile(lab.Name, search.Name, new Attempt(seed, servers, ScheduleOf(edited))).Write(reason)
            : null;

        // Equal texts stay equal, so that operations still meet on a key.
        string Edit(Match word) => word.Value[0] != '"' ? (dice.Chance(10) ? $"{dice.Pick(OddNumbers)}" : word.Value)
            : texts.GetValueOrDefault(word.Value)
                ?? (texts[word.Value] = dice.OneOf(StepWord.Text.Write(dice.Pick(OddTexts)), dice.Pick(own), dice.Pick(own)));

        RunResult Run(Schedule schedule, bool keepsTrace = false) => TrialRunner.Run(
            search,
            lab.Subject,
            seed,
            new() { Schedule = schedule, Servers = servers, Probing = Probing.Always, KeepTrace = keepsTrace, MayCutPlanShort = true }).Run;
    }

    private static Schedule ScheduleOf(List<PlanStep> steps) => new([.. steps.Select(step => step.Key)]);

    [GeneratedRegex(@"""(?:[^""\\]|\\.)*""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Quoted();

    // A text, or a number that is not a part of a name.
    [GeneratedRegex(@"""(?:[^""\\]|\\.)*""|(?<![^ ])-?[0-9.]+(?![^ ,])", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Word();
}
