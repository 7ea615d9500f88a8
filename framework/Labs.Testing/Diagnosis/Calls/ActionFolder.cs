using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Merges an operation's repeated calls and file accesses (its <i>actions</i>) into <see cref="ActionFold"/>s, so that a retry
/// loop takes one row of a failure report instead of hundreds.</summary>
/// <remarks>
/// <para>Each action is mapped to a <i>shape</i>, a key that ignores the differences that don't matter. The first pass is a run-length
/// encoding: it merges consecutive actions of equal shape into a <i>series</i>. The second pass looks for a short cycle of series, a
/// <i>round</i>, that repeats. For example, A A B A A B A A B C gives two folds: three rounds of "A A B", and "C".</para>
/// <para>Only adjacent actions are merged, so the folds keep the chronological order.</para>
/// </remarks>
internal sealed class ActionFolder
{
    // Counted in series. Each series of a round adds at least one line to the row.
    private const int RoundLengthMax = 4;

    // Must be above 2, because random message loss often produces two equal rounds by chance.
    private const int RoundsMin = 3;

    // Maps a message's text to its form: a key that keeps member names, Booleans and enums, but ignores other data. For example,
    // Vote { Term = 3, Granted = true } has the same form with another term, but not with Granted = false.
    private readonly Dictionary<string, string> _forms = new(StringComparer.Ordinal);

    /// <summary>Folds actions that have the same request, target and reply, so that only their times are lost.</summary>
    /// <remarks><c>Content</c> is a hash of a message. A file access has no <c>Peer</c>, and its <c>Text</c> is the file's name.</remarks>
    public List<ActionFold> FoldIdentical(IEnumerable<OperationAction> actions) =>
        FoldByShape(actions,
            action => (OutcomeKeyOf(action), action.Event.Peer ?? action.Event.Text, action.Event.Content, action.Reply?.Content));

    /// <summary>Folds actions that have the same kind of request and the same outcome.</summary>
    public List<ActionFold> FoldByOutcome(IEnumerable<OperationAction> actions) => FoldByShape(actions, OutcomeKeyOf);

    /// <summary>Folds actions that have the same kind of request, whatever their outcome.</summary>
    public List<ActionFold> FoldByRequestType(IEnumerable<OperationAction> actions) => FoldByShape(actions, RequestKeyOf);

    /// <summary>Returns a key that is equal for actions with the same kind of request and the same outcome.</summary>
    /// <remarks>The outcome is the call's fate (answered, lost, and so on), the reply's form, and the source lines that made the reply. If
    /// the student called a method of the test suite, that method's return (<c>SuiteResult</c>) stands in for the reply's form.</remarks>
    public object OutcomeKeyOf(OperationAction action)
    {
        string form = FormOf((action.SuiteResult ?? action.Reply)?.Value);
        return (RequestKeyOf(action), action.Fate, action.SuiteResult?.Type, action.Reply?.Source, action.Reply?.Caller, form);
    }

    private static List<ActionFold> FoldByShape(IEnumerable<OperationAction> actions, Func<OperationAction, object> shapeOf)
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

    // The second pass, which is greedy: it takes the round length that covers the most series. If nothing repeats, all lengths tie, MaxBy
    // picks the first, 1, and the fold is a single series. Series match only if they have both the same shape and the same size.
    private static IEnumerable<ActionFold> Rounds(List<(object Shape, int Count)> shapes, List<List<OperationAction>> series)
    {
        int first = 0;
        while (first < series.Count)
        {
            int length = Enumerable.Range(1, RoundLengthMax).MaxBy(length => CountRepeatingSeries(shapes, first, length));
            int count = CountRepeatingSeries(shapes, first, length);
            var positions = series.GetRange(first, count).Index().GroupBy(one => one.Index % length, one => one.Item);
            yield return new ActionFold([.. positions.Select(position => position.SelectMany(actions => actions).ToList())]);
            first += count;
        }
    }

    // Counts how many series, starting at "first", repeat a round of the given length. The last round may be incomplete. Returns 1 if there
    // are too few rounds.
    private static int CountRepeatingSeries(List<(object Shape, int Count)> shapes, int first, int length)
    {
        int end = first + length;
        while (end < shapes.Count && shapes[end].Equals(shapes[end - length]))
            end++;
        return end - first >= RoundsMin * length ? end - first : 1;
    }

    // The shape of the request or file access alone. A call whose reply has a row of its own (CallFate.None) is kept apart from the others.
    private object RequestKeyOf(OperationAction action)
    {
        var happened = action.Event;
        return (happened.Event, happened.Type, RequestFormOf(happened), happened.Variant, action.UsesPartialFile,
            action.Fate == CallFate.None);
    }

    // Requests usually need only the same form, because a row can show the members that vary, as in Push(Round=<0 to 47>). But a call of a
    // method of the test suite (FromSuite) has no argument names, so its text (Value) must match exactly.
    private string? RequestFormOf(TraceEvent send) => send.Variant == EventVariant.FromSuite ? send.Value : FormOf(send.Value);

    private string FormOf(string? message)
    {
        if (message is null)
            return "";
        if (!_forms.ContainsKey(message))
            _forms[message] = MessageSeries.SeriesKeyOf(message);
        return _forms[message];
    }
}

/// <summary>Consecutive actions that share one row of a failure report.</summary>
/// <param name="ActionsByPosition">One list for each position in a round, with that position's actions from all rounds. If the actions are
/// all alike, there is only one list.</param>
internal sealed record ActionFold(IReadOnlyList<List<OperationAction>> ActionsByPosition)
{
    /// <summary>All actions of the fold, in chronological order.</summary>
    public List<OperationAction> Actions { get; } = [.. ActionsByPosition.SelectMany(list => list).OrderBy(action => action.Event.Id)];
}
