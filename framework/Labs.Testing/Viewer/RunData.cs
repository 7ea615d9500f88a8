using System.Text.Json;
using System.Text.Json.Nodes;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the data of a run for the script of its page. Columns and unique texts make it small and fast to read.</summary>
/// <param name="page">The page.</param>
internal sealed class RunData(RunPage page)
{
    private const int StoryMax = 200;
    private const int AccusedMax = 3;
    private const int SilentMax = 6;

    private readonly Dictionary<string, int> _texts = new(StringComparer.Ordinal) { [""] = 0 };
    private readonly SourceExcerpts _code = new(page);

    private RunResult Run => page.Result.Run;

    private int First => Run.Trace is [var first, ..] ? first.Id : 1;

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
        var data = Head();
        if (Run.Trace.Count > 0)
        {
            var (index, focus) = (RunIndex.Of(Run), new RunFocus(Run));
            AddEvents(data, index, focus);
            AddNodes(data, index);
            AddPanels(data, index, focus);
            var scene = new FailureScene(Run);
            data["firstLanes"] = List(NodeColumns.AtOpening(scene, StateFacts.In(Run)), node => TextOf(node));
            if (scene.Fields.Fields.Any())
                data["fields"] = new FieldData(Run, TextOf, _code).ToJson(scene);
        }

        // The other parts have filled these two lists.
        data["code"] = _code.All();
        data["texts"] = List(_texts.Keys, text => _code.WithPaths(text));
        data.WriteTo(json);
    }

    private JsonObject Head()
    {
        var violation = (Run.Failure?.Violation ?? Run.Advice ?? new Violation(Run.Inconclusive ?? "")).WithTexts(_code.WithPaths);
        var hint = page.SourceFolder is { } folder ? HandoutSection.For(violation.FirstSection(), folder) : [];
        return new JsonObject
        {
            ["title"] = page.Title,
            ["verdict"] = Run.Failure is { } failure ? FailureReport.Word(failure.Kind) : $"{page.Result.Verdict}".ToLowerInvariant(),
            ["reason"] = (Run.Advice is null ? "" : "Advice (no points lost): ") + (violation.Cause ?? violation).Text,
            ["rule"] = violation.RuleText(),
            ["after"] = violation.Cause is null ? "" : violation.Text,
            ["see"] = violation.FirstSection() ?? "",
            ["details"] = _code.WithPaths(Run.Failure?.Details ?? ""),
            ["hint"] = List(hint, line => line),
            ["console"] = page.Result.Console,
            ["hash"] = Run.TraceHash.ToString("x16"),
            ["without"] = page.Passing?.Without ?? "",
            ["replays"] = List(page.Replays, line => line),
            ["story"] = List(StoryOf(Run).SkipLast(1), sentence =>
                new JsonArray(Math.Max(0, sentence.Event - First), sentence.At.TotalSeconds, _code.WithPaths(sentence.Text))),
            ["first"] = First,
        };
    }

    // Each column has a number for each event. Times and events are written as differences, because small numbers take less space.
    private void AddEvents(JsonObject data, RunIndex index, RunFocus focus)
    {
        long before = 0;
        var losses = index.Events.Where(lost => lost.Event == EventKind.Lost).ToLookup(lost => lost.Cause, lost => lost.Value);
        Column("at", happened => -before + (before = happened.At.Ticks));
        Column("node", happened => TextOf(happened.Node));
        Column("kind", happened => TextOf(happened.Kind));
        Column("text", happened => TextOf(ShortText(happened)));
        Column("cause", happened => happened.Id - (focus.CauseOf(happened) ?? happened).Id);
        Column("call", happened => happened.Call == 0 ? -1 : happened.Id - happened.Call);
        Column("peer", happened => TextOf(happened.Peer));
        Column("type", happened => TextOf(happened.Type));
        Column("repeated", happened => index.Repeated.Contains(happened.Id) ? 1 : 0);
        Column("hidden", happened => focus.IsHidden(happened) ? 1 : 0);
        Column("arrives", happened => happened.Event is EventKind.Receive or EventKind.Answer or EventKind.Late ? 1 : 0);
        Column("turns", happened => IsTurningPoint(happened) ? 1 : 0);
        Column("delayed", happened => happened.Variant == EventVariant.Delayed ? 1 : 0);
        Column("fate", happened => TextOf(losses[happened.Id].LastOrDefault()));
        Column("source", happened => _code.NumberOf(happened.Source));
        Column("caller", happened => _code.NumberOf(happened.Caller));
        // For each event with a change of state: its place, the count of values, and the name, text and role of each value.
        data["state"] = List(
            index.Events.Where(happened => happened.State is not null).SelectMany(happened => happened.State!
                .SelectMany(value => new[] { TextOf(value.Name), TextOf(value.Text), (int)value.Role })
                .Prepend(happened.State!.Count).Prepend(Place(happened))),
            number => number);
        data["looks"] = List(index.Events.DistinctBy(happened => happened.Kind), happened => Look(happened, EventLook.Of(happened.Event)));

        void Column(string name, Func<TraceEvent, long> value) => data[name] = List(index.Events, happened => value(happened));

        JsonObject Look(TraceEvent happened, EventLook look) => new()
        {
            ["kind"] = happened.Kind,
            ["mark"] = look.Mark,
            ["code"] = look.Code,
            ["arrow"] = look.Arrow,
            ["hasLabel"] = look.HasLabel,
            ["isSetting"] = look.IsSetting,
        };
    }

    private void AddNodes(JsonObject data, RunIndex index)
    {
        data["nodes"] = List(NodeColumns.Of(index), node => TextOf(node));
        data["conditions"] = List(index.Nodes, node => new JsonArray(TextOf(node), List(index.ConditionsOf(node), now => new JsonObject
        {
            ["from"] = Place(now.Since),
            ["up"] = !now.IsDown,
            ["paused"] = now.IsPaused,
            ["cut"] = NodeColumns.IsCutOff(index, now),
            ["epoch"] = now.Epoch?.Text ?? "",
            ["role"] = (int)now.Role,
        })));
        data["operations"] = List(index.Operations, operation => new JsonObject
        {
            ["from"] = Place(operation.Begin),
            ["to"] = operation.End is { } end ? Place(end) : -1,
            ["place"] = operation.Place,
            ["isWrong"] = operation.IsWrong,
        });
    }

    private void AddPanels(JsonObject data, RunIndex index, RunFocus focus)
    {
        (data["violation"], data["breaking"]) = (Place(focus.Violation), Place(focus.Breaking));
        data["isBrokenByEvent"] = focus.IsBrokenByEvent;
        // Each await throws an exception again, and only the first time shows its line.
        var thrown = index.Events.Take(Place(focus.Violation)).Reverse().TakeWhile(happened => happened.Event == EventKind.Throw);
        bool hasStack = Run.Failure?.Details.Split('\n').Any(StudentFrames.Has) == true;
        data["thrown"] = hasStack ? Place(thrown.LastOrDefault() ?? focus.Violation) : -1;
        data["clues"] = List(Stall.In(Run)?.Clues ?? [], clue =>
            new JsonObject { ["text"] = clue.Text, ["event"] = Place(clue.Event), ["source"] = _code.NumberOf(clue.Source) });
        data["accused"] = List(focus.Accused().Take(AccusedMax), operation => new JsonObject
        {
            ["title"] = $"{(operation.End is null ? "Without an answer" : "From call to return")}: {NameOf(operation.Begin, index)}",
            ["steps"] = List(focus.StepsOf(operation), step => Place(step)),
        });
        data["silent"] = List(focus.SilentLinks(NodeColumns.Of(index)).Take(SilentMax), send => Place(send));
        var table = TrafficTable.Of(Run);
        data["trafficTitle"] = table?.Title ?? "";
        data["traffic"] = List(table?.Rows ?? [], row => new JsonObject
        {
            ["sender"] = row.Sender,
            ["message"] = TrafficTable.MessageOf(row),
            ["count"] = row.Count,
            ["bytes"] = row.Bytes,
            ["source"] = _code.NumberOf(row.Source),
            ["event"] = table?.ExampleOf(row) is { } example ? Place(example) : null,
        });
    }

    // The step of a plan says what a call of the scenario is for.
    private static string NameOf(TraceEvent begin, RunIndex index) => begin.Event != EventKind.Called ? begin.Text
        : index.CauseOf(begin) is { Event: EventKind.Deviates } step ? step.Text
        : $"the scenario's call of {begin.Node}";

    // A turning point is a restart, a crash, or a change of any state except the progress of the log and the links.
    private static bool IsTurningPoint(TraceEvent happened) =>
        happened is { Event: EventKind.Crash } or { Event: EventKind.Start, Variant: not EventVariant.None }
        || (happened.State ?? []).Any(value =>
            value is { Role: not (StateRole.Log or StateRole.Commit or StateRole.Cut), Name: not "applied" });

    // The row already has the other node, and less punctuation lets most messages fit.
    private static string ShortText(TraceEvent happened) => happened switch
    {
        { Event: EventKind.Lost } => $"{happened.Type} to {happened.Peer}: {happened.Value}",
        { Event: EventKind.Save or EventKind.Call } => RecordText.Compact(happened.Text),
        { Peer: not null, Value: { } message } => RecordText.Compact(message),
        _ => happened.Text,
    };

    private static JsonArray List<T>(IEnumerable<T> items, Func<T, JsonNode?> convert) => new([.. items.Select(convert)]);

    private int Place(TraceEvent happened) => happened.Id - First;

    private int TextOf(string? text)
    {
        if (!_texts.TryGetValue(text ??= "", out int number))
            _texts.Add(text, number = _texts.Count);
        return number;
    }
}
