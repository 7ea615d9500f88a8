using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The servers' state at the end of a run, as far as it is about the key, index or instance of the failure.</summary>
internal sealed class AwaitedState
{
    private const int CellMax = 60;
    private const int EntriesMax = 3;
    private const int RowsMax = 5;

    private readonly Wording _words;
    private readonly string[] _names;
    private readonly string[] _nodes;
    private readonly Dictionary<(string Node, string Name), (StateValue Value, TraceEvent Change)> _last = [];

    /// <summary>Collects the values with these names.</summary>
    /// <param name="finalValues">The whole values that the run's last events shorten.</param>
    /// <param name="member">A server of the group to compare; null for the first group that shows one of the values.</param>
    public AwaitedState(StalledRun run, IEnumerable<FinalValue> finalValues, Wording words, IReadOnlyList<string> names, string? member)
    {
        foreach (var happened in run.Events)
        {
            foreach (var value in (happened.State ?? []).Where(value => value.Role != StateRole.Own && names.Contains(value.Name)))
                _last[(happened.Node, value.Name)] = (value, happened);
        }

        foreach (var (node, whole) in finalValues)
        {
            if (_last.TryGetValue((node, whole.Name), out var shown))
                _last[(node, whole.Name)] = (whole, shown.Change);
        }

        member ??= _last.Keys.Select(key => key.Node).FirstOrDefault();
        _nodes = member is null ? [] : [.. run.GroupOf(member).Where(run.IsRunning)];
        (_words, _names) = (words, [.. names.Where(name => _nodes.Any(node => _last.ContainsKey((node, name))))]);
    }

    /// <summary>Returns those of the nodes that don't have the newest values; all of them if they have the same.</summary>
    public string[] Behind(IReadOnlyList<string> nodes) =>
        nodes.GroupBy(StateOf).OrderBy(equal => equal.Min(LastChange))
            .SkipLast(1).SelectMany(equal => equal).ToArray() is [_, ..] older ? older : [.. nodes];

    /// <summary>Returns a line for each different state, with its servers; none if all servers have the same.</summary>
    public IReadOnlyList<string> Differences()
    {
        var states = _nodes.GroupBy(StateOf).Take(RowsMax).ToList();
        if (states.Count < 2)
            return [];
        var columns = _names.Select(name => Column(name, states.ConvertAll(equal => ValueOf(equal.First(), name)))).ToList();
        return [.. states.Select((equal, row) => $"{_words.Names(equal)}: {string.Join(", ", columns.Select(cells => cells[row]))}")];
    }

    /// <summary>Formats a value, so that no text looks like a part of the sentence around it.</summary>
    public static string Quoted(StateValue? value)
    {
        if (value is null or { Text: "" })
            return "none";
        string[] entries = value.Text.Split(' ');
        string text = value.Role == StateRole.Log && entries.Length > EntriesMax
            ? $"... {string.Join(' ', entries[^EntriesMax..])}"
            : value.Text;
        // A suite that combines several values quotes them itself.
        bool isClear = text.Contains('"', StringComparison.Ordinal) || text.All(letter => char.IsDigit(letter) || letter == '-')
            || value.Role is StateRole.Follows or StateRole.Stands or StateRole.Leads;
        text = text.Length > CellMax ? ContentText.Short(text, CellMax / 2, CellMax / 3) : text;
        return isClear ? text : $"\"{text}\"";
    }

    private int LastChange(string node) => _last.Where(one => one.Key.Node == node).Max(one => (int?)one.Value.Change.Id) ?? 0;

    private StateValue? ValueOf(string node, string name) => _last.GetValueOrDefault((node, name)).Value;

    private string StateOf(string node) => string.Join('\n', _names.Select(name => WholeOf(ValueOf(node, name))));

    private static string WholeOf(StateValue? value) => value switch
    {
        null => "",
        { Elements: { } elements } => string.Concat(elements.Order(StringComparer.Ordinal).Select(one => $"{one.Length}:{one}")),
        // Logs with the same last entries are equal, even if snapshots have replaced different parts of them.
        { Role: StateRole.Log } => string.Join(' ', value.Text.Split(' ').TakeLast(EntriesMax)),
        _ => value.Whole ?? value.Text,
    };

    // Writes the values of one name, so that unequal ones look unequal.
    private static List<string> Column(string name, List<StateValue?> values)
    {
        var sets = new SetContrast(values.Select(value => value?.Elements ?? []));
        return values.ConvertAll(value => $"{name} {Cell(value)}");

        string Cell(StateValue? value)
        {
            if (value?.Elements is { } elements)
                return sets.Describe(elements);
            var twin = values.Find(other => Quoted(other) == Quoted(value) && WholeOf(other) != WholeOf(value));
            return twin is null ? Quoted(value) : $"{Quoted(value)} (containing {TraceText.Contrast(WholeOf(value), WholeOf(twin))})";
        }
    }
}
