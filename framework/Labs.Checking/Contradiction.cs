namespace Labs.Checking;

/// <summary>Explains why a key's history is not linearizable, by showing how far a legal order gets and which operation can't
/// follow.</summary>
/// <remarks>
/// <para>A <i>legal order</i> is a sequence of operations that respects their call and return times, and in which each result is right. For
/// example, a client puts "a", and a later get returns "b". Then the prefix is the put, the state is <c>holds "a"</c>, and the blocked
/// operation is the get.</para>
/// <para>A built-in model describes one key. A custom <see cref="Model{TState}"/> describes the whole service, so its messages speak of
/// "the state" and name no key.</para>
/// </remarks>
/// <param name="Prefix">The longest legal order that was found. It accounts for all operations that returned before
/// <paramref name="Blocked"/>, and includes others that must have taken effect by then.</param>
/// <param name="State">The state after <paramref name="Prefix"/>, as a phrase that completes "the key ...". For a
/// <see cref="Model{TState}"/>, the phrase completes "the state ...", and also names the results that the model allows.</param>
/// <param name="Blocked">The first operation, by return time, whose result neither this order nor any other can explain.</param>
/// <param name="IsFirst">Whether <paramref name="Blocked"/> is certainly the first such operation. If false, the history is still illegal,
/// but a limit ended the search for the explanation, so an untried order might get further.</param>
public sealed record Contradiction(string Key, IReadOnlyList<Operation> Prefix, string State, Operation Blocked, bool IsFirst)
{
    /// <summary>A best guess at the write whose effect <see cref="Blocked"/> lacks or shows twice, so that a report can highlight
    /// it.</summary>
    /// <remarks>This is the append that explains a wrongly read value, or else the last write of <see cref="Prefix"/>. It is null if the
    /// prefix has no write, and always for a <see cref="Model{TState}"/>.</remarks>
    public Operation? Missed
    {
        get
        {
            if (IsCustomModel) return null;
            var writes = Prefix.Where(operation => !operation.IsRead).ToList();
            if (Blocked is not { IsRead: true, Value: { } read }) return writes.LastOrDefault();
            // The read should have returned the last put's value, followed by the appends since. Without a put, lastPut is -1, and the
            // value starts out empty.
            int lastPut = writes.FindLastIndex(write => write.Kind != OperationKind.Append);
            string valueBeforeAppends = writes.ElementAtOrDefault(lastPut)?.Value ?? "";
            return new MissedAppendFinder(valueBeforeAppends, writes[(lastPut + 1)..]).FindIn(read) ?? writes.LastOrDefault();
        }
    }

    /// <summary>The value that <see cref="Blocked"/> should have found, or the most similar result that the model allows.</summary>
    /// <remarks>When a message shortens a long wrong value, it keeps the part that differs from this value.</remarks>
    internal string? RightValue { get; init; }

    // Only the operations of a Model<TState> have the kind Defined.
    private bool IsCustomModel => Blocked.Kind == OperationKind.Defined;

    /// <summary>Describes the contradiction in several lines: the legal order, the state after it, and the blocked operation.</summary>
    /// <param name="stepsMax">How many operations to show at most, from the end of the legal order.</param>
    /// <param name="place">Returns a text to write before an operation, such as its line in a file; by default, there is none.</param>
    /// <param name="time">Formats a time; by default, as a number.</param>
    public IEnumerable<string> Tell(int stepsMax = 10, Func<Operation, string>? place = null, Func<long, string>? time = null)
    {
        time ??= static number => $"{number}";
        string key = $"Key {OperationText.Quote(Key)}";
        // Sentence gives a text such as: client 1 got "ab" from "x", 30 to 41. If it shortens a long value, it keeps the part that differs
        // from contrastWith.
        string Line(Operation operation, string? contrastWith = null) =>
            $"  {place?.Invoke(operation)}{OperationText.Sentence(operation, time, contrastWith)}";
        if (Prefix.Count == 0 && IsFirst)
        {
            string start = IsCustomModel ? $"At the beginning, the state {State}" : $"{key} {State} at the beginning";
            yield return $"{start}. No order of the operations explains the result of the one that returned first:";
        }
        else
        {
            string shown = Prefix.Count > stepsMax ? $" (here are the last {stepsMax})" : "";
            yield return $"{(IsCustomModel ? "The" : $"{key}: the")} longest legal order up to {time(Blocked.Return ?? 0)} has {Counted(Prefix.Count)}{shown}:";
            foreach (var operation in Prefix.Skip(Prefix.Count - stepsMax)) yield return Line(operation);
            yield return $"Then the {(IsCustomModel ? "state" : "key")} {State}. {(IsFirst ? "No legal order" : "No order that was tried before the limit")} continues with:";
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
        return $"{orders} explains this: {blocked}; {when} the {(IsCustomModel ? "state" : $"key {OperationText.Quote(Key)}")} {State}";
    }

    private static string Counted(int operations) => operations == 1 ? "1 operation" : $"{operations:N0} operations";
}
