using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>Recognizes a history from the testing tool Jepsen, and pairs its events into the calls that our checkers work with.</summary>
/// <remarks>
/// <para>Jepsen writes two events for each call. The first has the type <c>invoke</c>. The next event of the same process (client)
/// completes the call, with the type <c>ok</c> (it took effect), <c>fail</c> (it had no effect) or <c>info</c> (its outcome is unknown).
/// Events of the process <c>nemesis</c>, Jepsen's fault injector, are ignored.</para>
/// <para>The file is in EDN (Clojure's notation) or JSON. An event in EDN looks like <c>{:process 0, :type :ok, :f :read, :value 3}</c>,
/// where <c>f</c> is the function that was called. The <see cref="EventReader"/> turns each event into a JSON object.</para>
/// <para>An instance reads through the file only once. After <see cref="Model"/> or <see cref="Calls"/>, get a new one from
/// <see cref="Of"/>.</para>
/// </remarks>
internal sealed partial class JepsenHistory
{
    // How much of the file's start is examined to recognize EDN.
    private const int DetectionBytes = 4096;

    private readonly HistoryText _text;
    private readonly EventReader _reader;
    private readonly Dictionary<long, JepsenCall> _pendingByProcess = [];
    private long _eventTime = -1;

    private JepsenHistory(HistoryText text, EventReader reader) => (_text, _reader) = (text, reader);

    /// <summary>Begins to read a history; returns null if it is not one of Jepsen's.</summary>
    public static JepsenHistory? Of(HistoryText text)
    {
        string start = Encoding.UTF8.GetString(text.Content.Span[..Math.Min(text.Content.Length, DetectionBytes)]);
        if (EdnStart().IsMatch(start)) return new JepsenHistory(text, new EdnEventReader(text.Content));
        try
        {
            // Our own format is JSON too, but its lines have a field "call".
            bool isJepsen = new JsonEventReader(text.Content).Next() is { } first
                && first.TryGetProperty("process", out _) && !first.TryGetProperty("call", out _);
            return isJepsen ? new JepsenHistory(text, new JsonEventReader(text.Content)) : null;
        }
        catch (Exception error) when (error is FormatException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Infers which model (specification) to check the history against, and returns its name; null if no model fits.</summary>
    /// <remarks>The function of the first of the <see cref="Calls"/> decides. For example, <c>read</c> means a register, <c>get</c> a
    /// key/value store, and <c>txn</c> or no function at all means transactions on lists.</remarks>
    /// <exception cref="InputException">The history is invalid.</exception>
    public string? Model() => Calls(CancellationToken.None).FirstOrDefault() switch
    {
        null => null,
        { Function: null or "txn" } => ListAppendHistory.ModelName,
        var call => JepsenOperations.Models.FirstOrDefault(model => JepsenOperations.KindOf(model, call.Function) is not null)?.Name,
    };

    /// <summary>Lazily reads the calls in the order of their completion, followed by the calls that were never completed.</summary>
    /// <exception cref="InputException">The history is invalid.</exception>
    public IEnumerable<JepsenCall> Calls(CancellationToken cancel)
    {
        while (Next(cancel) is { } call) yield return call;
        foreach (var call in _pendingByProcess.Values.OrderBy(call => call.Call)) yield return call;
    }

    // Returns an undefined element if the field is missing.
    private static JsonElement Field(JsonElement map, string name) =>
        map.EnumerateObject().Count(field => field.NameEquals(name)) > 1 ? throw new FormatException($"the field '{name}' occurs twice")
        : map.TryGetProperty(name, out var value) ? value : default;

    private static string? Text(JsonElement map, string name) => JepsenCall.Text(Field(map, name), name);

    private static long? Number(JsonElement map, string name) =>
        Field(map, name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt64(out long number) ? number : null;

    // Reads events until one completes a call, and returns that call; null at the end of the file.
    private JepsenCall? Next(CancellationToken cancel)
    {
        try
        {
            while (_reader.Next() is { } map)
            {
                cancel.ThrowIfCancellationRequested();
                if (ApplyEvent(map) is { } call) return call;
            }

            return null;
        }
        catch (FormatException error)
        {
            throw _text.ErrorAt(_reader.Line, error.Message);
        }
        catch (InvalidOperationException)
        {
            throw _text.ErrorAt(_reader.Line, "the name of a field is not valid text; save the file as UTF-8");
        }
    }

    // Returns the call that the event completes, or null if it completes none.
    private JepsenCall? ApplyEvent(JsonElement map)
    {
        // The checkers order operations by time. But in Jepsen's files the order of the events counts, and times may be missing or out of
        // order. So raise each time above the previous one. The cap leaves room to do that without overflow.
        _eventTime = Math.Max(_eventTime + 1, Math.Min(Number(map, "time") ?? 0, long.MaxValue / 2));
        if (Text(map, "process") == "nemesis") return null;
        long process = Number(map, "process") ?? throw new FormatException("process must be a whole number, or nemesis");
        string type = Text(map, "type") ?? throw new FormatException("type is missing");
        if (type == "invoke")
        {
            var call = new JepsenCall(_reader.Line, process, Text(map, "f"), Text(map, "key"), Field(map, "value"), _eventTime);
            return _pendingByProcess.TryAdd(process, call) ? null : throw new FormatException(
                $"process {process} invokes an operation before the one in line {_pendingByProcess[process].Line} has completed; add its ok, fail or info");
        }

        if (type is not ("ok" or "fail" or "info"))
            throw new FormatException($"unknown type '{PlainText.Line(type, HistoryLine.ShownMax)}'; choose from invoke, ok, fail, info");
        if (!_pendingByProcess.Remove(process, out var pending))
            return type == "info" ? null : throw new FormatException($"process {process} completes an operation that it has not invoked; add its invoke");
        if (Text(map, "f") is { } function && function != pending.Function)
            throw new FormatException($"process {process} completes a different function from the one that it invoked in line {pending.Line}");
        // A call with an unknown outcome gets no Return, because it may still take effect. A failed call gets a Return, but no Result.
        return type == "info" ? pending : pending with { Return = _eventTime, Result = type == "ok" ? Field(map, "value") : null };
    }

    // Matches the beginnings that mark a file as EDN, because our own format can't have them. The last three may follow a '['.
    //   (         a list in parentheses
    //   []        an empty list
    //   ; or #_   a comment
    //   #name{    a tagged map
    //   {:        a map that begins with a keyword
    [GeneratedRegex(@"\A\s*(?:\(|\[\s*\]|(?:\[\s*)?(?:;|#_|#[\w.:/-]+\s*\{|\{\s*:))", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex EdnStart();
}
