namespace Labs.Checking;

/// <summary>The reason why a key's history is not linearizable.</summary>
/// <param name="Prefix">
/// The longest legal beginning of the key's history. It contains all operations that returned before <paramref name="Blocked"/>, and others
/// that must have happened by then.
/// </param>
/// <param name="State">The state of the key after <paramref name="Prefix"/>, for the end of a sentence that begins with 'the key'. For a
/// <see cref="Model{TState}"/>, the sentence begins with 'the state', and also names the results that the model allows.</param>
/// <param name="Blocked">The first operation to return that can't follow in this order, nor in any other.</param>
/// <param name="IsFirst">
/// Whether <paramref name="Blocked"/> is certainly the first such operation. If not, a limit ended the search before it had tried all
/// orders.
/// </param>
public sealed record Contradiction(string Key, IReadOnlyList<Operation> Prefix, string State, Operation Blocked, bool IsFirst)
{
    /// <summary>The write whose effect <see cref="Blocked"/> lacks or shows twice: an append, or else the last write before it; null if
    /// there is none.</summary>
    public Operation? Missed
    {
        get
        {
            if (IsOfOwnModel) return null;
            var writes = Prefix.Where(operation => !operation.IsRead).ToList();
            if (Blocked is not { IsRead: true, Value: { } read }) return writes.LastOrDefault();
            int lastPut = writes.FindLastIndex(write => write.Kind != OperationKind.Append);
            string start = writes.ElementAtOrDefault(lastPut)?.Value ?? "";
            return new MissedAppend(start, writes[(lastPut + 1)..]).In(read) ?? writes.LastOrDefault();
        }
    }

    /// <summary>The value that <see cref="Blocked"/> should have found, or the most similar result that the model allows.</summary>
    internal string? RightValue { get; init; }

    // The state of such a model is not that of one key.
    private bool IsOfOwnModel => Blocked.Kind == OperationKind.Defined;

    /// <summary>Describes the contradiction in lines.</summary>
    /// <param name="stepsMax">The largest number of operations to show; the last ones are shown.</param>
    /// <param name="place">Returns a text to write before an operation, such as its line in a file; by default, there is none.</param>
    /// <param name="time">Formats a time; by default, as a number.</param>
    public IEnumerable<string> Tell(int stepsMax = 10, Func<Operation, string>? place = null, Func<long, string>? time = null)
    {
        time ??= static number => $"{number}";
        string key = $"Key {OperationText.Quote(Key)}";
        string Line(Operation operation, string? beside = null) =>
            $"  {place?.Invoke(operation)}{OperationText.Sentence(operation, time, beside)}";
        if (Prefix.Count == 0 && IsFirst)
        {
            string start = IsOfOwnModel ? $"At the beginning, the state {State}" : $"{key} {State} at the beginning";
            yield return $"{start}. No order of the operations explains the result of the one that returned first:";
        }
        else
        {
            string shown = Prefix.Count > stepsMax ? $" (here are the last {stepsMax})" : "";
            yield return $"{(IsOfOwnModel ? "The" : $"{key}: the")} longest legal order up to {time(Blocked.Return ?? 0)} has {Counted(Prefix.Count)}{shown}:";
            foreach (var operation in Prefix.Skip(Prefix.Count - stepsMax)) yield return Line(operation);
            yield return $"Then the {(IsOfOwnModel ? "state" : "key")} {State}. {(IsFirst ? "No legal order" : "No order that was tried before the limit")} continues with:";
        }

        yield return Line(Blocked, RightValue);
    }

    /// <summary>Describes the contradiction in one sentence, without a full stop.</summary>
    /// <param name="time">Formats a time; by default, as a number.</param>
    public string InOneSentence(Func<long, string>? time = null)
    {
        string orders = IsFirst ? "no order of the operations" : "no order that was tried before the limit";
        string blocked = OperationText.Sentence(Blocked, time ?? (static number => $"{number}"), RightValue);
        string when = Prefix.Count == 0 ? "at the beginning" : $"after the longest legal order, of {Counted(Prefix.Count)},";
        return $"{orders} explains this: {blocked}; {when} the {(IsOfOwnModel ? "state" : $"key {OperationText.Quote(Key)}")} {State}";
    }

    private static string Counted(int operations) => operations == 1 ? "1 operation" : $"{operations:N0} operations";
}
