using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Labs.Testing;

/// <content>The properties. Each is a rule of the handout.</content>
public abstract partial class Protocol<TServer>
{
    /// <summary>The numbers of the servers that are up now, even if they are paused or cut off.</summary>
    /// <remarks>A server that is paused before its constructor has run still counts as down, because its views are the old ones.</remarks>
    protected IReadOnlyList<int> Up =>
        [.. _declared.Servers.Nodes.Where(node => node.IsRunning && !node.IsPausedAtStart).Select(node => node.Id)];

    /// <summary>The numbers of the servers that never stop for good. They are known only in <see cref="Eventually"/> and
    /// <see cref="WhileCut"/>.</summary>
    protected IReadOnlyList<int> Correct => _declared.Properties.Current is TimeRule
        ? Up
        : throw new InvalidOperationException("it is not yet known which servers are correct; use Correct only in Eventually, and Up elsewhere");

    /// <summary>Keeps the links as a staged scenario has just cut them, and demands the properties of <see cref="WhileCut"/>.</summary>
    public Task KeepCutAsync() => new ProtocolEnd(_declared, new Reachability(World, _declared.Servers.Nodes)).OutlastLimitsAsync();

    /// <summary>Lets the properties that are declared after this call count only in the scenarios of this part and of later ones. The
    /// handout lists them in the table with the part's name.</summary>
    protected void FromPart(string part)
    {
        DeclaredSystem.Demand(part is [>= 'A' and <= 'Z'], $"FromPart was given \"{part}\"; write one capital letter");
        _declared.Properties.FirstPart = part;
    }

    /// <summary>Declares what must hold at each event of a log, under any faults.</summary>
    /// <param name="id">The name of the rule: lower-case words with hyphens.</param>
    /// <param name="sentence">The demand, for the handout.</param>
    /// <param name="events">The log.</param>
    /// <param name="check">Calls <c>Require</c>. It gets the new event, which is already in its log.</param>
    protected void Always<T>(string id, string sentence, EventLog<T> events, Action<ProtocolEvent<T>> check) =>
        _declared.Properties.AddSafety(id, sentence, events, check, despite: null);

    /// <summary>Declares what must hold at each event of a log while nothing is wrong: until the first fault, and again when there has been
    /// none for the longest limit of <see cref="Eventually"/> and <see cref="WhileCut"/>. Staged scenarios don't check it.</summary>
    /// <param name="id">The name of the rule.</param>
    /// <param name="sentence">The demand, for the handout.</param>
    /// <param name="events">The log.</param>
    /// <param name="check">Calls <c>Require</c>. It gets the new event, which is already in its log.</param>
    /// <param name="despite">The faults that are no excuse.</param>
    protected void WhileHealthy<T>(
        string id, string sentence, EventLog<T> events, Action<ProtocolEvent<T>> check, Harm despite = Harm.None) =>
        _declared.Properties.AddSafety(id, sentence, events, check, despite);

    /// <summary>Declares what must hold at each correct server some time after the last fault and request, and from then on.</summary>
    /// <param name="id">The name of the rule.</param>
    /// <param name="sentence">The demand, with <c>{}</c> for the limit.</param>
    /// <param name="limit">The virtual time until which the property may still be false, or become false again.</param>
    /// <param name="check">Calls <c>Require</c>. It gets the number of a correct server, and runs many times.</param>
    protected void Eventually(string id, string sentence, TimeSpan limit, Action<int> check) =>
        _declared.Properties.AddGoal(id, sentence, limit, check);

    /// <summary>Declares what must hold at each correct server some time after a cut has begun, and for as long as the cut lasts.</summary>
    /// <remarks>Some trials with <see cref="Harm.Cut"/> then end with a cut of any links, after the servers have recovered from all other
    /// faults. Requests come just before the cut, at its beginning, and later. After later ones, the limit begins again.</remarks>
    /// <param name="id">The name of the rule.</param>
    /// <param name="sentence">The demand, with <c>{}</c> for the limit.</param>
    /// <param name="limit">The virtual time until which the property may still be false, or become false again.</param>
    /// <param name="check">Calls <c>Require</c>. It gets the number of a correct server, and which servers can reach each other.</param>
    protected void WhileCut(string id, string sentence, TimeSpan limit, Action<int, Reachability> check) =>
        _declared.Properties.AddCutGoal(id, sentence, limit, check);

    /// <summary>Declares how much a trial without faults may use for each request, on average.</summary>
    /// <param name="id">The name of the rule.</param>
    /// <param name="sentence">The demand, with <c>{}</c> for the limit.</param>
    /// <param name="unit">What is counted, such as <c>calls</c>.</param>
    /// <param name="total">Returns the amount so far, such as <c>Network.Calls</c>.</param>
    protected void BudgetPerRequest(string id, string sentence, long limit, string unit, Func<long> total) =>
        _declared.Properties.AddBudget(id, sentence, limit, unit, total, isPerSecond: false);

    /// <summary>Declares how much the servers may use in a second, on average, while nothing is wrong and no request comes.</summary>
    /// <inheritdoc cref="BudgetPerRequest"/>
    protected void BudgetPerSecond(string id, string sentence, long limit, string unit, Func<long> total) =>
        _declared.Properties.AddBudget(id, sentence, limit, unit, total, isPerSecond: true);

    /// <summary>States a demand of the property that is being checked, and ends the check if it doesn't hold.</summary>
    /// <param name="holds">The demand.</param>
    /// <param name="otherwise">What is wrong at the server, such as <c>it has not delivered 7</c>.</param>
    /// <param name="because">The event that has created the demand. The failure points to it.</param>
    protected void Require([DoesNotReturnIf(false)] bool holds, string otherwise, ProtocolEvent? because = null) =>
        _declared.Properties.Require(holds, otherwise, because);

    /// <inheritdoc cref="Require(bool, string, ProtocolEvent)"/>
    protected void Require(
        [DoesNotReturnIf(false)] bool holds,
        [InterpolatedStringHandlerArgument(nameof(holds))] FailureText otherwise,
        ProtocolEvent? because = null) => Require(holds, holds ? "" : otherwise.ToString(), because);
}
