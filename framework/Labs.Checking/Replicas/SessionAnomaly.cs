namespace Labs.Checking.Replicas;

/// <summary>A violation of a session guarantee in a history.</summary>
/// <param name="Summary">The problem, in one sentence without a full stop.</param>
/// <param name="Operations">The operations that show it, in the order in which they matter.</param>
public sealed record SessionAnomaly(SessionGuarantee Guarantee, string Summary, IReadOnlyList<Operation> Operations)
{
    /// <summary>Describes the violation in lines: the summary, then the operations.</summary>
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
    /// <param name="client">Returns the name of a client by its number; by default, such as <c>client 3</c>.</param>
    public string InOneSentence(Func<long, string>? time = null, Func<long, string>? client = null) =>
        $"{Summary}: {string.Join("; ", Operations.Select(operation => Sentence(operation, time ?? (static number => $"{number}"), client)))}";

    private string Sentence(Operation operation, Func<long, string> time, Func<long, string>? client = null)
    {
        string key = OperationText.Quote(operation.Key);
        string? beside = TextContrast.Closest(operation.Value, Operations.Select(other => other.Value));
        string action = (operation.IsRead, operation.Value) switch
        {
            (true, null) => $"found no {key}",
            (true, var value) => $"got {OperationText.Quote(value, beside)} from {key}",
            (_, null) => $"deleted {key}",
            (_, var value) => $"put {OperationText.Quote(value, beside)} in {key}",
        };
        string stamp = operation.IsUncertain || operation.Version == 0 ? "" : $" with stamp {operation.Version}";
        return $"{client?.Invoke(operation.Client) ?? $"client {operation.Client}"} {action}{stamp}, {OperationText.Span(operation, time)}";
    }
}
