using System.Text.Json;
using Labs.Checking;

namespace Labs.Grader.Running;

/// <summary>Writes clients' operations to a stream, one JSON object per line, so that the history can be checked afterwards.</summary>
/// <remarks><see cref="HistoryFile"/> must be able to read the output, whose fields are described in
/// <c>framework/Labs.Checking/HISTORIES.md</c>. There is no header: the first operation also names the format and the model. The writer
/// owns the stream.</remarks>
internal sealed class HistoryWriter(Stream stream, ServiceModel model) : IDisposable
{
    private readonly Utf8JsonWriter _json = new(stream);
    private bool _hasWrittenFirstLine;

    /// <summary>Writes an operation as one line.</summary>
    public void Write(Operation operation)
    {
        // In the file, the result "maybe" means that a put took effect before it returned, or never will. But in the sessions model (a
        // weakly consistent store), a put that its client gave up on can still take effect later. So write it as one that never returned.
        if (model == ServiceModel.Sessions && operation.Result == OperationResult.Maybe) operation = operation with { Return = null };
        _json.WriteStartObject();
        _json.WriteNumber("client", operation.Client);
        // A built-in operation, such as put, has a Kind and a Key. An operation that a lab declares has a Name and an Input instead.
        if (operation.Name is null) _json.WriteString("key", operation.Key);
        _json.WriteString("op", operation.Name ?? OperationText.Name(operation.Kind));
        if (operation.Input is not null) _json.WriteString("input", operation.Input);
        // Value is what a write wrote, or what a read returned. So a read that never returned has none.
        if (!operation.IsRead || operation.Return is not null) _json.WriteString("value", operation.Value);
        if (operation.Kind == OperationKind.Cas) _json.WriteString("expected", operation.Expected);
        if (model == SequentialModel.VersionedKv || model == ServiceModel.Sessions) _json.WriteNumber("version", operation.Version);
        _json.WriteNumber("call", operation.Call);
        if (!_hasWrittenFirstLine) _json.WriteString("format", HistoryText.Format);
        if (!_hasWrittenFirstLine) _json.WriteString("model", model.Name);
        _hasWrittenFirstLine = true;
        if (operation.Return is { } returned)
        {
            _json.WriteNumber("return", returned);
            // For a compare-and-set, "ok" says whether the comparison succeeded. For other operations, a missing "result" means success.
            if (operation.Kind == OperationKind.Cas) _json.WriteBoolean("ok", operation.Result == OperationResult.Ok);
            else if (operation.Result != OperationResult.Ok) _json.WriteString("result", OperationText.Name(operation.Result));
        }

        _json.WriteEndObject();
        _json.Flush();
        // A Utf8JsonWriter accepts only one top-level value, unless it is reset.
        _json.Reset();
        stream.WriteByte((byte)'\n');
    }

    public void Dispose()
    {
        _json.Dispose();
        stream.Dispose();
    }
}
