using Labs.Simulation;

namespace Labs.Testing;

/// <content>
/// <para>Waits with a time limit. Each wait has two forms. One takes a rule, which is a requirement of the lab's README. The other takes a
/// time and a link to the README, for labs that define no rules. Don't add or move an <c>await</c>: see the comment in Cluster.cs.</para>
/// <para>A wait's deadline is its start, plus its usual limit, plus the <see cref="Grace"/> of a large trial, plus the extension for failed
/// elections. For example, a wait of 5 s with a grace of 2 s and no elections ends after 7 s. The last two parts can grow during the wait.
/// With real processes, a wait has no such deadline.</para>
/// <para>If the rule is only <i>advice</i>, the three loops differ at the deadline. <see cref="PollAsync"/> ends the faults and returns.
/// <see cref="WaitAsync"/> ends the faults and waits once more. <see cref="AskAsync"/> has no answer to return, so it throws.
/// While <see cref="EndingRepair"/> is set, <see cref="PollAsync"/> throws, too.</para>
/// </content>
public abstract partial class Cluster
{
    private static readonly TimeSpan LimitOfRealProcesses = TimeSpan.FromDays(1);

    private readonly List<Wait> _waits = [];

    // The nodes that had what the scenario waits for when it last looked. Only a traced run fills this in.
    private string[] _nodesOnTime = [];

    /// <summary>The newest wait that has not ended; null if there is none.</summary>
    internal Wait? OpenWait => _waits.LastOrDefault();

    /// <summary>Ends the faults that a search keeps for the first part of its last phase, its <i>ending</i>. It is called if a wait exceeds
    /// a limit that is only advice, and is null outside that part.</summary>
    internal Action? EndingRepair { get; set; }

    /// <summary>Waits for a task, and fails the trial if it takes too long.</summary>
    /// <param name="rule">The rule with the time limit.</param>
    /// <param name="what">A description of what the scenario waits for. It must be the same in every trial, because margins are collected
    /// by it.</param>
    /// <param name="of">The client, server or key that the wait is about.</param>
    public Task WithinAsync(TimeRule rule, string what, string of, Task task)
    {
        var limit = StartLimit(rule);
        return WaitAsync(limit, what, of, task, () => TimedOut(limit.Extend(rule, Grace), $"{what} ({of})"));
    }

    /// <summary>Waits for a task, and fails the trial if it takes too long. The failure links to the section
    /// <paramref name="see"/>.</summary>
    public Task WithinAsync(TimeSpan within, string what, string of, Task task, string see) =>
        WaitAsync(FromNow(within), what, of, task, () => TimedOut(within, $"{what} ({of})", see));

    /// <summary>Waits until a condition holds, and fails the trial if it takes too long.</summary>
    /// <param name="rule">The rule with the time limit.</param>
    /// <param name="what">A description of what the scenario waits for. It must be the same in every trial.</param>
    /// <param name="of">The client, server or key that the wait is about.</param>
    /// <param name="holds">The condition.</param>
    public Task UntilAsync(TimeRule rule, string what, string of, Func<bool> holds)
    {
        var limit = StartLimit(rule);
        return PollAsync(limit, what, of, holds, () => TimedOut(limit.Extend(rule, Grace), $"{what} ({of})"));
    }

    /// <summary>Waits until a condition holds, and fails the trial if it takes too long. The failure links to the section
    /// <paramref name="see"/>.</summary>
    public Task UntilAsync(TimeSpan within, string what, string of, Func<bool> holds, string see) =>
        PollAsync(FromNow(within), what, of, holds, () => TimedOut(within, $"{what} ({of})", see));

    /// <summary>Asks a server repeatedly until its answer is right, and fails the trial if it takes too long.</summary>
    /// <param name="rule">The rule with the time limit.</param>
    /// <param name="what">A description of what the scenario waits for. It must be the same in every trial.</param>
    /// <param name="ask">Asks the server.</param>
    /// <param name="isRight">Whether an answer is right.</param>
    /// <param name="describe">Describes the last answer for the failure's message.</param>
    /// <returns>The right answer.</returns>
    public Task<T> UntilAsync<T>(TimeRule rule, string what, Func<Task<T>> ask, Func<T, bool> isRight, Func<T, string>? describe = null)
    {
        var limit = StartLimit(rule);
        return AskAsync(limit, what, ask, isRight, answer => TimedOut(limit.Extend(rule, Grace), WithAnswer(what, answer, describe)));
    }

    /// <summary>Asks a server repeatedly until its answer is right, and fails the trial if it takes too long. The failure links to the
    /// section <paramref name="see"/>.</summary>
    public Task<T> UntilAsync<T>(
        TimeSpan within, string what, Func<Task<T>> ask, Func<T, bool> isRight, string see, Func<T, string>? describe = null) =>
        AskAsync(FromNow(within), what, ask, isRight, answer => TimedOut(within, WithAnswer(what, answer, describe), see));

    /// <summary>Whether all of these nodes have what the scenario waits for. Call it in the condition of a wait.</summary>
    /// <remarks>If the wait takes too long, its explanation then begins at the nodes that are late.</remarks>
    /// <param name="has">Whether a node has it.</param>
    /// <param name="state">The names of the values of <c>World.ShowState</c> that the wait is about. The report compares them.</param>
    public bool AllHave<TNode>(IEnumerable<TNode> nodes, Func<TNode, bool> has, params IReadOnlyList<string> state)
        where TNode : NodeHandle
    {
        if (World.Kernel.Waits is not { } waits)
            return nodes.All(has);
        var having = nodes.ToLookup(has, node => node.Node);
        bool haveAll = !having.Contains(false);
        waits.NoteLacking(having[false], state);
        _nodesOnTime = haveAll ? [] : [.. having[true].Select(node => node.Address)];
        return haveAll;
    }

    /// <summary>Describes the state of the servers in one line, for the message of a wait that took too long.</summary>
    public virtual string Describe() => "";

    /// <summary>Whether <see cref="Describe"/> lists all servers. The report then shows that list in its timeline, and not in the
    /// failure's sentence.</summary>
    protected virtual bool ListsAllServers => false;

    /// <summary>Adds the text of <see cref="Describe"/> to the sentence of a failure, or to its timeline.</summary>
    protected string WithState(string seen)
    {
        string state = Describe();
        if (state.Length == 0)
            return seen;
        if (!ListsAllServers)
            return $"{seen}: {state}";
        World.Kernel.Trace.Record(TraceEvent.Of(World.Now, "tester", EventKind.Note, state) with { Variant = EventVariant.Summary });
        return seen;
    }

    /// <summary>Whether the time of a rule is up, for a wait with its own loop. It allows for large trials and elections.</summary>
    /// <param name="rule">The rule with the time limit.</param>
    /// <param name="start">The time at which the wait began.</param>
    protected bool IsPastLimit(TimeRule rule, TimeSpan start) => IsPast(LimitSince(rule, start));

    /// <summary>Returns a rule with the time that failed elections have added, for the timeout of a wait with its own loop.</summary>
    /// <inheritdoc cref="IsPastLimit"/>
    protected TimeRule ExtendedSince(TimeRule rule, TimeSpan start) => LimitSince(rule, start).Extend(rule, Grace);

    /// <summary>Ends a wait with its own loop, and records how near it came to its limit.</summary>
    /// <param name="rule">The rule with the time limit.</param>
    /// <param name="start">The time at which the wait began.</param>
    /// <param name="what">A description of what the scenario has waited for. It must be the same in every trial.</param>
    protected void NoteEndOfWait(TimeRule rule, TimeSpan start, string what) => NoteSuccess(what, LimitSince(rule, start));

    /// <summary>Counts the elections since a time that have followed a failed one, for a budget that includes their messages.</summary>
    public int CountRepeatedElections(TimeSpan since) => ElectionLog.CountRepeatsSince(since);

    /// <summary>Creates the exception for a wait that took too long.</summary>
    protected virtual Exception TimedOut(TimeRule rule, string what) => rule.Broken(TimedOutText(UsualLimitOf(rule), what));

    /// <summary>Creates the exception for a wait that took too long, and that belongs to no rule.</summary>
    protected virtual Exception TimedOut(TimeSpan within, string what, string see) =>
        new FailureException(FailureKind.Liveness, $"{TimedOutText(within, what)}; {see}");

    /// <summary>Waits for an operation of a client, within <see cref="Patience"/>.</summary>
    internal Task AnswerAsync(ClientOperation operation, Task pending, ClientHistory history)
    {
        const string What = "an operation to return";
        return PatienceRule is { } rule
            ? WithinAsync(rule, What, $"{operation}", pending)
            : WaitAsync(FromNow(Patience!.Value), What, $"{operation}", pending, Late(Patience.Value));

        Func<Exception> Late(TimeSpan patience) => () => history.RuleOf("no-answer") is { } named
            ? named.Broken(TimedOutText(patience, $"{What} ({operation})"))
            : TimedOut(patience, $"{What} ({operation})", history.See("no-answer"));
    }

    // Notes that the trial has applied the rule, and returns the limit of a wait that begins now.
    private protected WaitLimit StartLimit(TimeRule rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        rule.ApplyIn(World);
        return LimitSince(rule, World.Now);
    }

    private protected WaitLimit FromNow(TimeSpan within) => new(within, World.Now);

    private WaitLimit LimitSince(TimeRule rule, TimeSpan start) =>
        new(UsualLimitOf(rule), start, rule.AllowsForElections ? ElectionLog : null);

    private static TimeSpan UsualLimitOf(TimeRule rule) => (rule ?? throw new ArgumentNullException(nameof(rule))).Limit;

    // The loop for a condition, which it checks at intervals. timedOut creates the exception only when the deadline has passed.
    private protected async Task PollAsync(WaitLimit limit, string what, string of, Func<bool> holds, Func<Exception> timedOut)
    {
        ArgumentNullException.ThrowIfNull(holds);
        using var wait = BeginWait($"{what} ({of})", limit.Usual, timedOut);
        _nodesOnTime = [];
        while (!holds())
        {
            if (HasTimedOut(limit))
            {
                NoteNodesOnTime();
                var error = timedOut();
                // In the first part of a search's ending, even advice throws: the search catches it, and skips the rest of that part.
                if (EndingRepair is not null || BrokenAdviceIn(error) is not { } advice)
                    throw NoteTimeout(wait, error);
                EndFaultsAfter(advice);
                return;
            }

            await PassAsync(NextPoll(limit.Start));
            _nodesOnTime = [];
        }

        NoteSuccess(what, limit);
    }

    private void NoteNodesOnTime()
    {
        if (_nodesOnTime.Length == 0)
            return;
        var note = TraceEvent.Of(World.Now, "tester", EventKind.Note, $"not late: {string.Join(", ", _nodesOnTime)}");
        World.Kernel.Trace.Record(note with { Variant = EventVariant.Summary, Wait = new WaitDetail { Nodes = _nodesOnTime } });
    }

    private static string WithAnswer<T>(string what, T answer, Func<T, string>? describe) =>
        $"{what} ({describe?.Invoke(answer) ?? $"the last answer is {ValueText.Of(answer)}"})";

    // The loop for a task. It sleeps until the deadline, and sleeps again if the deadline has moved meanwhile.
    private async Task WaitAsync(WaitLimit limit, string what, string of, Task task, Func<Exception> timedOut)
    {
        using var ended = new CancellationTokenSource();
        using var wait = BeginWait($"{what} ({of})", limit.Usual, timedOut);
        World.Kernel.Waits?.Await(task);
        // The trial may become large, and elections may fail, while this wait is under way.
        var left = AllowedTime(limit.Usual);
        while (await Task.WhenAny(task, World.Tester.Delay(left, ended.Token)) != task)
        {
            var extension = limit.Extension();
            left = limit.Start + AllowedTime(limit.Usual + extension) - World.Now;
            bool hasDeadlineMoved = left > TimeSpan.Zero && Grace + extension > TimeSpan.Zero;
            if (hasDeadlineMoved)
                continue;
            var error = timedOut();
            if (BrokenAdviceIn(error) is not { } advice)
                throw NoteTimeout(wait, error);
            // The operation is still under way, so its client can't begin the final reads. Without the faults, it must return.
            EndFaultsAfter(advice);
            var violation = new Violation($"even after the end of all faults, {advice.Text}", advice.See);
            await WaitAsync(FromNow(limit.Usual), what, of, task, () => new FailureException(FailureKind.Liveness, violation));
            return;
        }

        ended.Cancel();
        NoteSuccess(what, limit);
        await task;
    }

    // The loop for a question. It looks at the deadline only between answers, so it doesn't limit a single call of ask.
    private async Task<T> AskAsync<T>(WaitLimit limit, string what, Func<Task<T>> ask, Func<T, bool> isRight, Func<T, Exception> timedOut)
    {
        ArgumentNullException.ThrowIfNull(ask);
        ArgumentNullException.ThrowIfNull(isRight);
        using var wait = BeginWait(what, limit.Usual, timedOut: null);
        while (true)
        {
            var answer = await ask();
            if (isRight(answer))
            {
                NoteSuccess(what, limit);
                return answer;
            }

            if (HasTimedOut(limit))
                throw NoteTimeout(wait, timedOut(answer));
            await PassAsync(NextPoll(limit.Start));
        }
    }

    // Returns null if the timeout is a failure that costs points, or no failure of the submission at all.
    private Violation? BrokenAdviceIn(Exception error) =>
        error is FailureException late && !World.Kernel.Judge.Counts(late) ? late.Violation : null;

    private void EndFaultsAfter(Violation advice)
    {
        World.Kernel.Judge.NoteAdvice(advice);
        World.WaitingFor = null;
        if (EndingRepair is not null)
        {
            EndingRepair();
            return;
        }

        // The scenario's later checks may rely on the faults, or on the wait. So the judge is told that something was left out of this
        // run: if one of those checks fails, the trial is only unchecked, unless no fault can excuse the failure.
        World.Kernel.Judge.AddFault(() => "progress after an advisory timeout").Suppress();
        EndFaults();
    }

    /// <summary>Notes that the scenario waits for something. The limit is that of a trial of the usual size.</summary>
    internal Wait BeginWait(string what, TimeSpan limit, Func<Exception>? timedOut)
    {
        World.WaitingFor = what;
        var wait = new Wait(_waits, what, limit, timedOut, World.Kernel.Waits?.Current);
        _waits.Add(wait);
        return wait;
    }

    // Only a traced run has an event for a wait, and only such a run has Kernel.Waits.
    private Exception NoteTimeout(Wait wait, Exception error)
    {
        if (wait.Event is not null)
            World.Kernel.Waits!.TimeOut(wait.Event, error);
        return error;
    }

    // A large trial may wait for many minutes, and each look at its data is costly. So it looks less often the longer it has waited:
    // it pauses for a twentieth of the time so far, if that is longer than the usual interval.
    private TimeSpan NextPoll(TimeSpan start) => Grace == TimeSpan.Zero
        ? PollInterval
        : TimeSpan.FromTicks(Math.Max(PollInterval.Ticks, (World.Now - start).Ticks / 20));

    private bool HasTimedOut(WaitLimit limit) => !IsReal && IsPast(limit);

    // The deadline of the comment at the top. WaitAsync calculates the same one, so change both together.
    private bool IsPast(WaitLimit limit)
    {
        var excess = World.Now - limit.Start - limit.Usual - Grace;
        // Most waits end before their usual limit, and need no look at the elections.
        return excess >= TimeSpan.Zero && excess >= limit.Extension();
    }

    // A margin records how near a wait came to its limit. A large trial has more time, so its waits say nothing about that.
    private void NoteSuccess(string what, WaitLimit limit)
    {
        World.WaitingFor = null;
        if (Grace == TimeSpan.Zero)
            limit.NoteMargins(World, what);
    }

    // The limit is zero if the scenario has already let the allowed time pass, and only checks the result.
    private string TimedOutText(TimeSpan within, string what) => WithState(within + Grace > TimeSpan.Zero
        ? $"timed out after {TraceText.Seconds(within + Grace)}, waiting for {what}"
        : $"the time is up for {what}");

    private TimeSpan AllowedTime(TimeSpan within) => IsReal ? LimitOfRealProcesses : within + Grace;

    /// <summary>A wait of the scenario. It is in the list of open waits until it is disposed.</summary>
    internal sealed record Wait(List<Wait> Open, string What, TimeSpan Limit, Func<Exception>? TimedOut, TraceEvent? Event) : IDisposable
    {
        public void Dispose() => Open.Remove(this);
    }
}
