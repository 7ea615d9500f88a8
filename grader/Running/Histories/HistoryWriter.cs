using System.Text.Json;
using Labs.Checking;

namespace Labs.Grader.Running;

/// <summary>Writes a history in the format that <see cref="HistoryFile"/> reads.</summary>
internal sealed class HistoryWriter(Stream stream, ServiceModel model) : IDisposable
{
    private readonly Utf8JsonWriter _json = new(stream);
    private bool _hasModel;

    /// <summary>Writes an operation as one line.</summary>
    public void Write(Operation operation)
    {
        // A session continues after a put without an answer, but the put may still be done later.
        if (model == ServiceModel.Sessions && operation.Result == OperationResult.Maybe) operation = operation with { Return = null };
        _json.WriteStartObject();
        _json.WriteNumber("client", operation.Client);
        if (operation.Name is null) _json.WriteString("key", operation.Key);
        _json.WriteString("op", operation.Name ?? OperationText.Name(operation.Kind));
        if (operation.Input is not null) _json.WriteString("input", operation.Input);
        if (!operation.IsRead || operation.Return is not null) _json.WriteString("value", operation.Value);
        if (operation.Kind == OperationKind.Cas) _json.WriteString("expected", operation.Expected);
        if (model == SequentialModel.VersionedKv || model == ServiceModel.Sessions) _json.WriteNumber("version", operation.Version);
        _json.WriteNumber("call", operation.Call);
        if (!_hasModel) _json.WriteString("format", HistoryText.Format);
        if (!_hasModel) _json.WriteString("model", model.Name);
        _hasModel = true;
        if (operation.Return is { } returned)
        {
            _json.WriteNumber("return", returned);
            if (operation.Kind == OperationKind.Cas) _json.WriteBoolean("ok", operation.Result == OperationResult.Ok);
            else if (operation.Result != OperationResult.Ok) _json.WriteString("result", OperationText.Name(operation.Result));
        }

        _json.WriteEndObject();
        _json.Flush();
        _json.Reset();
        stream.WriteByte((byte)'\n');
    }

    public void Dispose()
    {
        _json.Dispose();
        stream.Dispose();
    }
}
