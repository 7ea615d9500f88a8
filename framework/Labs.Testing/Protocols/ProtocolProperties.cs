using Labs.Framework;

namespace Labs.Testing;

/// <summary>Stores the requirements (<i>properties</i>) that a lab's author declares for a group of servers, and runs their
/// checks.</summary>
/// <remarks>
/// <para>Take the property "no value is delivered twice":</para>
/// <list type="number">
/// <item>When the author declares it, <see cref="AddSafety"/> makes a rule for the lab's README, and attaches the author's check to the log
/// of deliveries.</item>
/// <item>At each delivery, <see cref="FindBreach"/> runs the check, which calls <see cref="Require"/> for each condition.</item>
/// <item>A false condition throws a <see cref="BreachException"/>. FindBreach catches and returns it, and the trial fails.</item>
/// </list>
/// <para>A liveness property (a <i>goal</i>) also runs through FindBreach, but may be false until its time limit. Goals and limits on costs
/// (<i>budgets</i>) are only stored here, and <see cref="ProtocolFinalChecks"/> and <see cref="BudgetChecks"/> check them at the
/// end.</para>
/// <para><c>DeclaredSystem.Require</c> is unrelated: it rejects a mistake in the author's declaration. Check a change with
/// <c>ProtocolTests</c> and <c>PropertyKindTests</c>.</para>
/// </remarks>
/// <param name="part">The part of the lab, such as "B", to which the running scenario belongs. Properties of later parts are not checked.
/// With null, all properties are checked.</param>
internal sealed class ProtocolProperties(ProtocolDeclaration protocol, string? part)
{
    /// <summary>The name of the README's table for the rules that apply to all parts.</summary>
    public const string CommonTable = "protocol";

    // The default texts with which a lab's hints explain a broken rule to students.
    private const string SafetyHints = "The failure names the event that broke this rule. Shrink the run, and follow the causes of that event in the picture.";
    private const string GoalHints = "The failure names a server at which this didn't hold in time, or didn't last. Shrink the run, and find the message that\nshould have reached that server.";
    private const string CutHints = "This must hold although some links stay cut. Shrink the run, and look at the cut in the plan's last steps. Which\nservers could still reach each other, directly or through others?";
    private const string BudgetHints = "The servers have used too much although nothing was wrong. Look for messages that are sent more often than needed.";

    /// <summary>The rules of all properties, even of those that this scenario doesn't check.</summary>
    public List<Rule> Rules { get; } = [];

    public List<Goal> Goals { get; } = [];

    /// <summary>The goals that must hold during a <i>cut</i>, a network partition that stays in place.</summary>
    public List<CutGoal> CutGoals { get; } = [];

    /// <summary>Whether any part of the lab has a property for a lasting partition. <see cref="CutGoals"/> lists only those that this
    /// scenario checks.</summary>
    public bool HasCutRules { get; private set; }

    public List<Budget> Budgets { get; } = [];

    /// <summary>The ids of the rules whose checks have tested at least one condition in this trial.</summary>
    /// <remarks>This reveals a rule that never demands anything in any trial.</remarks>
    public HashSet<string> AppliedRuleIds { get; } = [];

    /// <summary>The rule whose check is running; null between checks.</summary>
    public Rule? CurrentRule { get; private set; }

    /// <summary>The first part of the lab that checks the properties declared from now on; null for all parts.</summary>
    /// <remarks>The author's <c>FromPart("B")</c> sets it between two declarations. Each Add method uses the value at the time of its
    /// call.</remarks>
    public string? FirstPart { get; set; }

    /// <summary>Tracks the faults that a scenario with random steps injects; null with fixed steps, whose faults aren't tracked.</summary>
    public SearchFaults? Faults { get; set; }

    /// <summary>The time allowed for recovery from faults: the longest limit of any property, plus the extra time of a stress
    /// test.</summary>
    public TimeSpan RecoveryTime =>
        Rules.OfType<TimeRule>().Select(rule => rule.Limit).DefaultIfEmpty(protocol.ProgressLimit).Max() + protocol.Cluster.Grace;

    private string Table => FirstPart ?? CommonTable;

    // Whether the property that is being declared is checked in this scenario. A null FirstPart sorts before every part.
    private bool AppliesToThisPart => part is null || string.CompareOrdinal(part, FirstPart) >= 0;

    /// <summary>Whether there has been no fault within the last <see cref="RecoveryTime"/>, apart from the kinds in
    /// <paramref name="despite"/>. It is always false in a scenario with fixed steps.</summary>
    public bool IsHealthy(Harm despite) => Faults is not null && Faults.IsCalmFor(RecoveryTime, despite);

    /// <summary>Adds a property that is checked at each new event of a log.</summary>
    /// <param name="sentence">The requirement, as the README states it.</param>
    /// <param name="despite">The kinds of fault that don't suspend the check. With <c>Harm.None</c>, every fault suspends it. Null is the
    /// opposite: the check always runs.</param>
    public void AddSafety<T>(string id, string sentence, EventLog<T> events, Action<ProtocolEvent<T>> check, Harm? despite)
    {
        DeclaredSystem.Require(events is not null, $"the log of '{id}' is null; declare its request, upcall or view first");
        var rule = Add(Rule.Safety(id, Table, sentence, path: protocol.Path), SafetyHints);
        if (!AppliesToThisPart)
            return;
        events!.Check += happened =>
        {
            if (despite is { } harmless && !IsHealthy(harmless))
                return;
            var breach = FindBreach(rule, happened, () => check(happened));
            if (breach is null)
                return;
            // Make the trace name the offending event as the cause of the failure.
            var world = protocol.Cluster.World;
            world.Kernel.Trace.Causes.BeginSegment(happened.TraceEventNumber);
            // Mark that event, and the one that the check has given as its reason, as evidence for the report. A node's Cite only marks an
            // event, whereas this class's Cite formats text.
            foreach (var cited in new[] { happened, breach.Because }.OfType<ProtocolEvent>())
                world.Nodes[cited.Server].Cite(cited.TraceEventNumber);
            throw rule.Fail(world, $"{happened.DescribeBeside(breach.Because)}, but {breach.Message}{Cite(breach.Because, happened)}");
        };
    }

    /// <summary>Adds a property that must come to hold at each server within a limit, which replaces <c>{}</c> in the sentence.</summary>
    public void AddGoal(string id, string sentence, TimeSpan limit, Action<int> check)
    {
        var rule = AddTimeRule(id, sentence, limit, GoalHints);
        if (AppliesToThisPart)
            Goals.Add(new Goal(rule, check));
    }

    /// <summary>Like <see cref="AddGoal"/>, but the property must hold during a lasting partition, and the limit counts from its
    /// start.</summary>
    public void AddCutGoal(string id, string sentence, TimeSpan limit, Action<int, Reachability> check)
    {
        var rule = AddTimeRule(id, sentence, limit, CutHints);
        HasCutRules = true;
        if (AppliesToThisPart)
            CutGoals.Add(new CutGoal(rule, check));
    }

    /// <summary>Adds a limit on a cost, either per second of idle time or per request.</summary>
    /// <param name="unit">What is counted, such as <c>calls</c>.</param>
    /// <param name="total">Returns the cost since the start of the trial.</param>
    public void AddBudget(string id, string sentence, long limit, string unit, Func<long> total, bool isPerSecond)
    {
        var rule = Add(Rule.AtMost(id, Table, sentence, limit, path: protocol.Path), BudgetHints);
        if (AppliesToThisPart)
            Budgets.Add(new Budget(rule, unit, total, isPerSecond));
    }

    /// <summary>Runs a check, and returns its first failed <see cref="Require"/>, or null if the check passes.</summary>
    /// <param name="last">The event being checked, or the last view change of the server being checked, or null. It serves only to locate
    /// the error if the check itself throws.</param>
    public BreachException? FindBreach(Rule rule, ProtocolEvent? last, Action check)
    {
        CurrentRule = rule;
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
            SuiteErrors.AttachContext(error, $"the check of '{rule.Id}'{when}");
            throw;
        }
        finally
        {
            CurrentRule = null;
        }
    }

    /// <summary>Aborts the running check unless a condition holds.</summary>
    /// <param name="otherwise">What is wrong, such as <c>it has not delivered 7</c>. It follows "but" in the failure's message.</param>
    public void Require(bool holds, string otherwise, ProtocolEvent? because)
    {
        var rule = CurrentRule ?? throw new InvalidOperationException("Require works only in the check of Always, WhileHealthy, Eventually or WhileCut");
        AppliedRuleIds.Add(rule.Id);
        if (!holds)
            throw new BreachException(otherwise, because);
    }

    /// <summary>Returns a suffix for a failure message, such as <c>(at 1.250 s, server 0 reports deliver(7))</c>; empty if there is no
    /// earlier event.</summary>
    /// <param name="beside">Another event in the message. Shortening a long value keeps the part in which the two differ.</param>
    public static string Cite(ProtocolEvent? earlier, ProtocolEvent? beside = null) =>
        earlier is null ? "" : FormattableString.Invariant($" (at {earlier.Time.TotalSeconds:0.000} s, {earlier.DescribeBeside(beside)})");

    private TimeRule AddTimeRule(string id, string sentence, TimeSpan limit, string hints)
    {
        // The upper bound is a heuristic. Some trials wait out the longest limit, so a huge limit would make them slow.
        DeclaredSystem.Require(limit > TimeSpan.Zero && limit <= 1000.Seconds(), $"the limit of '{id}' must be above 0, and at most 1,000 s");
        return Add(Rule.Within(id, Table, sentence, limit, path: protocol.Path), hints);
    }

    private TRule Add<TRule>(TRule rule, string hints)
        where TRule : Rule
    {
        string id = rule.Id;
        DeclaredSystem.Require(
            id is [>= 'a' and <= 'z', ..] && id.All(letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-'),
            $"a property can't be named '{id}'; write lower-case words with hyphens, such as no-duplication");
        // The id "faults" is taken by the generated rule that states the fault model.
        DeclaredSystem.Require(id != "faults" && !Rules.Exists(other => other.Id == id), $"two rules are named '{id}'; rename one");
        // IsProperty lets the author's tools report the rule if it never gets into AppliedRuleIds.
        var property = rule with { GeneralHints = hints, IsProperty = true };
        Rules.Add(property);
        return property;
    }
}

/// <summary>A liveness property. Its check takes the number of a server.</summary>
internal sealed record Goal(TimeRule Rule, Action<int> Check);

/// <summary>A liveness property for a lasting partition. Its check takes the number of a server, and who can reach whom.</summary>
internal sealed record CutGoal(TimeRule Rule, Action<int, Reachability> Check)
{
    /// <summary>Binds the property to one partition, so that it can be watched like any other goal.</summary>
    public Goal During(Reachability cut) => new(Rule, server => cut.RunCheck(Check, server));
}

/// <summary>A limit on a cost, per second or else per request. <paramref name="Total"/> returns the cost so far.</summary>
internal sealed record Budget(AmountRule Rule, string Unit, Func<long> Total, bool IsPerSecond);

/// <summary>Aborts a property's check at a condition that is false.</summary>
internal sealed class BreachException(string message, ProtocolEvent? because) : Exception(message)
{
    /// <summary>The event that gave rise to the condition, such as a broadcast that was not delivered; null if none was named.</summary>
    public ProtocolEvent? Because => because;
}
