using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Shows how the servers of a group differ when a scenario has timed out waiting for them to reach some state.</summary>
/// <remarks>The test suite records named values for each server in the trace, and says which names it is waiting for. Suppose it waits
/// until all servers have decided instance 3. This class groups the running servers by their last value of "instance 3", and produces lines
/// such as <c>servers 0 and 1: instance 3 "promised 20"</c>.</remarks>
internal sealed class AwaitedState
{
    private const int LinesMax = 5;

    private readonly PhraseFormatter _words;
    private readonly Dictionary<(string Node, string Name), LastValue> _lastValues;
    private readonly string[] _servers;
    private readonly string[] _names;

    /// <param name="finalValues">The complete values at the end of the run. The copies in trace events may be abbreviated.</param>
    /// <param name="names">The names of the values to compare.</param>
    /// <param name="member">Any server of the group to compare, or null for the first group that has one of the values.</param>
    public AwaitedState(StalledRun run, IEnumerable<FinalValue> finalValues, PhraseFormatter words, IReadOnlyList<string> names,
        string? member)
    {
        _words = words;
        _lastValues = LastValuesIn(run, finalValues, names);
        member ??= _lastValues.Keys.Select(key => key.Node).FirstOrDefault();
        _servers = member is null ? [] : [.. run.NodesInGroupOf(member).Where(run.IsRunning)];
        _names = [.. names.Where(name => _servers.Any(server => _lastValues.ContainsKey((server, name))))];
    }

    /// <summary>Guesses which of the given servers are behind: those that don't share the state that appeared most recently. If all have
    /// the same state, returns them all.</summary>
    public string[] GuessLagging(IReadOnlyList<string> servers)
    {
        var oldestFirst = servers.GroupBy(ComparisonKeyOf).OrderBy(sameState => sameState.Min(LastChangeOf)).ToList();
        return oldestFirst.Count < 2 ? [.. servers] : [.. oldestFirst.SkipLast(1).SelectMany(sameState => sameState)];
    }

    /// <summary>Returns a line for each distinct state, up to a limit, naming the servers in it. Returns none if the servers
    /// agree.</summary>
    public IReadOnlyList<string> DescribeDifferences()
    {
        var states = _servers.GroupBy(ComparisonKeyOf).Take(LinesMax).ToList();
        if (states.Count < 2)
            return [];
        return states.ConvertAll(sameState => $"{_words.NameNodes(sameState)}: {ValuesOf(sameState.First())}");

        string ValuesOf(string server) => string.Join(", ", _names.Select(name => TextOf(server, name)));

        string TextOf(string server, string name) =>
            $"{name} {StateValueText.FormatAmong(ValueOf(server, name), states.ConvertAll(sameState => ValueOf(sameState.First(), name)))}";
    }

    private static Dictionary<(string Node, string Name), LastValue> LastValuesIn(
        StalledRun run, IEnumerable<FinalValue> finalValues, IReadOnlyList<string> names)
    {
        Dictionary<(string Node, string Name), LastValue> values = [];
        // An event's State lists only the values that the event changed.
        foreach (var happened in run.Events)
        {
            // Skip the values that the student's own code displays (Own), even if their names match. The scenario doesn't wait for them.
            foreach (var value in (happened.State ?? []).Where(value => value.Role != StateRole.Own && names.Contains(value.Name)))
                values[(happened.Node, value.Name)] = new LastValue(value, happened.Id);
        }

        // Swap in the complete values, so that two long values aren't taken for equal because their abbreviations are.
        foreach (var (node, whole) in finalValues)
        {
            if (values.TryGetValue((node, whole.Name), out var shortened))
                values[(node, whole.Name)] = shortened with { Value = whole };
        }

        return values;
    }

    // Returns the ID of the last event that changed one of the server's values, or 0 if the server has none of the values.
    private int LastChangeOf(string server) =>
        _lastValues.Where(pair => pair.Key.Node == server).Max(pair => (int?)pair.Value.EventId) ?? 0;

    private StateValue? ValueOf(string server, string name) => _lastValues.GetValueOrDefault((server, name))?.Value;

    // Servers with the same key count as being in the same state. The key ignores the order of a set, and all but the end of a log.
    private string ComparisonKeyOf(string server) =>
        string.Join('\n', _names.Select(name => StateValueText.ComparisonKeyOf(ValueOf(server, name))));

    private sealed record LastValue(StateValue Value, int EventId);
}
