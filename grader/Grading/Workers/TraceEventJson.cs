using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Simulation;

namespace Labs.Grader.Grading;

/// <summary>Serializes a trace event as a JSON array without property names, for the reports of a worker process.</summary>
/// <remarks>With the names repeated in every event, the trace of a long run would fill the worker's memory. Values are identified only by
/// position, so <see cref="Write"/> and <see cref="Read"/> must list them in the same order. Add any new property of
/// <see cref="TraceEvent"/> to both methods, and to <c>TraceEventJsonTests</c>. The worker is the same program as the grader, and this
/// JSON is never stored, so the order may change freely.</remarks>
internal sealed class TraceEventJson : JsonConverter<TraceEvent>
{
    public override void Write(Utf8JsonWriter writer, TraceEvent value, JsonSerializerOptions options)
    {
        writer.WriteStartArray();
        writer.WriteNumberValue(value.At.Ticks);
        writer.WriteStringValue(value.Node);
        writer.WriteStringValue(value.Kind);
        writer.WriteStringValue(value.Text);
        writer.WriteStringValue(value.Value);
        writer.WriteStringValue(value.Peer);
        writer.WriteStringValue(value.Type);
        writer.WriteNumberValue((int)value.Variant);
        writer.WriteNumberValue(value.Id);
        writer.WriteNumberValue(value.Iteration);
        writer.WriteNumberValue(value.Cause);
        writer.WriteNumberValue(value.Activity);
        writer.WriteNumberValue(value.Incarnation);
        writer.WriteNumberValue(value.Call);
        writer.WriteNumberValue(value.WrittenIn);
        writer.WriteNumberValue(value.Size);
        // Content is an unsigned 64-bit hash. The casts here and in Read keep all its bits.
        writer.WriteNumberValue((long)value.Content);
        WriteLine(writer, value.Source);
        WriteLine(writer, value.Caller);
        WriteLine(writer, value.Outer);
        WriteNested(writer, value.Operation, options);
        WriteNested(writer, value.Wait, options);
        WriteNested(writer, value.CutOff, options);
        WriteNested(writer, value.State, options);
        writer.WriteEndArray();
    }

    public override TraceEvent Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        // Each Read helper consumes the next value, so the order of the arguments and initializers below matters.
        var at = TimeSpan.FromTicks(ReadNumber(ref reader));
        var traceEvent = new TraceEvent(
            at, Node: ReadText(ref reader) ?? "", Kind: ReadText(ref reader) ?? "", Text: ReadText(ref reader) ?? "")
        {
            Value = ReadText(ref reader),
            Peer = ReadText(ref reader),
            Type = ReadText(ref reader),
            Variant = (EventVariant)ReadNumber(ref reader),
            Id = (int)ReadNumber(ref reader),
            Iteration = ReadNumber(ref reader),
            Cause = (int)ReadNumber(ref reader),
            Activity = (int)ReadNumber(ref reader),
            Incarnation = (int)ReadNumber(ref reader),
            Call = (int)ReadNumber(ref reader),
            WrittenIn = (int)ReadNumber(ref reader),
            Size = ReadNumber(ref reader),
            Content = (ulong)ReadNumber(ref reader),
            Source = ReadLine(ref reader),
            Caller = ReadLine(ref reader),
            Outer = ReadLine(ref reader),
            Operation = ReadNested<OperationDetail>(ref reader, options),
            Wait = ReadNested<WaitDetail>(ref reader, options),
            CutOff = ReadNested<IReadOnlyList<string>>(ref reader, options),
            State = ReadNested<IReadOnlyList<StateValue>>(ref reader, options),
        };
        // A converter must leave the reader on its last token, which is the end of the array.
        reader.Read();
        return traceEvent;
    }

    // A source line takes two elements, its file and its number, or else a single null.
    private static void WriteLine(Utf8JsonWriter writer, SourceLine? line)
    {
        writer.WriteStringValue(line?.File);
        if (line is not null) writer.WriteNumberValue(line.Line);
    }

    private static void WriteNested<T>(Utf8JsonWriter writer, T? nested, JsonSerializerOptions options)
    {
        if (nested is null) writer.WriteNullValue();
        else JsonSerializer.Serialize(writer, nested, options);
    }

    private static long ReadNumber(ref Utf8JsonReader reader)
    {
        reader.Read();
        return reader.GetInt64();
    }

    private static string? ReadText(ref Utf8JsonReader reader)
    {
        reader.Read();
        return reader.GetString();
    }

    private static SourceLine? ReadLine(ref Utf8JsonReader reader)
    {
        string? file = ReadText(ref reader);
        return file is null ? null : new SourceLine(file, (int)ReadNumber(ref reader));
    }

    private static T? ReadNested<T>(ref Utf8JsonReader reader, JsonSerializerOptions options)
    {
        reader.Read();
        return reader.TokenType == JsonTokenType.Null ? default : JsonSerializer.Deserialize<T>(ref reader, options);
    }
}
