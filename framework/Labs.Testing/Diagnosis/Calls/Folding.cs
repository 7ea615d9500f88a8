using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Folds steps that repeat. It joins only neighbours, so the order stays.</summary>
internal sealed class Folding
{
    private const int RoundLengthMax = 4;

    private readonly Dictionary<string, string> _forms = new(StringComparer.Ordinal);

    /// <summary>Joins the steps with the same request, target and reply. Only their times are left out.</summary>
    public List<Fold> Exactly(IEnumerable<OperationStep> steps) =>
        Of(steps, step => (FateOf(step), step.Event.Peer ?? step.Event.Text, step.Event.Content, step.Reply?.Content));

    /// <summary>Joins the steps with the same type of request, and the same fate.</summary>
    public List<Fold> ByFate(IEnumerable<OperationStep> steps) => Of(steps, FateOf);

    /// <summary>Joins the steps with the same type of request.</summary>
    public List<Fold> ByType(IEnumerable<OperationStep> steps) => Of(steps, TypeOf);

    /// <summary>Returns a value that is equal for steps that end alike. Their replies have one line and one form.</summary>
    public object FateOf(OperationStep step) =>
        (TypeOf(step), step.Fate, step.Result?.Type, step.Reply?.Source, step.Reply?.Caller, FormOf(step.Reply));

    private static List<Fold> Of(IEnumerable<OperationStep> steps, Func<OperationStep, object> shapeOf)
    {
        List<object> shapes = [];
        List<List<OperationStep>> series = [];
        foreach (var step in steps)
        {
            object shape = shapeOf(step);
            if (!shape.Equals(shapes.LastOrDefault()))
            {
                shapes.Add(shape);
                series.Add([]);
            }

            series[^1].Add(step);
        }

        return [.. Rounds(shapes, series)];
    }

    private static IEnumerable<Fold> Rounds(List<object> shapes, List<List<OperationStep>> series)
    {
        int first = 0;
        while (first < series.Count)
        {
            int length = Enumerable.Range(1, RoundLengthMax).MaxBy(length => Repeating(shapes, first, length));
            int count = Repeating(shapes, first, length);
            var lines = series.GetRange(first, count).Index().GroupBy(one => one.Index % length, one => one.Item);
            yield return new Fold([.. lines.Select(line => line.SelectMany(steps => steps).ToList())]);
            first += count;
        }
    }

    // Counts the series from the first one on that repeat a round of this length. The last round may be incomplete, but not the second.
    private static int Repeating(List<object> shapes, int first, int length)
    {
        int end = first + length;
        while (end < shapes.Count && shapes[end].Equals(shapes[end - length]))
            end++;
        return end - first >= 2 * length ? end - first : 1;
    }

    private object TypeOf(OperationStep step) =>
        (step.Event.Event, step.Event.Type, FormOf(step.Event), step.Event.Variant, step.IsOfPart, step.Fate == CallFate.None);

    private string FormOf(TraceEvent? message)
    {
        if (message?.Value is null)
            return "";
        if (!_forms.ContainsKey(message.Value))
            _forms[message.Value] = MessageSeries.FormOf(message.Value);
        return _forms[message.Value];
    }
}

/// <summary>Steps that follow each other, and share one row.</summary>
/// <param name="Lines">For each place in a round, the steps of all rounds. Steps that are all alike have only one place.</param>
internal sealed record Fold(IReadOnlyList<List<OperationStep>> Lines)
{
    /// <summary>All steps, in order.</summary>
    public List<OperationStep> Steps { get; } = [.. Lines.SelectMany(line => line).OrderBy(step => step.Event.Id)];
}
