using System.Text.Json;
using Labs.Checking;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>Turns the calls of one Jepsen history into operations on keys.</summary>
internal sealed class JepsenOperations(ServiceModel model)
{
    private bool? _hasPairs;

    /// <summary>The models whose operations Jepsen records. It has no versions and no stamps.</summary>
    public static IReadOnlyList<ServiceModel> Models { get; } = [SequentialModel.Register, SequentialModel.Kv];

    /// <summary>Finds the kind of operation that a function stands for; null if the model has none.</summary>
    public static OperationKind? KindOf(ServiceModel model, string? function) =>
        model.Kinds.Cast<OperationKind?>().FirstOrDefault(kind => OperationText.Name(kind.GetValueOrDefault()) == function);

    /// <summary>Returns the operation; null if it certainly had no effect.</summary>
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

        var (key, value) = Split(call, kind, isRead ? call.Result.GetValueOrDefault() : call.Argument);
        var operation = new Operation(call.Process, kind, key, call.Call, call.Return);
        if (kind == OperationKind.Cas)
        {
            if (!IsPair(value)) throw new FormatException("the value of a cas must be [EXPECTED NEW], or [KEY [EXPECTED NEW]]");
            string? expected = JepsenCall.Text(value[0], "the expected value");
            return operation with { Expected = expected, Value = JepsenCall.Text(value[1], "the new value") };
        }

        string? text = JepsenCall.Text(value, "value");
        if (model == SequentialModel.Kv) text ??= isRead ? "" : throw new FormatException("value is nil");
        return operation with { Value = text };
    }

    private static bool IsPair(JsonElement value) => value.ValueKind == JsonValueKind.Array && value.GetArrayLength() == 2;

    // A test with independent keys writes each value as [KEY VALUE].
    private (string Key, JsonElement Value) Split(JepsenCall call, OperationKind kind, JsonElement value)
    {
        if (call.Key is { } key) return (key, value);
        bool isPair = IsPair(value) && (kind != OperationKind.Cas || IsPair(value[1]));
        bool agrees = isPair == (_hasPairs ??= isPair)
            && (!isPair || (IsPair(call.Argument) && JepsenCall.Text(call.Argument[0], "the key") == JepsenCall.Text(value[0], "the key")));
        if (!agrees) throw new FormatException("either all values must be [KEY VALUE], with the same key in invocation and completion, or none");
        return isPair ? (JepsenCall.Text(value[0], "the key") ?? "", value[1]) : ("", value);
    }
}
