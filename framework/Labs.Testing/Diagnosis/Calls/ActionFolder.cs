using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Compresses a list of remote calls and file accesses, so that a retry loop takes one row of a failure report instead of
/// hundreds.</summary>
/// <remarks>
/// <para>Suppose that a client sends request A twice, then request B, and keeps retrying like that until it finally sends C:</para>
/// <code>
/// the actions                       A A B A A B A A B C
/// 1. merge runs into series         (A A) (B) (A A) (B) (A A) (B) (C)
/// 2. merge repetitions into folds   [three rounds of (A A) (B)] [(C)]
/// </code>
/// <para>Each fold becomes one row. Two actions count as the same letter if they have equal keys, and the three <c>Fold</c> methods differ
/// only in the key. Adding a member to a key gives more rows. Removing one lets a row stand for actions that differ in that respect, so the
/// row's text must then be true of all of them. Merge only neighbors, so that the rows stay in order. Run <c>CallTreeTests</c> after a
/// change.</para>
/// </remarks>
internal sealed class ActionFolder
{
    // Counted in series. Each series of a round adds at least one line to the row.
    private const int RoundLengthMax = 4;

    // Must be above 2, because random message loss often produces two equal rounds by chance.
    private const int RoundsMin = 3;

    // Caches the results of StripData.
    private readonly Dictionary<string, string> _strippedByMessage = new(StringComparer.Ordinal);

    /// <summary>Folds actions that have the same request, target and reply, so that only their times are lost.</summary>
    /// <remarks><c>Content</c> is a hash of a message. A file access has no <c>Peer</c>, and its <c>Text</c> is the file's name.</remarks>
    public List<ActionFold> FoldIdentical(IEnumerable<OperationAction> actions) =>
        FoldByKey(actions,
            action => (OutcomeKeyOf(action), action.Event.Peer ?? action.Event.Text, action.Event.Content, action.Reply?.Content));

    /// <summary>Folds actions that have the same kind of request and the same outcome.</summary>
    public List<ActionFold> FoldByOutcome(IEnumerable<OperationAction> actions) => FoldByKey(actions, OutcomeKeyOf);

    /// <summary>Folds actions that have the same kind of request, whatever their outcome.</summary>
    public List<ActionFold> FoldByRequestType(IEnumerable<OperationAction> actions) => FoldByKey(actions, RequestKeyOf);

    /// <summary>Returns a key that is equal for actions with the same kind of request and the same outcome.</summary>
    /// <remarks>The outcome is the call's fate (answered, lost, and so on), the reply without its data, and the code that made the reply:
    /// its line (<c>Source</c>) and the line that called that method (<c>Caller</c>). If a method of the test suite made the call for the
    /// student, its result (<c>SuiteResult</c>) is compared instead of the reply's text.</remarks>
    public object OutcomeKeyOf(OperationAction action)
    {
        string result = StripData((action.SuiteResult ?? action.Reply)?.Value);
        return (RequestKeyOf(action), action.Fate, action.SuiteResult?.Type, action.Reply?.Source, action.Reply?.Caller, result);
    }

    private static List<ActionFold> FoldByKey(IEnumerable<OperationAction> actions, Func<OperationAction, object> keyOf)
    {
        List<object> keys = [];
        List<List<OperationAction>> series = [];
        foreach (var action in actions)
        {
            object key = keyOf(action);
            if (!key.Equals(keys.LastOrDefault()))
            {
                keys.Add(key);
                series.Add([]);
            }

            series[^1].Add(action);
        }

        return [.. FoldRounds([.. keys.Zip(series, (key, alike) => (key, alike.Count))], series)];
    }

    // The second pass, which is greedy: it takes the round length that covers the most series. If nothing repeats, all lengths tie, MaxBy
    // picks the first, 1, and the fold is a single series. Series match only if they have both the same key and the same size.
    private static IEnumerable<ActionFold> FoldRounds(List<(object Key, int Count)> keys, List<List<OperationAction>> series)
    {
        int first = 0;
        while (first < series.Count)
        {
            int length = Enumerable.Range(1, RoundLengthMax).MaxBy(length => CountRepeatingSeries(keys, first, length));
            int count = CountRepeatingSeries(keys, first, length);
            var positions = series.GetRange(first, count).Index().GroupBy(one => one.Index % length, one => one.Item);
            yield return new ActionFold([.. positions.Select(position => position.SelectMany(actions => actions).ToList())]);
            first += count;
        }
    }

    // Counts how many series, starting at "first", repeat a round of the given length. The last round may be incomplete. Returns 1 if there
    // are too few rounds.
    private static int CountRepeatingSeries(List<(object Key, int Count)> keys, int first, int length)
    {
        int end = first + length;
        while (end < keys.Count && keys[end].Equals(keys[end - length]))
            end++;
        return end - first >= RoundsMin * length ? end - first : 1;
    }

    // The key of the request or file access, without its outcome. The last three members keep special cases out of a fold of ordinary
    // actions:
    // - Variant: for example, a read that found no file, or a request that the test suite sent for the student.
    // - UsesPartialFile: a read or rename of a file that was only half written.
    // - CallFate.None: a call whose reply has a row of its own, so that the call's row must not describe the outcome.
    private object RequestKeyOf(OperationAction action)
    {
        var happened = action.Event;
        return (happened.Event, happened.Type, ComparedTextOf(happened), happened.Variant, action.UsesPartialFile,
            action.Fate == CallFate.None);
    }

    // Requests may usually differ in their data, because a row can show the members that vary, as in Push(Round=<0 to 47>). But a call of a
    // method of the test suite has no argument names, so its whole text must match.
    private string? ComparedTextOf(TraceEvent send) => send.Variant == EventVariant.FromSuite ? send.Value : StripData(send.Value);

    // Reduces a message to its member names, Booleans and enums. So Vote { Term = 3, Granted = true } matches a vote with another term, but
    // not one with Granted = false.
    private string StripData(string? message)
    {
        if (message is null)
            return "";
        if (!_strippedByMessage.ContainsKey(message))
            _strippedByMessage[message] = MessageSeries.SeriesKeyOf(message);
        return _strippedByMessage[message];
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
