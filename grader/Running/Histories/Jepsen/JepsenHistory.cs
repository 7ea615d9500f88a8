using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>A history as Jepsen writes it, with one event for each invocation and another for its completion.</summary>
internal sealed partial class JepsenHistory
{
    private const int StartBytes = 4096;

    private readonly HistoryText _text;
    private readonly EventReader _reader;
    private readonly Dictionary<long, JepsenCall> _open = [];
    private long _now = -1;

    private JepsenHistory(HistoryText text, EventReader reader) => (_text, _reader) = (text, reader);

    /// <summary>Begins to read a history; returns null if it is not one of Jepsen's.</summary>
    public static JepsenHistory? Of(HistoryText text)
    {
        string start = Encoding.UTF8.GetString(text.Content.Span[..Math.Min(text.Content.Length, StartBytes)]);
        if (EdnStart().IsMatch(start)) return new JepsenHistory(text, new EdnEventReader(text.Content));
        try
        {
            bool isJepsen = new JsonEventReader(text.Content).Next() is { } first
                && first.TryGetProperty("process", out _) && !first.TryGetProperty("call", out _);
            return isJepsen ? new JepsenHistory(text, new JsonEventReader(text.Content)) : null;
        }
        catch (Exception error) when (error is FormatException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Finds the model that has the function of the first call; null if there is none.</summary>
    /// <exception cref="InputException">The history is invalid.</exception>
    public string? Model() => Calls(CancellationToken.None).FirstOrDefault() switch
    {
        null => null,
        { Function: null or "txn" } => ListAppendHistory.ModelName,
        var call => JepsenOperations.Models.FirstOrDefault(model => JepsenOperations.KindOf(model, call.Function) is not null)?.Name,
    };

    /// <summary>Reads the calls of all clients.</summary>
    /// <exception cref="InputException">The history is invalid.</exception>
    public IEnumerable<JepsenCall> Calls(CancellationToken cancel)
    {
        while (Next(cancel) is { } call) yield return call;
        foreach (var call in _open.Values.OrderBy(call => call.Call)) yield return call;
    }

    private static JsonElement Field(JsonElement map, string name) =>
        map.EnumerateObject().Count(field => field.NameEquals(name)) > 1 ? throw new FormatException($"the field '{name}' occurs twice")
        : map.TryGetProperty(name, out var value) ? value : default;

    private static string? Text(JsonElement map, string name) => JepsenCall.Text(Field(map, name), name);

    private static long? Number(JsonElement map, string name) =>
        Field(map, name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt64(out long number) ? number : null;

    private JepsenCall? Next(CancellationToken cancel)
    {
        try
        {
            while (_reader.Next() is { } map)
            {
                cancel.ThrowIfCancellationRequested();
                if (Take(map) is { } call) return call;
            }

            return null;
        }
        catch (FormatException error)
        {
            throw _text.Mistake(_reader.Line, error.Message);
        }
        catch (InvalidOperationException)
        {
            throw _text.Mistake(_reader.Line, "the name of a field is not valid text; save the file as UTF-8");
        }
    }

    // Returns the call that this event completes.
    private JepsenCall? Take(JsonElement map)
    {
        // The order of the events counts. Their times may be missing or out of order, and are used only where they agree with it.
        _now = Math.Max(_now + 1, Math.Min(Number(map, "time") ?? 0, long.MaxValue / 2));
        if (Text(map, "process") == "nemesis") return null;
        long process = Number(map, "process") ?? throw new FormatException("process must be a whole number, or nemesis");
        string type = Text(map, "type") ?? throw new FormatException("type is missing");
        if (type == "invoke")
        {
            var call = new JepsenCall(_reader.Line, process, Text(map, "f"), Text(map, "key"), Field(map, "value"), _now);
            return _open.TryAdd(process, call) ? null : throw new FormatException(
                $"process {process} invokes an operation before the one in line {_open[process].Line} has completed; add its ok, fail or info");
        }

        if (type is not ("ok" or "fail" or "info"))
            throw new FormatException($"unknown type '{PlainText.Line(type, HistoryLine.ShownMax)}'; choose from invoke, ok, fail, info");
        if (!_open.Remove(process, out var open))
            return type == "info" ? null : throw new FormatException($"process {process} completes an operation that it has not invoked; add its invoke");
        if (Text(map, "f") is { } function && function != open.Function)
            throw new FormatException($"process {process} completes a different function from the one that it invoked in line {open.Line}");
        return type == "info" ? open : open with { Return = _now, Result = type == "ok" ? Field(map, "value") : null };
    }

    // A comment, a list, a tagged map, or a map whose first key is a keyword.
    [GeneratedRegex(@"\A\s*(?:\(|\[\s*\]|(?:\[\s*)?(?:;|#_|#[\w.:/-]+\s*\{|\{\s*:))", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex EdnStart();
}
