using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Compares the running servers of one group at the end of a stall, by the values that the scenario has waited for.</summary>
/// <remarks>For example, the scenario waits until all servers have decided instance 3. The suite shows a value with that name for each
/// server, and a line says <c>servers 0 and 1: instance 3 "promised 20"</c>.</remarks>
internal sealed class AwaitedState
{
    private const int LinesMax = 5;

    private readonly Wording _words;
    private readonly Dictionary<(string Node, string Name), LastValue> _values;
    private readonly string[] _servers;
    private readonly string[] _names;

    /// <param name="finalValues">The whole values that the run's last events shorten.</param>
    /// <param name="member">A server of the group to compare; null for the first group that shows one of the values.</param>
    public AwaitedState(StalledRun run, IEnumerable<FinalValue> finalValues, Wording words, IReadOnlyList<string> names, string? member)
    {
        _words = words;
        _values = LastValuesIn(run, finalValues, names);
        member ??= _values.Keys.Select(key => key.Node).FirstOrDefault();
        _servers = member is null ? [] : [.. run.GroupOf(member).Where(run.IsRunning)];
        _names = [.. names.Where(name => _servers.Any(server => _values.ContainsKey((server, name))))];
    }

    /// <summary>Returns the given servers that lack the state which appeared last; all of them if their states are equal.</summary>
    public string[] Behind(IReadOnlyList<string> servers)
    {
        var oldestFirst = servers.GroupBy(ComparisonKeyOf).OrderBy(equal => equal.Min(LastChangeOf)).ToList();
        return oldestFirst.Count < 2 ? [.. servers] : [.. oldestFirst.SkipLast(1).SelectMany(equal => equal)];
    }

    /// <summary>Returns a line for each different state, with its servers; none if all servers have the same.</summary>
    public IReadOnlyList<string> Differences()
    {
        var states = _servers.GroupBy(ComparisonKeyOf).Take(LinesMax).ToList();
        if (states.Count < 2)
            return [];
        return states.ConvertAll(equal => $"{_words.Names(equal)}: {ValuesOf(equal.First())}");

        string ValuesOf(string server) => string.Join(", ", _names.Select(name => TextOf(server, name)));

        string TextOf(string server, string name) =>
            $"{name} {ShownValueText.Among(ValueOf(server, name), states.ConvertAll(equal => ValueOf(equal.First(), name)))}";
    }

    private static Dictionary<(string Node, string Name), LastValue> LastValuesIn(
        StalledRun run, IEnumerable<FinalValue> finalValues, IReadOnlyList<string> names)
    {
        Dictionary<(string Node, string Name), LastValue> values = [];
        foreach (var happened in run.Events)
        {
            // A value with the role Own is shown by the student's code, and not by the suite.
            foreach (var value in (happened.State ?? []).Where(value => value.Role != StateRole.Own && names.Contains(value.Name)))
                values[(happened.Node, value.Name)] = new LastValue(value, happened.Id);
        }

        foreach (var (node, whole) in finalValues)
        {
            if (values.TryGetValue((node, whole.Name), out var shortened))
                values[(node, whole.Name)] = shortened with { Value = whole };
        }

        return values;
    }

    // Returns the number of the event; 0 if the server has none of the values.
    private int LastChangeOf(string server) => _values.Where(pair => pair.Key.Node == server).Max(pair => (int?)pair.Value.EventId) ?? 0;

    private StateValue? ValueOf(string server, string name) => _values.GetValueOrDefault((server, name))?.Value;

    private string ComparisonKeyOf(string server) =>
        string.Join('\n', _names.Select(name => ShownValueText.ComparisonKeyOf(ValueOf(server, name))));

    private sealed record LastValue(StateValue Value, int EventId);
}
