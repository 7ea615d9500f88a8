namespace Labs.KvRaftLab.Tests;

/// <summary>Checks the safety of the replicated state machine: all servers execute the same commands in the same order, and each caller
/// gets the answer to its own command.</summary>
/// <remarks>
/// <para>The servers run the tests' <see cref="Machine"/>, which reports each command with its <i>position</i>: 1 for the first command
/// that is executed, 2 for the second, and so on. The first report of a position defines its command, and all later reports must agree.
/// This log is never reset, so it reveals commands that are lost, repeated or changed after any number of restarts.</para>
/// <para>A command is identified only by its text, and several callers may submit the same text. So a text may be executed once for each
/// time that it is submitted, and each execution may answer at most one caller.</para>
/// </remarks>
internal sealed class ExecutionLog(World world)
{
    // The first execution at each position, with position p at index p - 1.
    private readonly List<Execution> _executed = [];
    private readonly Dictionary<string, Submissions> _submitted = new(StringComparer.Ordinal);

    // The positions whose answers have been given to a caller.
    private readonly HashSet<int> _claimedPositions = [];

    /// <summary>The number of commands that any machine has executed.</summary>
    public int Count => _executed.Count;

    /// <summary>Records a command that is about to be submitted.</summary>
    /// <returns>The number of commands executed so far. Pass it to <see cref="Answer"/>.</returns>
    public int Submit(string command)
    {
        if (!_submitted.TryGetValue(command, out var submissions))
            _submitted.Add(command, submissions = new());
        submissions.Count++;
        return Count;
    }

    /// <summary>Whether any machine has executed a command with this text.</summary>
    public bool IsExecuted(string command) => _submitted.GetValueOrDefault(command) is { Positions.Count: > 0 };

    /// <summary>Checks that an answer which a server gave to a caller comes from an execution of that caller's own command.</summary>
    /// <param name="before">The number that <see cref="Submit"/> returned for this caller's command.</param>
    public void Answer(Server server, string command, int before, string answer)
    {
        if (answer.Length == 0 && command.Length > 0)
            throw Rules.OwnAnswer.Fail(world, $"{server} answered {Command.Show(command)} with an empty answer instead of null: in C# 'condition ? answer : null' is an empty answer, so use an if statement");
        var positions = _submitted[command].Positions;
        if (positions.Count == 0)
            throw Rules.OwnAnswer.Fail(world, $"{server} answered \"{answer}\" to {Command.Show(command)}, but no machine has executed it");
        // The machine's answer includes the position, so at most one position matches. The exception is the empty command, whose answer is
        // always empty.
        var matching = positions.FindAll(position => answer == Machine.Answer(position, command));
        if (matching.Count == 0)
            throw Rules.OwnAnswer.Fail(world, $"{server} answered \"{answer}\" to {Command.Show(command)}, but the machine's answer was \"{Machine.Answer(positions[^1], command)}\"");
        // The caller's own execution came after its submission, and has not answered anyone else. Fail if there is no such position, in
        // which case Find returns 0.
        if (matching.Find(position => position > before && !_claimedPositions.Contains(position)) is not (> 0 and var ownPosition))
            throw Rules.OwnAnswer.Fail(world, $"{server} answered \"{answer}\" to {Command.Show(command)}, but this answer belongs to another caller that submitted the same command");
        _claimedPositions.Add(ownPosition);
    }

    // Compares an execution with the first one at the same position or, if the position is new, records it.
    private void RecordExecution(Incarnation machine, Server server, int position, string command)
    {
        if (position <= Count)
        {
            var first = _executed[position - 1];
            if (first.Command == command) return;
            first.Cite();
            machine.CiteState();
            // ShowDifference formats its first argument so that it visibly differs from the second.
            if (first.By == server)
                throw Rules.SameCommands.Fail(world, $"{server} executed {Command.ShowDifference(first.Command, command)} as command {position} before a restart, and {Command.ShowDifference(command, first.Command)} as command {position} after it");
            throw Rules.SameCommands.Fail(world, $"the servers disagree on command {position}: {first.By} executed {Command.ShowDifference(first.Command, command)}, and {server} executed {Command.ShowDifference(command, first.Command)}");
        }

        if (!_submitted.TryGetValue(command, out var submissions))
            throw Rules.SameCommands.Fail(world, $"{server} executed \"{command}\", which no client submitted");
        if (submissions.Positions.Count == submissions.Count)
        {
            var counts = submissions.Count == 1 ? "once, but executed twice" : $"{submissions.Count} times, but executed once more";
            var last = _executed[submissions.Positions[^1] - 1];
            last.Cite();
            machine.CiteState();
            throw Rules.SameCommands.Fail(world, $"{Command.Show(command)} was submitted {counts}: by {last.By} as command {submissions.Positions[^1]}, and by {server} as command {position}");
        }

        submissions.Positions.Add(position);
        _executed.Add(new(command, Machine.HashAfter(HashOf(Count), command), server, server.Node.CurrentEvent, machine.NewSnapshotEvent));
    }

    // The hash in a machine's state after the first "count" commands.
    private ulong HashOf(int count) => count == 0 ? 0 : _executed[count - 1].Hash;

    /// <summary>Observes one server's machine from a start of the server to its next crash, and checks the machine's commands and snapshots
    /// against the log.</summary>
    public sealed class Incarnation(ExecutionLog log, Server server) : IMachineWatch
    {
        // What the server's last snapshot was when the machine last executed a command.
        private int _snapshotEventAtLastCommand;

        // The machine's last restore, for a failure report; null in an untraced run.
        private Restore? _lastRestore;

        /// <summary>The number of commands that the machine's state reflects, whether it executed them or got them in a snapshot.</summary>
        public int Count { get; private set; }

        /// <summary>The trace event in which the server got a snapshot, if the machine has executed no command since; otherwise
        /// 0.</summary>
        public int NewSnapshotEvent => SnapshotEvent == _snapshotEventAtLastCommand ? 0 : SnapshotEvent;

        private int SnapshotEvent => server.RaftAdapter!.SnapshotEvent;

        /// <summary>Makes the failure report show the machine's running call, and the snapshot on which its state rests.</summary>
        public void CiteState()
        {
            server.Node.Cite(server.Node.CurrentEvent);
            server.Node.Cite(SnapshotEvent);
            if (_lastRestore is var (at, number, count))
                server.Node.Remark(at, $"calls Restore on its machine, with a snapshot that contains {count} commands", number);
        }

        // The machine calls this after it has executed a command.
        public void Applied(int position, string command)
        {
            log.RecordExecution(this, server, position, command);
            _snapshotEventAtLastCommand = SnapshotEvent;
            Count = position;
        }

        // The machine calls this before it restores a snapshot.
        public void Restored(string snapshot)
        {
            // A snapshot has the form "COUNT HASH". A malformed snapshot fails the comparison below, whatever count is parsed here.
            _ = int.TryParse(snapshot.Split(' ')[0], out var count);
            // A count of 0 is legal: Raft's log may have entries that are not commands, so a snapshot may come before the first command.
            bool isGenuine = count >= 0 && count <= log.Count && snapshot == Machine.Snapshot(count, log.HashOf(count));
            if (!isGenuine || count < Count)
                CiteState();
            Rules.Snapshots.Check(isGenuine, $"the machine of {server} was given the snapshot \"{snapshot}\", which no machine created");
            Rules.Snapshots.Check(
                count >= Count, $"the machine of {server} had executed {Count} commands, but was given a snapshot of only {count}");
            Count = count;
            if (server.Node.CurrentEvent != 0)
                _lastRestore = new Restore(server.Node.World.Now, server.Node.CurrentEvent, count);
        }

        private sealed record Restore(TimeSpan At, int Event, int Count);
    }

    /// <param name="Hash">Covers all commands up to this one, as the machine computes it for its snapshots.</param>
    /// <param name="Event">The trace event of the execution.</param>
    /// <param name="SnapshotEvent">The trace event in which the server got a snapshot just before this command; 0 if it got none.</param>
    private readonly record struct Execution(string Command, ulong Hash, Server By, int Event, int SnapshotEvent)
    {
        public void Cite()
        {
            By.Node.Cite(Event);
            By.Node.Cite(SnapshotEvent);
        }
    }

    // How often a command was submitted, and the positions at which it was executed.
    private sealed class Submissions
    {
        public int Count { get; set; }

        public List<int> Positions { get; } = [];
    }
}
