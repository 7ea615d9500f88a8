using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Folds steps that repeat. It joins only neighbours, so the order stays.</summary>
internal sealed class Folding
{
    private const int RoundLengthMax = 4;

    // Random losses often look like two rounds.
    private const int RoundsMin = 3;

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
        (TypeOf(step), step.Fate, step.Result?.Type, step.Reply?.Source, step.Reply?.Caller, FormOf((step.Result ?? step.Reply)?.Value));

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

        return [.. Rounds([.. shapes.Zip(series, (shape, alike) => (shape, alike.Count))], series)];
    }

    private static IEnumerable<Fold> Rounds(List<(object Shape, int Count)> shapes, List<List<OperationStep>> series)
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

    // Counts the series from the first one on that repeat a round of this length. The last round may be incomplete.
    private static int Repeating(List<(object Shape, int Count)> shapes, int first, int length)
    {
        int end = first + length;
        while (end < shapes.Count && shapes[end].Equals(shapes[end - length]))
            end++;
        return end - first >= RoundsMin * length ? end - first : 1;
    }

    private object TypeOf(OperationStep step) =>
        (step.Event.Event, step.Event.Type, RequestOf(step.Event), step.Event.Variant, step.IsOfPart, step.Fate == CallFate.None);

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

/// <summary>Steps that follow each other, and share one row.</summary>
/// <param name="Lines">For each place in a round, the steps of all rounds. Steps that are all alike have only one place.</param>
internal sealed record Fold(IReadOnlyList<List<OperationStep>> Lines)
{
    /// <summary>All steps, in order.</summary>
    public List<OperationStep> Steps { get; } = [.. Lines.SelectMany(line => line).OrderBy(step => step.Event.Id)];
}
