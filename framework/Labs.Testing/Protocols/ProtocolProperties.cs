using Labs.Framework;

namespace Labs.Testing;

/// <summary>The properties of a protocol, with their rules. It runs their checks.</summary>
/// <param name="part">The part of the running scenario; null if all properties count.</param>
internal sealed class ProtocolProperties(ProtocolDeclaration protocol, string? part)
{
    public const string CommonTable = "protocol";

    private const string SafetyHints = "The failure names the event that broke this rule. Shrink the run, and follow the causes of that event in the picture.";
    private const string GoalHints = "The failure names a server at which this didn't hold in time, or didn't last. Shrink the run, and find the message that\nshould have reached that server.";
    private const string CutHints = "This must hold although some links stay cut. Shrink the run, and look at the cut in the plan's last steps. Which\nservers could still reach each other, directly or through others?";
    private const string BudgetHints = "The servers have used too much although nothing was wrong. Look for messages that are sent more often than needed.";

    public List<Rule> Rules { get; } = [];

    public List<Goal> Goals { get; } = [];

    public List<CutGoal> CutGoals { get; } = [];

    /// <summary>Whether any part demands something while a cut lasts.</summary>
    public bool HasCutRules { get; private set; }

    public List<Budget> Budgets { get; } = [];

    /// <summary>The ids of the rules that have demanded something in this trial.</summary>
    public HashSet<string> Applied { get; } = [];

    /// <summary>The rule whose check is running.</summary>
    public Rule? Current { get; private set; }

    /// <summary>The first part in which the next properties count; null for all parts.</summary>
    public string? FirstPart { get; set; }

    /// <summary>The faults of the search; null in a staged scenario, whose faults are unknown.</summary>
    public SearchFaults? Faults { get; set; }

    /// <summary>The time that the servers get to recover from faults.</summary>
    public TimeSpan RecoveryTime =>
        Rules.OfType<TimeRule>().Select(rule => rule.Limit).DefaultIfEmpty(protocol.ProgressLimit).Max() + protocol.Cluster.Grace;

    private string Table => FirstPart ?? CommonTable;

    private bool IsChecked => part is null || string.CompareOrdinal(part, FirstPart) >= 0;

    public bool IsHealthy(Harm despite) => Faults is not null && Faults.IsCalmFor(RecoveryTime, despite);

    /// <summary>Adds a check of each event. If <paramref name="despite"/> is not null, all other faults are an excuse.</summary>
    public void AddSafety<T>(string id, string sentence, EventLog<T> events, Action<ProtocolEvent<T>> check, Harm? despite)
    {
        DeclaredSystem.Demand(events is not null, $"the log of '{id}' is null; declare its request, upcall or view first");
        var rule = Add(Rule.Safety(id, Table, sentence, path: protocol.Path), SafetyHints);
        if (!IsChecked)
            return;
        events!.Check += happened =>
        {
            if (despite is { } harmless && !IsHealthy(harmless))
                return;
            var breach = Run(rule, happened, () => check(happened));
            if (breach is null)
                return;
            var world = protocol.Cluster.World;
            world.Kernel.Trace.Causes.BeginSegment(happened.Traced);
            foreach (var cited in new[] { happened, breach.Because }.OfType<ProtocolEvent>())
                world.Nodes[cited.Server].Cite(cited.Traced);
            throw rule.Fail(world, $"{happened.DescribeBeside(breach.Because)}, but {breach.Message}{Cite(breach.Because, happened)}");
        };
    }

    public void AddGoal(string id, string sentence, TimeSpan limit, Action<int> check)
    {
        var rule = AddTimeRule(id, sentence, limit, GoalHints);
        if (IsChecked)
            Goals.Add(new Goal(rule, check));
    }

    public void AddCutGoal(string id, string sentence, TimeSpan limit, Action<int, Reachability> check)
    {
        var rule = AddTimeRule(id, sentence, limit, CutHints);
        HasCutRules = true;
        if (IsChecked)
            CutGoals.Add(new CutGoal(rule, check));
    }

    public void AddBudget(string id, string sentence, long limit, string unit, Func<long> total, bool isPerSecond)
    {
        var rule = Add(Rule.AtMost(id, Table, sentence, limit, path: protocol.Path), BudgetHints);
        if (IsChecked)
            Budgets.Add(new Budget(rule, unit, total, isPerSecond));
    }

    /// <summary>Runs a check; returns the first demand that doesn't hold, or null.</summary>
    /// <param name="last">The event that is checked, or the last one of the server that is checked; null if there is none.</param>
    public BreachException? Run(Rule rule, ProtocolEvent? last, Action check)
    {
        Current = rule;
        try
        {
            check();
            return null;
        }
        catch (BreachException breach)
        {
            return breach;
        }
        catch (Exception error)
        {
            string when = last is null ? "" : $", when {last}";
            SuiteErrors.NotePlace(error, $"the check of '{rule.Id}'{when}");
            throw;
        }
        finally
        {
            Current = null;
        }
    }

    public void Require(bool holds, string otherwise, ProtocolEvent? because)
    {
        var rule = Current ?? throw new InvalidOperationException("Require works only in the check of Always, WhileHealthy, Eventually or WhileCut");
        Applied.Add(rule.Id);
        if (!holds)
            throw new BreachException(otherwise, because);
    }

    /// <summary>Returns the end of a failure's sentence, which names an earlier event.</summary>
    public static string Cite(ProtocolEvent? earlier, ProtocolEvent? beside = null) =>
        earlier is null ? "" : FormattableString.Invariant($" (at {earlier.Time.TotalSeconds:0.000} s, {earlier.DescribeBeside(beside)})");

    private TimeRule AddTimeRule(string id, string sentence, TimeSpan limit, string hints)
    {
        DeclaredSystem.Demand(limit > TimeSpan.Zero && limit <= 1000.Seconds(), $"the limit of '{id}' must be above 0, and at most 1,000 s");
        return Add(Rule.Within(id, Table, sentence, limit, path: protocol.Path), hints);
    }

    private TRule Add<TRule>(TRule rule, string hints)
        where TRule : Rule
    {
        string id = rule.Id;
        DeclaredSystem.Demand(
            id is [>= 'a' and <= 'z', ..] && id.All(letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-'),
            $"a property can't be named '{id}'; write lower-case words with hyphens, such as no-duplication");
        DeclaredSystem.Demand(id != "faults" && !Rules.Exists(other => other.Id == id), $"two rules are named '{id}'; rename one");
        var property = rule with { GeneralHints = hints, IsProperty = true };
        Rules.Add(property);
        return property;
    }
}

/// <summary>A property that must hold eventually, and its check of one server.</summary>
internal sealed record Goal(TimeRule Rule, Action<int> Check);

/// <summary>A property that must hold eventually while a cut lasts, and its check of one server.</summary>
internal sealed record CutGoal(TimeRule Rule, Action<int, Reachability> Check)
{
    public Goal During(Reachability cut) => new(Rule, server => cut.RunCheck(Check, server));
}

/// <summary>A limit on the growth of a total, for each second or for each request.</summary>
internal sealed record Budget(AmountRule Rule, string Unit, Func<long> Total, bool IsPerSecond);

/// <summary>Ends the check of a property at a demand that doesn't hold.</summary>
internal sealed class BreachException(string message, ProtocolEvent? because) : Exception(message)
{
    public ProtocolEvent? Because => because;
}
