namespace Labs.Checking.Replicas;

/// <summary>A violation of a session guarantee, such as read-your-writes, with the operations that prove it and methods to describe
/// it.</summary>
/// <remarks>The operations are gets and puts. <see cref="Operation.Version"/> holds the <i>stamp</i>, the number with which the store
/// orders the puts of a key. A put of <see langword="null"/> deletes the key.</remarks>
/// <param name="Summary">The problem, in one sentence without a full stop.</param>
/// <param name="Operations">The operations that prove the violation, in the order in which the description lists them.</param>
public sealed record SessionAnomaly(SessionGuarantee Guarantee, string Summary, IReadOnlyList<Operation> Operations)
{
    /// <summary>Describes the violation in several lines: the summary, and then one indented line for each operation.</summary>
    /// <param name="place">Returns a text to write before an operation, such as its line in a file; by default, there is none.</param>
    /// <param name="time">Formats a time; by default, as a number.</param>
    public IEnumerable<string> Tell(Func<Operation, string>? place = null, Func<long, string>? time = null)
    {
        time ??= static number => $"{number}";
        yield return $"{Summary}:";
        foreach (var operation in Operations) yield return $"  {place?.Invoke(operation)}{Sentence(operation, time)}";
    }

    /// <summary>Describes the violation in one sentence, without a full stop.</summary>
    /// <param name="time">Formats a time; by default, as a number.</param>
    /// <param name="client">Turns a client's number into its name. The default gives names such as <c>client 3</c>.</param>
    public string InOneSentence(Func<long, string>? time = null, Func<long, string>? client = null) =>
        $"{Summary}: {string.Join("; ", Operations.Select(operation => Sentence(operation, time ?? (static number => $"{number}"), client)))}";

    // Returns a text such as: client 2 got "a" from "x" with stamp 10, 20 to 21. The last two numbers are the times of the call and the
    // return.
    private string Sentence(Operation operation, Func<long, string> time, Func<long, string>? client = null)
    {
        string key = OperationText.Quote(operation.Key);
        // Quote shortens a long value, and must keep the part that distinguishes it from the other values in the description.
        string? mostSimilarValue = TextContrast.Closest(operation.Value, Operations.Select(other => other.Value));
        string action = (operation.IsRead, operation.Value) switch
        {
            (true, null) => operation.Version == 0 ? $"found no {key}" : $"found {key} deleted,",
            (true, var value) => $"got {OperationText.Quote(value, mostSimilarValue)} from {key}",
            (_, null) => $"deleted {key}",
            (_, var value) => $"put {OperationText.Quote(value, mostSimilarValue)} in {key}",
        };
        // The stamp is unknown if the client never learned the outcome (IsUncertain). Stamp 0 means that the key was never put.
        string stamp = operation.IsUncertain || operation.Version == 0 ? "" : $" with stamp {operation.Version}";
        string caller = client?.Invoke(operation.Client) ?? $"client {operation.Client}";
        return $"{caller} {action}{stamp}, {OperationText.DescribeTimes(operation, time)}";
    }
}
