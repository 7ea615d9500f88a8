using System.Text.Json;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the data of a run for the script of its page. Columns and unique texts make it small and fast to read.</summary>
/// <param name="page">The page.</param>
internal sealed class RunData(RunPage page)
{
    private const int StoryMax = 200;

    private readonly Dictionary<string, int> _texts = new(StringComparer.Ordinal) { [""] = 0 };

    /// <summary>Returns the sentences of a run's story. Single messages and operations are included only if the run was shrunk.</summary>
    public static IReadOnlyList<StorySentence> StoryOf(RunResult run)
    {
        var all = Story.Sentences(run);
        if (all.Count > StoryMax / 4)
            all = [.. all.Where(sentence => !sentence.IsNoise)];
        return [.. all.Skip(all.Count - StoryMax)];
    }

    /// <summary>Writes the data.</summary>
    public void Write(Utf8JsonWriter json)
    {
        var (run, events) = (page.Result.Run, page.Result.Run.Trace);
        json.WriteStartObject();
        json.WriteString("title", page.Title);
        string verdict = run.Failure is { } failure ? FailureReport.Word(failure.Kind) : $"{page.Result.Verdict}".ToLowerInvariant();
        json.WriteString("verdict", verdict);
        var code = new SourceExcerpts(page);
        var violation = (run.Failure?.Violation ?? new Violation(run.Inconclusive ?? "")).WithTexts(code.WithPaths);
        json.WriteString("reason", (violation.Cause ?? violation).Text);
        json.WriteString("after", violation.Cause is null ? "" : violation.Text);
        json.WriteString("see", violation.FirstSection() ?? "");
        json.WriteString("topic", $"{violation.Topic}");
        json.WriteString("details", code.WithPaths(run.Failure?.Details ?? ""));
        Write(json, "hint", page.SourceFolder is { } folder ? HandoutSection.For(violation.FirstSection(), folder) : []);
        json.WriteString("console", page.Result.Console);
        json.WriteString("hash", run.TraceHash.ToString("x16"));
        json.WriteString("without", page.Passing?.Without ?? "");
        Write(json, "replays", page.Replays);
        json.WriteStartArray("story");
        foreach (var sentence in StoryOf(run))
        {
            json.WriteNumberValue(sentence.Event);
            json.WriteNumberValue(sentence.At.TotalSeconds);
            json.WriteStringValue(code.WithPaths(sentence.Text));
        }

        json.WriteEndArray();
        json.WriteNumber("first", events.Count == 0 ? 1 : events[0].Id);
        // Times are written as differences, because small numbers take less space.
        long before = 0;
        Write(json, "at", events, happened => -before + (before = happened.At.Ticks));
        Write(json, "node", events, happened => TextOf(happened.Node));
        Write(json, "kind", events, happened => TextOf(happened.Kind));
        Write(json, "text", events, happened => TextOf(ShortText(happened)));
        Write(json, "cause", events, happened => happened.Cause == 0 ? 0 : happened.Id - happened.Cause);
        Write(json, "call", events, happened => happened.Call == 0 ? -1 : happened.Id - happened.Call);
        Write(json, "peer", events, happened => TextOf(happened.Peer ?? ""));
        Write(json, "type", events, happened => TextOf(happened.Type ?? ""));
        var repeated = RepeatedCalls.In(events);
        Write(json, "repeated", events, happened => repeated.Contains(happened.Id) ? 1 : 0);
        // Only a budget needs the sizes.
        bool isBudget = run.Failure is { Kind: FailureKind.Budget };
        Write(json, "size", events, happened => isBudget ? happened.Size : 0);
        Write(json, "source", events, happened => code.NumberOf(happened.Source));
        Write(json, "caller", events, happened => code.NumberOf(happened.Caller));
        WriteStall(json, run, code);
        code.Write(json, "code");
        WriteState(json, events);
        Write(json, "texts", _texts.Keys.Select(code.WithPaths));
        json.WriteEndObject();
    }

    private static void WriteStall(Utf8JsonWriter json, RunResult run, SourceExcerpts code)
    {
        json.WriteStartArray("clues");
        foreach (var clue in Stall.In(run)?.Clues ?? [])
        {
            json.WriteStartObject();
            json.WriteString("text", clue.Text);
            json.WriteNumber("event", clue.Event.Id - run.Trace[0].Id);
            json.WriteNumber("source", code.NumberOf(clue.Source));
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    // Writes the event's number and the count of values, then the name, text and role of each value.
    private void WriteState(Utf8JsonWriter json, IReadOnlyList<TraceEvent> events)
    {
        json.WriteStartArray("state");
        for (int i = 0; i < events.Count; i++)
        {
            if (events[i].State is not { } state)
                continue;
            json.WriteNumberValue(i);
            json.WriteNumberValue(state.Count);
            foreach (var value in state)
            {
                json.WriteNumberValue(TextOf(value.Name));
                json.WriteNumberValue(TextOf(value.Text));
                json.WriteNumberValue((int)value.Role);
            }
        }

        json.WriteEndArray();
    }

    // Shortens messages, so that most of them fit into their row.
    private static string ShortText(TraceEvent happened) => happened.Peer is null && happened.Kind is not ("save" or "call")
        ? happened.Text
        : MessageText.Compact(MessageText.WithoutPeer(happened));

    private int TextOf(string text)
    {
        if (!_texts.TryGetValue(text, out int number))
            _texts.Add(text, number = _texts.Count);
        return number;
    }

    private static void Write(Utf8JsonWriter json, string name, IReadOnlyList<TraceEvent> events, Func<TraceEvent, long> value)
    {
        json.WriteStartArray(name);
        foreach (var happened in events)
            json.WriteNumberValue(value(happened));
        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, string name, IEnumerable<string> texts)
    {
        json.WriteStartArray(name);
        foreach (string text in texts)
            json.WriteStringValue(text);
        json.WriteEndArray();
    }
}
