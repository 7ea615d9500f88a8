namespace Labs.KvRaftLab.Tests;

/// <summary>The commands that the machines have executed, in their order, and the answers that clients got. It is never reset, so it
/// reveals commands that are lost, repeated or changed after any number of restarts.</summary>
/// <remarks>A command may be executed once for each time that it is submitted, and each execution answers at most one caller.</remarks>
internal sealed class ExecutionLog(World world)
{
    private readonly List<(string Command, ulong Hash, Server By, int Event)> _executed = [];
    private readonly Dictionary<string, Submissions> _submitted = new(StringComparer.Ordinal);

    // The positions whose answers a caller has got.
    private readonly HashSet<int> _answered = [];

    /// <summary>The number of commands that any machine has executed.</summary>
    public int Count => _executed.Count;

    /// <summary>Records a command that is about to be submitted.</summary>
    /// <returns>The number of commands that were executed before it.</returns>
    public int Submit(string command)
    {
        if (!_submitted.TryGetValue(command, out var submissions))
            _submitted.Add(command, submissions = new());
        submissions.Count++;
        return Count;
    }

    /// <summary>Whether any machine has executed a command.</summary>
    public bool IsExecuted(string command) => _submitted.GetValueOrDefault(command) is { Positions.Count: > 0 };

    /// <summary>Checks an answer that a caller got.</summary>
    /// <param name="server">The server that answered.</param>
    /// <param name="command">The command.</param>
    /// <param name="before">The number that <see cref="Submit"/> returned for the command.</param>
    /// <param name="answer">The answer.</param>
    public void Answer(Server server, string command, int before, string answer)
    {
        if (answer.Length == 0 && command.Length > 0)
            throw Rules.OwnAnswer.Fail(world, $"{server} answered {Command.Show(command)} with an empty answer instead of null: in C# 'condition ? answer : null' is an empty answer, so use an if statement");
        var positions = _submitted[command].Positions;
        if (positions.Count == 0)
            throw Rules.OwnAnswer.Fail(world, $"{server} answered \"{answer}\" to {Command.Show(command)}, but no machine has executed it");
        var fitting = positions.FindAll(position => answer == Machine.Answer(position, command));
        if (fitting.Count == 0)
            throw Rules.OwnAnswer.Fail(world, $"{server} answered \"{answer}\" to {Command.Show(command)}, but the machine's answer was \"{Machine.Answer(positions[^1], command)}\"");
        if (fitting.Find(position => position > before && !_answered.Contains(position)) is not (> 0 and var own))
            throw Rules.OwnAnswer.Fail(world, $"{server} answered \"{answer}\" to {Command.Show(command)}, but this answer belongs to another caller that submitted the same command");
        _answered.Add(own);
    }

    private void Execute(Server server, int position, string command)
    {
        if (position <= Count)
        {
            var first = _executed[position - 1];
            if (first.Command == command) return;
            first.By.Node.Cite(first.Event);
            server.Node.Cite(server.Node.CurrentEvent);
            if (first.By == server)
                throw Rules.SameCommands.Fail(world, $"{server} executed {Command.Contrast(first.Command, command)} as command {position} before a restart, and {Command.Contrast(command, first.Command)} as command {position} after it");
            throw Rules.SameCommands.Fail(world, $"the servers disagree on command {position}: {first.By} executed {Command.Contrast(first.Command, command)}, and {server} executed {Command.Contrast(command, first.Command)}");
        }

        if (!_submitted.TryGetValue(command, out var submissions))
            throw Rules.SameCommands.Fail(world, $"{server} executed \"{command}\", which no client submitted");
        if (submissions.Positions.Count == submissions.Count)
        {
            var counts = submissions.Count == 1 ? "once, but executed twice" : $"{submissions.Count} times, but executed once more";
            throw Rules.SameCommands.Fail(world, $"{Command.Show(command)} was submitted {counts}: as number {string.Join(", ", submissions.Positions)} and, by {server}, as number {position}");
        }

        submissions.Positions.Add(position);
        _executed.Add((command, Machine.HashAfter(HashOf(Count), command), server, server.Node.CurrentEvent));
    }

    private ulong HashOf(int commands) => commands == 0 ? 0 : _executed[commands - 1].Hash;

    /// <summary>Checks the machine of a server in one incarnation.</summary>
    public sealed class Incarnation(ExecutionLog log, Server server) : IMachineWatch
    {
        /// <summary>The number of commands that the machine's state contains.</summary>
        public int Count { get; private set; }

        public void Applied(int position, string command)
        {
            log.Execute(server, position, command);
            Count = position;
        }

        public void Restored(string snapshot)
        {
            _ = int.TryParse(snapshot.Split(' ')[0], out var count);
            // A log may have entries that are not commands, so a snapshot may be that of a new machine.
            Rules.Snapshots.Check(
                count >= 0 && count <= log.Count && snapshot == Machine.Snapshot(count, log.HashOf(count)),
                $"the machine of {server} was given the snapshot \"{snapshot}\", which no machine created");
            Rules.Snapshots.Check(
                count >= Count, $"the machine of {server} had executed {Count} commands, but was given a snapshot of only {count}");
            Count = count;
        }
    }

    // How often a command was submitted, and the positions at which it was executed.
    private sealed class Submissions
    {
        public int Count { get; set; }

        public List<int> Positions { get; } = [];
    }
}
