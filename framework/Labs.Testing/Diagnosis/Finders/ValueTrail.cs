using System.Text;
using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Follows a command or a value through the fields of all nodes. It looks for the text, so it needs no names of fields.</summary>
internal sealed class ValueTrail
{
    // A shorter number is found by chance, for example as the id of a server.
    private const int DigitsMin = 3;
    private const int ShownMax = 16;

    private readonly FieldHistory _fields;
    private readonly HashSet<string?> _forms;
    private readonly List<int> _paths;

    public ValueTrail(FieldHistory fields, string value)
    {
        _fields = fields;
        _forms = [FieldText.Quote(value), FieldText.OfBytes(Encoding.Latin1.GetBytes(value))];
        bool isNumber = value.All(char.IsAsciiDigit);
        if (value.Length >= DigitsMin && (isNumber || value.StartsWith('"')))
            _forms.Add(value);
        string shown = value.Length <= 2 * ShownMax ? value : Shortening.InMiddle(value, ShownMax, tail: ShownMax / 2);
        Name = _forms.Contains(value) ? shown : FieldText.Quote(shown);

        var changes = fields.Steps.SelectMany(step => step.Changes).Where(change => _forms.Contains(change.Value));
        var keys = fields.AllPaths.Where(IsKey);
        _paths = [.. changes.Select(change => change.Key).Union(keys).Where(fields.IsOfTestedLab)];
        // An item that was not read may still hold the value.
        if (value.Length == 0 || !fields.IsWhole || !_paths.TrueForAll(fields.IsReadWhole))
            _paths.Clear();
    }

    /// <summary>The value as a report writes it.</summary>
    public string Name { get; }

    /// <summary>Lists the items, objects or fields of a node that hold the value.</summary>
    public List<int> PlacesIn(NodeState state)
    {
        var holders = _paths.Where(path => _forms.Contains(state.TextOf(path)) || (IsKey(path) && state.Has(path)));
        return [.. holders.Select(PlaceOf).Distinct()];
    }

    public bool IsIn(NodeState state) => PlacesIn(state).Count > 0;

    /// <summary>Whether a message shows the value as a text.</summary>
    public bool IsIn(TraceEvent message) => Name is ['"', _, _, ..] && message.Value?.Contains(Name, StringComparison.Ordinal) == true;

    /// <summary>Lists the indexes of the steps, up to a state, in which the node has gained or lost the value.</summary>
    public List<int> GainsAndLossesUpTo(NodeState state)
    {
        var stepIndexes = _paths.SelectMany(path => _fields.ChangesOf(state.Node, path)).Distinct().Order();
        var upToState = stepIndexes.Where(stepIndex => stepIndex <= state.StepIndex);
        return [.. upToState.Where(stepIndex => IsIn(_fields.Before(stepIndex)) != IsIn(_fields.After(stepIndex)))];
    }

    // A member of an item is shown with its neighbours, such as a term. The description of an object further out would leave it out.
    private int PlaceOf(int path)
    {
        bool isMemberInItem = !_fields.IsItem(path) && _fields.AncestryOf(path).Any(_fields.IsItem);
        return isMemberInItem ? _fields.Paths[path].Parent : path;
    }

    private bool IsKey(int path) => _fields.IsItem(path) && _forms.Contains(_fields.Paths[path].Name[1..^1]);
}
