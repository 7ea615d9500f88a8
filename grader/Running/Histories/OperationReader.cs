using Labs.Checking;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>Parses the operation in a line of a history.</summary>
/// <remarks>
/// <para>Every line needs <c>client</c>, <c>op</c> and <c>call</c>. Without <c>return</c>, the operation never returned. Every write needs
/// a <c>value</c>, and so does a read that returned, unless its result is <c>no-key</c>. The models differ as follows.</para>
/// <list type="bullet">
/// <item>A register needs no <c>key</c>, and its value may be null. A cas needs <c>expected</c>, and <c>ok</c> is false if it
/// failed.</item>
/// <item>Plain keys: a get of null means the empty text.</item>
/// <item>Versioned keys: each put and each successful get needs a <c>version</c>. Only this model has a <c>result</c> other than ok.</item>
/// <item>Sessions: each operation that returned needs its stamp, which is written as <c>version</c>. A value may be null.</item>
/// </list>
/// </remarks>
internal sealed class OperationReader(ServiceModel model, HistoryLine line)
{
    private static readonly Dictionary<string, OperationResult> Results =
        new[] { OperationResult.Ok, OperationResult.Version, OperationResult.NoKey, OperationResult.Maybe }
            .ToDictionary(OperationText.Name);

    private bool HasVersions => model == SequentialModel.VersionedKv;

    private bool HasStamps => model == ServiceModel.Sessions;

    private bool HasReturned => line.Text("return") is not null;

    /// <summary>Parses the operation.</summary>
    /// <exception cref="FormatException">A field is missing, or has an invalid value.</exception>
    public Operation Read()
    {
        var kind = Kind();

        // The result's fields must be valid even if the operation never returned, and so has no result.
        var writtenResult = Result(kind);
        var result = HasReturned ? writtenResult : OperationResult.Ok;
        return new Operation(line.Required("client"), kind, Key(), line.Required("call"), line.Number("return"))
        {
            Value = Value(kind, result),
            Expected = Expected(kind),
            Version = Version(kind, result),
            Result = result,
        };
    }

    private OperationKind Kind()
    {
        string name = line.Text("op") ?? throw new FormatException("op is missing");
        foreach (var kind in model.Kinds)
        {
            if (OperationText.Name(kind) == name) return kind;
        }

        string shown = PlainText.Line(name, HistoryLine.ShownMax);
        throw new FormatException($"{model.Name} has no op '{shown}'; {Nearest.Hint(shown, model.Kinds.Select(OperationText.Name))}");
    }

    private string Key() =>
        line.Text("key") ?? (model == SequentialModel.Register ? "" : throw new FormatException("key is missing"));

    private string? Value(OperationKind kind, OperationResult result)
    {
        bool isRead = kind.IsRead();
        if (isRead && (!HasReturned || result == OperationResult.NoKey)) return null;
        if (!line.Has("value")) throw new FormatException(isRead ? "value is missing, although the operation returned" : "value is missing");
        if (line.Text("value") is { } value) return value;
        if (model == SequentialModel.Register || HasStamps) return null;
        // Without versions, reading a missing key returns an empty text.
        return kind == OperationKind.Get && !HasVersions ? "" : throw new FormatException("value is null");
    }

    private string? Expected(OperationKind kind) => kind != OperationKind.Cas || line.Has("expected")
        ? line.Text("expected")
        : throw new FormatException("expected is missing");

    private long Version(OperationKind kind, OperationResult result)
    {
        bool isSentByClient = HasVersions && kind == OperationKind.Put;
        bool isInAnswer = (HasVersions || HasStamps) && HasReturned && result == OperationResult.Ok;
        return isSentByClient || isInAnswer ? line.Required("version") : 0;
    }

    // Combines the fields "result" and "ok", either of which may be missing.
    private OperationResult Result(OperationKind kind)
    {
        var named = ResultField();
        if (line.Text("ok") is not "false") return named ?? OperationResult.Ok;
        if (named == OperationResult.Ok) throw new FormatException("ok is false, but the result is 'ok'; remove the wrong one");
        if (kind == OperationKind.Cas) return OperationResult.Refused;
        if (named is { } result) return result;
        if (!HasReturned) return OperationResult.Ok;
        throw new FormatException(HasVersions
            ? $"ok is false; add the result of the {OperationText.Name(kind)}: no-key, version or maybe"
            : $"ok can't be false for a {OperationText.Name(kind)}; remove the line if the operation certainly did not happen, or remove return if that is unknown");
    }

    private OperationResult? ResultField()
    {
        if (line.Text("result") is not { } name) return null;
        string shown = PlainText.Line(name, HistoryLine.ShownMax);
        if (!Results.TryGetValue(name, out var result))
            throw new FormatException($"unknown result '{shown}'; {Nearest.Hint(shown, Results.Keys)}");
        return HasVersions || result == OperationResult.Ok
            ? result
            : throw new FormatException($"{model.Name} has no result '{shown}', only 'ok'");
    }
}
