using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Labs.Testing;

/// <content>Lets a lab's author state what the servers must do. Each requirement (a <i>property</i>) is declared in the constructor. Its id
/// and sentence become a rule in the lab's README. Its check reads the logs of the servers' events, and calls <c>Require</c>:
/// <code>
/// Eventually("agreed", "All servers name the same leader within {}.", 5.Seconds(), server =>
///     Require(Correct.All(other => Leaders.Latest(other)?.Value == Leaders.Latest(server)?.Value), "it names another leader"));
/// </code>
/// <c>Always</c> and <c>WhileHealthy</c> check each event as it happens. <c>Eventually</c> and <c>WhileCut</c> check repeatedly at the end
/// of the trial, and tolerate a false condition until their time limit. <see cref="ProtocolProperties"/> stores the checks, and runs them.
/// Check a change with <c>PropertyKindTests</c> and <c>MembershipTests</c>.</content>
public abstract partial class Protocol<TServer>
{
    /// <summary>The numbers of the servers that are up now, even if they are paused or cut off.</summary>
    /// <remarks>A server that was paused before its constructor ran still counts as down, because the values that the logs have for it are
    /// out of date.</remarks>
    protected IReadOnlyList<int> Up =>
        [.. _declared.Servers.Nodes.Where(node => node.IsRunning && !node.IsPausedAtStart).Select(node => node.Id)];

    /// <summary>The numbers of the <i>correct</i> servers, which are those that never stop for good.</summary>
    /// <remarks>Only the checks of <see cref="Eventually"/> and <see cref="WhileCut"/> may read it. They run after the last fault, so the
    /// servers that are still up count as the correct ones. The getter recognizes these checks by their rule, because no other check has a
    /// <see cref="TimeRule"/>.</remarks>
    protected IReadOnlyList<int> Correct => _declared.Properties.CurrentRule is TimeRule
        ? Up
        : throw new InvalidOperationException("it is not yet known which servers are correct; use Correct only in Eventually, and Up elsewhere");

    /// <summary>Lets time pass and checks the <see cref="WhileCut"/> properties, until after their time limits.</summary>
    /// <remarks>It is for a scenario in which the author cuts links by hand. Call it right after the cut, because it takes a snapshot of
    /// the links, and the limits count from the call.</remarks>
    public Task KeepCutAsync() => new ProtocolFinalChecks(_declared, new Reachability(World, _declared.Servers.Nodes)).OutlastLimitsAsync();

    /// <summary>Restricts the properties that are declared after this call to the scenarios of the given part of the lab, such as <c>B</c>,
    /// and of later parts.</summary>
    /// <remarks>The README lists these properties in a table with the part's name.</remarks>
    protected void FromPart(string part)
    {
        DeclaredSystem.Require(part is [>= 'A' and <= 'Z'], $"FromPart was given \"{part}\"; write one capital letter");
        _declared.Properties.FirstPart = part;
    }

    /// <summary>Declares a safety property, which is checked at each new event of a log, under any faults.</summary>
    /// <param name="id">The name of the rule: lower-case words with hyphens.</param>
    /// <param name="sentence">The requirement, as the README states it.</param>
    /// <param name="events">The log whose events are checked.</param>
    /// <param name="check">Calls <c>Require</c>. It gets the new event, which is already in the log.</param>
    protected void Always<T>(string id, string sentence, EventLog<T> events, Action<ProtocolEvent<T>> check) =>
        // Null means that no fault suspends the check. With Harm.None, the default of WhileHealthy, every fault would.
        _declared.Properties.AddSafety(id, sentence, events, check, despite: null);

    /// <summary>Declares a safety property that is checked at each new event of a log, but only while nothing is wrong.</summary>
    /// <remarks>A fault suspends the checking. It resumes when there has been no fault for the longest time limit of any
    /// <see cref="Eventually"/> or <see cref="WhileCut"/> property. Only scenarios with random steps track their faults, so only they check
    /// this property.</remarks>
    /// <param name="id">The name of the rule.</param>
    /// <param name="sentence">The requirement, as the README states it.</param>
    /// <param name="events">The log whose events are checked.</param>
    /// <param name="check">Calls <c>Require</c>. It gets the new event, which is already in the log.</param>
    /// <param name="despite">The kinds of fault that don't suspend the checking.</param>
    protected void WhileHealthy<T>(
        string id, string sentence, EventLog<T> events, Action<ProtocolEvent<T>> check, Harm despite = Harm.None) =>
        _declared.Properties.AddSafety(id, sentence, events, check, despite);

    /// <summary>Declares a liveness property. It must hold at each correct server within a time limit after the last fault and the last
    /// request, and from then on.</summary>
    /// <param name="id">The name of the rule.</param>
    /// <param name="sentence">The requirement, with <c>{}</c> in place of the limit.</param>
    /// <param name="limit">How long, in virtual time, the property may still be false, or become false again.</param>
    /// <param name="check">Calls <c>Require</c>. It gets the number of a correct server, and runs many times.</param>
    protected void Eventually(string id, string sentence, TimeSpan limit, Action<int> check) =>
        _declared.Properties.AddGoal(id, sentence, limit, check);

    /// <summary>Declares a liveness property for a network partition (a <i>cut</i>). It must hold at each correct server within a time
    /// limit after the cut begins, and for as long as the cut lasts.</summary>
    /// <remarks>To test it, some trials with <see cref="Harm.Cut"/> end by cutting arbitrary links, once the servers have recovered from
    /// all other faults. The servers may get requests just before the cut, at its start, and late in the cut. After late requests, the time
    /// limit starts again.</remarks>
    /// <param name="id">The name of the rule.</param>
    /// <param name="sentence">The requirement, with <c>{}</c> in place of the limit.</param>
    /// <param name="limit">How long, in virtual time, the property may still be false, or become false again.</param>
    /// <param name="check">Calls <c>Require</c>. It gets the number of a correct server, and which servers can reach each other.</param>
    protected void WhileCut(string id, string sentence, TimeSpan limit, Action<int, Reachability> check) =>
        _declared.Properties.AddCutGoal(id, sentence, limit, check);

    /// <summary>Limits the average cost per request, over a whole trial without faults.</summary>
    /// <param name="id">The name of the rule.</param>
    /// <param name="sentence">The requirement, with <c>{}</c> in place of the limit.</param>
    /// <param name="unit">What is counted, such as <c>calls</c>.</param>
    /// <param name="total">Returns the total cost so far, such as <c>Network.Calls</c>.</param>
    protected void BudgetPerRequest(string id, string sentence, long limit, string unit, Func<long> total) =>
        _declared.Properties.AddBudget(id, sentence, limit, unit, total, isPerSecond: false);

    /// <summary>Limits the average cost per second, while there are no faults and no requests.</summary>
    /// <inheritdoc cref="BudgetPerRequest"/>
    protected void BudgetPerSecond(string id, string sentence, long limit, string unit, Func<long> total) =>
        _declared.Properties.AddBudget(id, sentence, limit, unit, total, isPerSecond: true);

    /// <summary>States a condition of the property that is being checked, and aborts the check if the condition is false.</summary>
    /// <param name="holds">The condition.</param>
    /// <param name="otherwise">What is wrong at the server, such as <c>it has not delivered 7</c>. It follows "but" in the failure.</param>
    /// <param name="because">The event that gave rise to the condition, such as the broadcast of 7. The failure points to it.</param>
    protected void Require([DoesNotReturnIf(false)] bool holds, string otherwise, ProtocolEvent? because = null) =>
        _declared.Properties.Require(holds, otherwise, because);

    // The compiler picks this overload for an interpolated string. FailureText formats the string only if the condition is false.
    /// <inheritdoc cref="Require(bool, string, ProtocolEvent)"/>
    protected void Require(
        [DoesNotReturnIf(false)] bool holds,
        [InterpolatedStringHandlerArgument(nameof(holds))] FailureText otherwise,
        ProtocolEvent? because = null) => Require(holds, holds ? "" : otherwise.ToString(), because);
}
