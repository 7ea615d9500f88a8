using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Folds actions that repeat. It joins only neighbours, so the order stays.</summary>
internal sealed class Folding
{
    private const int RoundLengthMax = 4;

    // Random losses often look like two rounds.
    private const int RoundsMin = 3;

    private readonly Dictionary<string, string> _forms = new(StringComparer.Ordinal);

    /// <summary>Joins the actions with the same request, target and reply. Only their times are left out.</summary>
    public List<Fold> Exactly(IEnumerable<OperationAction> actions) =>
        Of(actions, action => (OutcomeKeyOf(action), action.Event.Peer ?? action.Event.Text, action.Event.Content, action.Reply?.Content));

    /// <summary>Joins the actions with the same type of request, and the same fate.</summary>
    public List<Fold> ByFate(IEnumerable<OperationAction> actions) => Of(actions, OutcomeKeyOf);

    /// <summary>Joins the actions with the same type of request.</summary>
    public List<Fold> ByType(IEnumerable<OperationAction> actions) => Of(actions, TypeOf);

    /// <summary>Returns a value that is equal for actions that end alike. Their replies have one line and one form.</summary>
    public object OutcomeKeyOf(OperationAction action)
    {
        string form = FormOf((action.SuiteResult ?? action.Reply)?.Value);
        return (TypeOf(action), action.Fate, action.SuiteResult?.Type, action.Reply?.Source, action.Reply?.Caller, form);
    }

    private static List<Fold> Of(IEnumerable<OperationAction> actions, Func<OperationAction, object> shapeOf)
    {
        List<object> shapes = [];
        List<List<OperationAction>> series = [];
        foreach (var action in actions)
        {
            object shape = shapeOf(action);
            if (!shape.Equals(shapes.LastOrDefault()))
            {
                shapes.Add(shape);
                series.Add([]);
            }

            series[^1].Add(action);
        }

        return [.. Rounds([.. shapes.Zip(series, (shape, alike) => (shape, alike.Count))], series)];
    }

    private static IEnumerable<Fold> Rounds(List<(object Shape, int Count)> shapes, List<List<OperationAction>> series)
    {
        int first = 0;
        while (first < series.Count)
        {
            int length = Enumerable.Range(1, RoundLengthMax).MaxBy(length => Repeating(shapes, first, length));
            int count = Repeating(shapes, first, length);
            var lines = series.GetRange(first, count).Index().GroupBy(one => one.Index % length, one => one.Item);
            yield return new Fold([.. lines.Select(line => line.SelectMany(actions => actions).ToList())]);
            first += count;
        }
    }

    // Counts the series from the first one on that repeat a round of this length. The last round may be incomplete.
    private static int Repeating(List<(object Shape, int Count)> shapes, int first, int length)
    {
        int end = first + length;
        while (end < shapes.Count && shapes[end].Equals(shapes[end - length]))
            end++;
        return end - first >= RoundsMin * length ? end - first : 1;
    }

    private object TypeOf(OperationAction action)
    {
        var happened = action.Event;
        return (happened.Event, happened.Type, RequestOf(happened), happened.Variant, action.IsOfPart, action.Fate == CallFate.None);
    }

    // The arguments of a call of the suite have no names, by which a row could mark those that vary.
    private string? RequestOf(TraceEvent send) => send.Variant == EventVariant.FromSuite ? send.Value : FormOf(send.Value);

    private string FormOf(string? message)
    {
        if (message is null)
            return "";
        if (!_forms.ContainsKey(message))
            _forms[message] = MessageSeries.FormOf(message);
        return _forms[message];
    }
}

/// <summary>Actions that follow each other, and share one row.</summary>
/// <param name="Lines">For each place in a round, the actions of all rounds. Actions that are all alike have only one place.</param>
internal sealed record Fold(IReadOnlyList<List<OperationAction>> Lines)
{
    public List<OperationAction> Actions { get; } = [.. Lines.SelectMany(line => line).OrderBy(action => action.Event.Id)];
}
