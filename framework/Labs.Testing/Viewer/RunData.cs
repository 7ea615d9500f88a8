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

    // A long run repeats a few names and messages many thousand times.
    private readonly Dictionary<string, int> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<(EventKind Kind, string Text), int> _rows = [];
    private readonly OrderedDictionary<string, long[]> _columns = new(StringComparer.Ordinal);
    private readonly SourceExcerpts _code = new(page);
    private readonly Wording _words = new(RunIndex.Of(page.Result.Run));

    private RunResult Run => page.Result.Run;

    private int First => Run.Trace is [var first, ..] ? first.Id : 1;

    /// <summary>Returns the sentences of a run's story. Single messages and operations are included only if the run was shrunk.</summary>
    public static IReadOnlyList<StorySentence> StoryOf(RunResult run)
    {
        var all = Story.Sentences(run, sentence => !sentence.IsNoise || run.Deviations.Count <= StoryMax);
        if (all.Count > StoryMax / 4)
            all = [.. all.Where(sentence => !sentence.IsNoise)];
        return [.. all.Skip(all.Count - StoryMax)];
    }

    /// <summary>Writes the data.</summary>
    public void Write(Utf8JsonWriter json)
    {
        var diagnosis = page.Diagnosis ?? Diagnosis.Of(Run);
        var data = Head(diagnosis?.Scene.During);
        if (diagnosis is not null)
        {
            var scene = diagnosis.Scene;
            var focus = new RunFocus(scene);
            AddEvents(data, scene.Index, focus);
            AddNodes(data, scene.Index);
            AddPanels(data, scene, focus);
            AddEvidence(data, diagnosis);
            data["firstLanes"] = List(NodeColumns.AtOpening(diagnosis), node => NameOf(node));
            if (scene.Fields.Fields.Any())
                data["fields"] = new FieldData(Run, TextOf, _code).ToJson(scene);
        }

        // The other parts have filled these two lists.
        data["code"] = _code.All();
        data["texts"] = List(_texts.Keys, text => _code.WithPaths(text));
        json.WriteStartObject();
        foreach (var (name, value) in data)
        {
            json.WritePropertyName(name);
            value!.WriteTo(json);
        }

        foreach (var (name, column) in _columns)
        {
            json.WriteStartArray(name);
            Array.ForEach(column, json.WriteNumberValue);
            json.WriteEndArray();
        }

        json.WriteEndObject();
    }

    private JsonObject Head(Announcement? during)
    {
        var advice = Run is { Failure: null, Inconclusive: null } ? Advice.RuleIn(page.Result) : null;
        var violation = (advice ?? ReasonWords.Of(page.Result)).WithTexts(_code.WithPaths);
        string verdict = Run.Failure is { } failure ? FailureReport.Word(failure.Kind) : $"{page.Result.Verdict}".ToLowerInvariant();
        var hint = page.SourceFolder is { } folder ? HandoutSection.For(violation.FirstSection(), folder) : [];
        return new JsonObject
        {
            ["title"] = page.Title,
            ["during"] = during?.Text ?? "",
            ["test"] = page.Source?.LineOf(during) is { } test ? _code.LinkTo(test) : new JsonObject { ["file"] = "" },
            ["verdict"] = verdict,
            ["reason"] = (advice is null ? "" : AdviceLayout.Title) + (violation.Cause ?? violation).Text,
            ["rule"] = violation.RuleText(),
            ["after"] = violation.Cause is null ? "" : ReasonWords.Sequel(verdict, violation),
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
        Column("node", happened => NameOf(happened.Node));
        Column("kind", happened => TextOf(happened.Kind));
        Column("text", happened => RowOf(happened));
        Column("cause", happened => happened.Id - (focus.CauseOf(happened) ?? happened).Id);
        Column("call", happened => happened.Call == 0 ? -1 : happened.Id - happened.Call);
        Column("peer", happened => NameOf(happened.Peer));
        Column("type", happened => TextOf(happened.Type));
        Column("repeated", happened => index.Repeated.Contains(happened.Id) ? 1 : 0);
        Column("hidden", happened => focus.IsHidden(happened) ? 1 : 0);
        Column("arrives", happened => happened.Event is EventKind.Receive or EventKind.Answer or EventKind.Late ? 1 : 0);
        Column("turns", happened => IsTurningPoint(happened) ? 1 : 0);
        Column("delayed", happened => happened.Variant == EventVariant.Delayed ? 1 : 0);
        Column("fate", happened => TextOf(losses[happened.Id].LastOrDefault()));
        Column("source", happened => _code.NumberOf(happened.Source));
        Column("caller", happened => _code.NumberOf(happened.Caller ?? happened.Outer));
        // For each event with a change of state: its place, the count of values, and the name, text and role of each value.
        data["state"] = List(
            index.Events.Where(happened => happened.State is not null).SelectMany(happened => happened.State!
                .SelectMany(value => new[] { TextOf(value.Name), TextOf(StateText(value)), (int)value.Role })
                .Prepend(happened.State!.Count).Prepend(Place(happened))),
            number => number);
        data["looks"] = List(index.Events.DistinctBy(happened => happened.Kind), happened => Look(happened, EventLook.Of(happened.Event)));

        void Column(string name, Func<TraceEvent, long> value) => _columns[name] = [.. index.Events.Select(value)];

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
        data["nodes"] = List(NodeColumns.Of(index), node => NameOf(node));
        data["conditions"] = List(index.Nodes, node => new JsonArray(NameOf(node), List(index.ConditionsOf(node), now => new JsonObject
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

    private void AddPanels(JsonObject data, FailureScene scene, RunFocus focus)
    {
        var index = scene.Index;
        data["violation"] = Place(scene.FirstSymptom);
        data["breaking"] = Place(scene.OffendingEvent ?? scene.FirstSymptom);
        data["isBrokenByEvent"] = scene.OffendingEvent is not null;
        // Each await throws an exception again, and only the first time shows its line.
        var thrown = index.Events.Take(Place(scene.FirstSymptom)).Reverse().TakeWhile(happened => happened.Event == EventKind.Throw);
        bool hasStack = Run.Failure?.Details.Split('\n').Any(StudentFrames.Has) == true;
        data["thrown"] = hasStack ? Place(thrown.LastOrDefault() ?? scene.FirstSymptom) : -1;
        data["accused"] = List(scene.Suspects().Take(AccusedMax), operation => new JsonObject
        {
            ["title"] = $"{(operation.End is null ? "Without an answer" : "From call to return")}: {TitleOf(operation.Begin, index)}",
            ["steps"] = List(focus.StepsOf(operation), step => Place(step)),
        });
        data["silent"] = List(focus.SilentLinks(NodeColumns.Of(index)).Take(SilentMax), send => Place(send));
    }

    private void AddEvidence(JsonObject data, Diagnosis diagnosis)
    {
        var scene = diagnosis.Scene;
        var steps = new StepEvents(scene.Index);
        var rows = Diagnosis.InOrderOfTime(diagnosis.ChooseRows());
        data["evidence"] = List(rows, evidence => new JsonObject
        {
            ["at"] = Wording.When(evidence.At),
            ["node"] = NameOf(evidence.Node),
            ["text"] = evidence.Text + evidence.Sequel,
            ["details"] = List(evidence.Lines, text => text),
            ["event"] = Place(EventOf(evidence)),
            ["source"] = _code.NumberOf(evidence.Source),
            ["outer"] = _code.NumberOf(evidence.Source is null ? null : evidence.Outer),
            ["paths"] = List(evidence.Paths, path => path),
            ["depth"] = evidence.Depth,
            ["isLead"] = evidence == diagnosis.Lead,
        });
        // Nothing happens in the event of a timeout or of a broken budget.
        data["isStall"] = scene.Chain is { Links.Count: > 0 };
        // Without a known cause, a stall's picture opens where progress has stopped.
        var lastLink = scene.Chain?.Links.LastOrDefault(link => link.Source is not null);
        var first = diagnosis.Lead ?? lastLink ?? diagnosis.Shown.FirstOrDefault();
        data["opening"] = Place(scene.OffendingEvent is null && first is not null ? EventOf(first) : scene.FirstSymptom);

        TraceEvent EventOf(Evidence evidence) => evidence.IsOfTurn ? steps.ResultOf(evidence.Event) : evidence.Event;
    }

    // The step of a plan says what a call of the scenario is for.
    private string TitleOf(TraceEvent begin, RunIndex index)
    {
        if (begin.Event == EventKind.Invoke)
            return _words.In(begin.Text);
        if (begin.Event is not (EventKind.Called or EventKind.Pending))
            return _words.In($"the work of {begin.Node}");
        return _words.In(index.CauseOf(begin) is { Event: EventKind.Deviates } step ? step.Text : $"the scenario's call of {begin.Node}");
    }

    private string StateText(StateValue value) => value.Role == StateRole.Cut ? _words.In(value.Text) : Wording.Records(value.Text);

    private int NameOf(string? node)
    {
        node ??= "";
        if (!_names.ContainsKey(node))
            _names[node] = TextOf(_words.In(node));
        return _names[node];
    }

    private int RowOf(TraceEvent happened)
    {
        var key = (happened.Event, happened.Text);
        if (happened.Peer is null || !_rows.ContainsKey(key))
            _rows[key] = TextOf(RowText(happened));
        return _rows[key];
    }

    // A turning point is a restart, a crash, or a change of any state except the progress of the log and the links.
    private static bool IsTurningPoint(TraceEvent happened) =>
        happened is { Event: EventKind.Crash } or { Event: EventKind.Start, Variant: not EventVariant.None }
        || (happened.State ?? []).Any(value =>
            value is { Role: not (StateRole.Log or StateRole.Commit or StateRole.Cut), Name: not "applied" });

    // The row already has the other node, and less punctuation lets most messages fit.
    private string RowText(TraceEvent happened) => happened switch
    {
        { Event: EventKind.Lost } => _words.In($"{happened.Type} to {happened.Peer}: {happened.Value}"),
        { Event: EventKind.Save or EventKind.Call } => RecordText.Compact(happened.Text),
        { Peer: not null, Value: { } message } => RecordText.Compact(message),
        { Event: EventKind.Log } => happened.Text,
        { Event: EventKind.Throw, Source: { } line } => $"{happened.Type} at {line}",
        { Event: EventKind.Throw } => happened.Text,
        { Event: EventKind.Failure } => RowText(happened, Run.Failure?.Violation),
        { Event: EventKind.Explanation } => RowText(happened, Run.Explanation?.Violation),
        _ => _words.In(happened.Text),
    };

    // A run can have two failures, and only the one that counts is known in parts.
    private string RowText(TraceEvent happened, Violation? found) =>
        found?.Text == happened.Text ? _words.In(found).Text : _words.In(happened.Text);

    private static JsonArray List<T>(IEnumerable<T> items, Func<T, JsonNode?> convert) => new([.. items.Select(convert)]);

    private int Place(TraceEvent happened) => happened.Id - First;

    private int TextOf(string? text)
    {
        if (!_texts.TryGetValue(text ??= "", out int number))
            _texts.Add(text, number = _texts.Count);
        return number;
    }
}
