using Labs.Checking;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>Turns a line of a history file into an <see cref="Operation"/> of a built-in model, and rejects missing or contradictory
/// fields.</summary>
/// <remarks>
/// <para>An example line is <c>{"client":0,"key":"x","op":"put","value":"a","call":10,"return":25}</c>. Every line needs <c>client</c>,
/// <c>op</c> and <c>call</c>. Without <c>return</c>, the operation never returned. Every write needs a <c>value</c>, and so does a read
/// that returned, unless its result is <c>no-key</c>. The models differ as follows.</para>
/// <list type="bullet">
/// <item><c>register</c>: the <c>key</c> is optional, and a value may be null. A compare-and-set (cas) needs <c>expected</c>, and its
/// <c>ok</c> is false if the comparison failed.</item>
/// <item><c>kv</c>: a get with the value null has read the empty string.</item>
/// <item><c>versioned-kv</c>: each put and each successful get needs a <c>version</c>. Only this model allows a <c>result</c> other than
/// <c>ok</c>: <c>no-key</c> (the key doesn't exist), <c>version</c> (the put named the wrong one), or <c>maybe</c> (the client can't
/// tell whether the put took effect).</item>
/// <item><c>sessions</c>: each operation that returned needs a <c>version</c>, which orders the puts to a key. A value may be null.</item>
/// </list>
/// <para>Keep these rules in step with <c>framework/Labs.Checking/HISTORIES.md</c>.</para>
/// </remarks>
internal sealed class OperationReader(ServiceModel model, HistoryLine line)
{
    private static readonly Dictionary<string, OperationResult> ResultsByName =
        new[] { OperationResult.Ok, OperationResult.Version, OperationResult.NoKey, OperationResult.Maybe }
            .ToDictionary(OperationText.Name);

    private bool IsVersionedKv => model == SequentialModel.VersionedKv;

    private bool IsSessions => model == ServiceModel.Sessions;

    private bool HasReturned => line.Text("return") is not null;

    /// <summary>Parses the operation.</summary>
    /// <exception cref="FormatException">A field is missing, or has an invalid value.</exception>
    public Operation Read()
    {
        var kind = Kind();

        // An operation that never returned has no result, so it gets Ok as a placeholder. Its result fields are validated anyway.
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
        throw new FormatException($"{model.Name} has no op '{shown}'; {DidYouMean.Hint(shown, model.Kinds.Select(OperationText.Name))}");
    }

    private string Key() =>
        line.Text("key") ?? (model == SequentialModel.Register ? "" : throw new FormatException("key is missing"));

    private string? Value(OperationKind kind, OperationResult result)
    {
        bool isRead = kind.IsRead();
        if (isRead && (!HasReturned || result == OperationResult.NoKey)) return null;
        // Has is true even for "value":null. Text returns null both for that and for a missing field.
        if (!line.Has("value")) throw new FormatException(isRead ? "value is missing, although the operation returned" : "value is missing");
        if (line.Text("value") is { } value) return value;
        if (model == SequentialModel.Register || IsSessions) return null;
        // In the kv model, a missing key reads as the empty string. In versioned-kv, it has the result no-key instead.
        return kind == OperationKind.Get && !IsVersionedKv ? "" : throw new FormatException("value is null");
    }

    private string? Expected(OperationKind kind) => kind != OperationKind.Cas || line.Has("expected")
        ? line.Text("expected")
        : throw new FormatException("expected is missing");

    private long Version(OperationKind kind, OperationResult result)
    {
        // A versioned put names the version to replace, so its version is known even without a reply. Any other version is part of a
        // successful reply.
        bool isSentByClient = IsVersionedKv && kind == OperationKind.Put;
        bool isInReply = (IsVersionedKv || IsSessions) && HasReturned && result == OperationResult.Ok;
        return isSentByClient || isInReply ? line.Required("version") : 0;
    }

    // Combines the optional fields "result" and "ok". Both default to success. "ok":false means:
    // - for a cas, that the comparison failed (Refused);
    // - for another operation, that it failed in some way. If the operation returned, "result" must then say how.
    private OperationResult Result(OperationKind kind)
    {
        var namedResult = ResultField();
        if (line.Text("ok") is not "false") return namedResult ?? OperationResult.Ok;
        if (namedResult == OperationResult.Ok) throw new FormatException("ok is false, but the result is 'ok'; remove the wrong one");
        if (kind == OperationKind.Cas) return OperationResult.Refused;
        if (namedResult is { } result) return result;
        if (!HasReturned) return OperationResult.Ok;
        throw new FormatException(IsVersionedKv
            ? $"ok is false; add the result of the {OperationText.Name(kind)}: no-key, version or maybe"
            : $"ok can't be false for a {OperationText.Name(kind)}; remove the line if the operation certainly did not happen, or remove return if that is unknown");
    }

    private OperationResult? ResultField()
    {
        if (line.Text("result") is not { } name) return null;
        string shown = PlainText.Line(name, HistoryLine.ShownMax);
        if (!ResultsByName.TryGetValue(name, out var result))
            throw new FormatException($"unknown result '{shown}'; {DidYouMean.Hint(shown, ResultsByName.Keys)}");
        return IsVersionedKv || result == OperationResult.Ok
            ? result
            : throw new FormatException($"{model.Name} has no result '{shown}', only 'ok'");
    }
}
