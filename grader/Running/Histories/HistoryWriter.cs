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
        // In the sessions model, a client may give up on a put and carry on, and the put can still take effect later. The format expresses
        // that as an operation that never returned.
        if (model == ServiceModel.Sessions && operation.Result == OperationResult.Maybe) operation = operation with { Return = null };
        _json.WriteStartObject();
        _json.WriteNumber("client", operation.Client);
        // Only operations that a lab declares itself have a Name. They have an input instead of a key.
        if (operation.Name is null) _json.WriteString("key", operation.Key);
        _json.WriteString("op", operation.Name ?? OperationText.Name(operation.Kind));
        if (operation.Input is not null) _json.WriteString("input", operation.Input);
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
