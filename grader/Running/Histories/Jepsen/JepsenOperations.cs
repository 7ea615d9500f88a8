using System.Text.Json;
using Labs.Checking;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>Converts the calls in a history from the testing tool Jepsen into operations for the linearizability checker.</summary>
/// <remarks>
/// <para>A call has a function, such as <c>read</c>, <c>write</c> or <c>cas</c> (compare-and-set), and up to two values: the
/// <c>Argument</c> of its invocation and, if it succeeded, the <c>Result</c> of its completion. A read's value is in the result, and any
/// other call's in the argument. <c>Return</c> is null if the outcome is unknown.</para>
/// <para>Use a new instance for each history, because an instance remembers how the history writes its keys.</para>
/// </remarks>
/// <param name="model">The specification against which the history will be checked.</param>
internal sealed class JepsenOperations(ServiceModel model)
{
    // Whether this history writes its values as [KEY VALUE]; null until the first value has decided it.
    private bool? _valuesIncludeKeys;

    /// <summary>The key/value models that can check such a history. The others need versions, which Jepsen doesn't record.</summary>
    public static IReadOnlyList<ServiceModel> Models { get; } = [SequentialModel.Register, SequentialModel.Kv];

    /// <summary>Finds the model's kind of operation that has the same name as a Jepsen function; null if there is none.</summary>
    public static OperationKind? KindOf(ServiceModel model, string? function) =>
        model.Kinds.Cast<OperationKind?>().FirstOrDefault(kind => OperationText.Name(kind.GetValueOrDefault()) == function);

    /// <summary>Converts a call; returns null for a failed call or a read without a result, which can't affect the verdict.</summary>
    /// <exception cref="FormatException">The call doesn't fit the model.</exception>
    public Operation? Read(JepsenCall call)
    {
        if (!Models.Contains(model))
            throw new FormatException($"a history from Jepsen can't be checked as {model.Name}; choose from register, kv, {ListAppendHistory.ModelName}");
        var kind = KindOf(model, call.Function) ?? throw new FormatException(
            $"{model.Name} has no function '{PlainText.Line(call.Function ?? "nil", HistoryLine.ShownMax)}'; "
            + $"it has {string.Join(", ", model.Kinds.Select(OperationText.Name))}");
        bool isRead = kind.IsRead();
        if (call.HasFailed || (isRead && call.Return is null)) return null;

        var (key, value) = SplitKeyAndValue(call, kind, isRead ? call.Result.GetValueOrDefault() : call.Argument);
        var operation = new Operation(call.Process, kind, key, call.Call, call.Return);
        if (kind == OperationKind.Cas)
        {
            if (!IsPair(value)) throw new FormatException("the value of a cas must be [EXPECTED NEW], or [KEY [EXPECTED NEW]]");
            string? expected = JepsenCall.Text(value[0], "the expected value");
            return operation with { Expected = expected, Value = JepsenCall.Text(value[1], "the new value") };
        }

        string? text = JepsenCall.Text(value, "value");
        // In the kv model, a missing key reads as the empty string, and nil can't be written.
        if (model == SequentialModel.Kv) text ??= isRead ? "" : throw new FormatException("value is nil");
        return operation with { Value = text };
    }

    private static bool IsPair(JsonElement value) => value.ValueKind == JsonValueKind.Array && value.GetArrayLength() == 2;

    // A history gives its keys in one of three ways:
    // - in a field "key";
    // - by writing each value as [KEY VALUE], as Jepsen's tests with independent keys do;
    // - not at all. It then has a single key, for which the empty string stands.
    private (string Key, JsonElement Value) SplitKeyAndValue(JepsenCall call, OperationKind kind, JsonElement value)
    {
        if (call.Key is { } key) return (key, value);
        // The value of a compare-and-set is a pair anyway, [EXPECTED NEW]. With a key, it is [KEY [EXPECTED NEW]].
        bool includesKey = IsPair(value) && (kind != OperationKind.Cas || IsPair(value[1]));
        // The first value decides the form, and all later values must have it too. Also, the key in a read's result must be the key that
        // the read asked for.
        bool isConsistent = includesKey == (_valuesIncludeKeys ??= includesKey)
            && (!includesKey
                || (IsPair(call.Argument) && JepsenCall.Text(call.Argument[0], "the key") == JepsenCall.Text(value[0], "the key")));
        if (!isConsistent)
            throw new FormatException("either all values must be [KEY VALUE], with the same key in invocation and completion, or none");
        return includesKey ? (JepsenCall.Text(value[0], "the key") ?? "", value[1]) : ("", value);
    }
}
