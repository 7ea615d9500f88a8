using System.Text;
using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tracks which nodes hold a given command or value in their fields, and when they gain or lose it, so that a failure report can
/// say where the value went.</summary>
/// <remarks>
/// <para>Every student names and structures the fields differently, so this class searches the recorded fields for the value's text. It
/// finds <c>"c3"</c> both in <c>_log[2].Command</c> and as the key of <c>_pending["c3"]</c>.</para>
/// <para>A <i>path</i> is a number that identifies a field or anything nested in it. An <i>item</i> is a path for an element of a
/// collection. A <i>step</i> is a recorded set of changes to one node's fields, and maps each changed path to its new text.</para>
/// <para>If the recording is too incomplete to tell whether the value is gone, no node is said to hold it, and so no loss is
/// reported.</para>
/// </remarks>
internal sealed class ValueTrail
{
    // A shorter number would match by chance, for example the id of a server.
    private const int DigitsMin = 3;

    // A report shortens a value of more than twice this length, to about this many characters from its start and half as many from its end.
    private const int ShownHeadLength = 16;

    private readonly FieldHistory _fields;

    // The texts as which the value may have been recorded: as a string, as bytes, or verbatim if it is a number or already quoted.
    private readonly HashSet<string?> _spellings;

    // Every path in the tested lab's objects that has held the value at some time, on any node.
    private readonly List<int> _paths;

    public ValueTrail(FieldHistory fields, string value)
    {
        _fields = fields;
        _spellings = [FieldText.Quote(value), FieldText.OfBytes(Encoding.Latin1.GetBytes(value))];
        bool isNumber = value.All(char.IsAsciiDigit);
        if (value.Length >= DigitsMin && (isNumber || value.StartsWith('"')))
            _spellings.Add(value);
        string shown = value.Length <= 2 * ShownHeadLength ? value : Shortening.InMiddle(value, ShownHeadLength, tail: ShownHeadLength / 2);
        Name = _spellings.Contains(value) ? shown : FieldText.Quote(shown);

        var changes = fields.Steps.SelectMany(step => step.Changes).Where(change => _spellings.Contains(change.Value));
        var keys = fields.AllPaths.Where(IsKeyedByValue);
        _paths = [.. changes.Select(change => change.Key).Union(keys).Where(fields.IsOfTestedLab)];
        // The recorder has limits on the size of collections and on the whole recording. The value may be in a part that was left out.
        if (value.Length == 0 || !fields.IsRecordedToEnd || !_paths.TrueForAll(fields.IsAlwaysRecorded))
            _paths.Clear();
    }

    /// <summary>The value as a report writes it, shortened if it is long.</summary>
    public string Name { get; }

    /// <summary>Lists the items, objects or fields of a node that hold the value.</summary>
    public List<int> PlacesIn(NodeState state)
    {
        var holders = _paths.Where(path => _spellings.Contains(state.TextOf(path)) || (IsKeyedByValue(path) && state.Has(path)));
        return [.. holders.Select(PlaceOf).Distinct()];
    }

    public bool IsIn(NodeState state) => PlacesIn(state).Count > 0;

    /// <summary>Whether a message contains the value as a quoted string. Always false for a value that is not written in quotes.</summary>
    public bool IsIn(TraceEvent message) => Name is ['"', _, _, ..] && message.Value?.Contains(Name, StringComparison.Ordinal) == true;

    /// <summary>Lists the indexes of the steps, up to a state, in which the node has gained or lost the value.</summary>
    public List<int> GainsAndLossesUpTo(NodeState state) => StepsUpTo(state, (before, after) => IsIn(before) != IsIn(after));

    /// <summary>Lists the indexes of the steps, up to a state, after which the node has the value in more places than before.</summary>
    public List<int> CopiesUpTo(NodeState state) => StepsUpTo(state, (before, after) => PlacesIn(after).Count > PlacesIn(before).Count);

    private List<int> StepsUpTo(NodeState state, Func<NodeState, NodeState, bool> isWanted)
    {
        var stepIndexes = _paths.SelectMany(path => _fields.StepsThatChange(state.Node, path)).Distinct().Order();
        var upToState = stepIndexes.Where(stepIndex => stepIndex <= state.StepIndex);
        return [.. upToState.Where(stepIndex => isWanted(_fields.StateBefore(stepIndex), _fields.StateAfter(stepIndex)))];
    }

    // Chooses what a report shows for a path. For _log[2].Command, that is _log[2], so that neighbouring members such as the term appear,
    // too. It goes up only one level, because the description of an object further out would omit the value.
    private int PlaceOf(int path)
    {
        bool isMemberInItem = !_fields.IsItem(path) && _fields.AncestryOf(path).Any(_fields.IsItem);
        return isMemberInItem ? _fields.Paths[path].Parent : path;
    }

    // The name of an item is its key in square brackets.
    private bool IsKeyedByValue(int path) => _fields.IsItem(path) && _spellings.Contains(_fields.Paths[path].Name[1..^1]);
}
