using System.Text.Json;
using System.Text.Json.Nodes;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the data of a run for the script of its page. Columns and unique texts make it small and fast to read.</summary>
/// <remarks>
/// <para>The keys become properties of the class <c>Run</c> in <c>Scripts/run.js</c>, so a script reads <c>data["silent"]</c> as
/// <c>run.silent</c>. A page can open an older picture for comparison, so keep the meaning of each key.</para>
/// <para>Most values are indexes. <see cref="TextIndex"/> gives one into <c>texts</c>, and <see cref="EventIndex"/> one into the columns.
/// For example, event <c>i</c> is at the node <c>texts[node[i]]</c>. Lines in <c>code</c> are numbered from 1, and 0 means none.</para>
/// </remarks>
internal sealed class RunData(RunPage page)
{
    private const int StoryMax = 200;
    private const int StoryWithNoiseMax = StoryMax / 4;
    private const int AccusedMax = 3;
    private const int SilentMax = 6;
    private const int NoEvent = -1;

    // The name under which suites show how much of its log a server has applied.
    private const string AppliedState = "applied";

    private readonly Dictionary<string, int> _textIndexes = new(StringComparer.Ordinal) { [""] = 0 };

    // A long run repeats a few names and messages many thousand times.
    private readonly Dictionary<string, int> _nameIndexes = new(StringComparer.Ordinal);
    private readonly Dictionary<(EventKind Kind, string Text), int> _rowTextIndexes = [];
    private readonly OrderedDictionary<string, long[]> _columns = new(StringComparer.Ordinal);
    private readonly SourceExcerpts _code = new(page);
    private readonly Wording _words = new(RunIndex.Of(page.Result.Run));

    private RunResult Run => page.Result.Run;

    private int FirstEventId => Run.Trace is [var first, ..] ? first.Id : 1;

    /// <summary>Returns the sentences of a run's story. Single messages and operations are included only if the run was shrunk.</summary>
    public static IReadOnlyList<StorySentence> StoryOf(RunResult run)
    {
        var all = Story.Sentences(run, sentence => !sentence.IsNoise || run.Deviations.Count <= StoryMax);
        if (all.Count > StoryWithNoiseMax)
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
            // The nodes that the page shows when it opens.
            data["firstLanes"] = ArrayOf(NodeColumns.AtOpening(diagnosis), node => NameIndex(node));
            if (scene.Fields.Fields.Any())
                data["fields"] = new FieldData(Run, TextIndex, _code).ToJson(scene);
        }

        // The other parts have filled these two lists.
        data["code"] = _code.All();
        data["texts"] = ArrayOf(_textIndexes.Keys, text => _code.WithPaths(text));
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
            // If the reason is an earlier cause, the failure that followed from it.
            ["after"] = violation.Cause is null ? "" : ReasonWords.Sequel(verdict, violation),
            ["see"] = violation.FirstSection() ?? "",
            ["details"] = _code.WithPaths(Run.Failure?.Details ?? ""),
            // The lines of the section that "see" names.
            ["hint"] = ArrayOf(hint, line => line),
            ["console"] = page.Result.Console,
            ["hash"] = Run.TraceHash.ToString("x16"),
            // What the passing run, with which the reader can compare this one, leaves out.
            ["without"] = page.Passing?.Without ?? "",
            ["replays"] = ArrayOf(page.Replays, line => line),
            // Each sentence is its event's index, its time and its text. The last one is left out, because it is the run's end.
            ["story"] = ArrayOf(StoryOf(Run).SkipLast(1), sentence =>
                new JsonArray(Math.Max(0, sentence.Event - FirstEventId), sentence.At.TotalSeconds, _code.WithPaths(sentence.Text))),
            // The number of the event with the index 0. A long trace lacks its beginning.
            ["first"] = FirstEventId,
        };
    }

    // Each column has a number for each event. Times and events are written as differences, because small numbers take less space.
    private void AddEvents(JsonObject data, RunIndex index, RunFocus focus)
    {
        long previousTicks = 0;
        var losses = index.Events.Where(lost => lost.Event == EventKind.Lost).ToLookup(lost => lost.Cause, lost => lost.Value);
        Column("at", TicksSincePrevious);
        Column("node", happened => NameIndex(happened.Node));
        Column("kind", happened => TextIndex(happened.Kind));
        Column("text", happened => RowTextIndex(happened));
        // The distance back to the cause, or 0 if there is none; and back to the first event of the call, or NoEvent if there is none.
        Column("cause", happened => happened.Id - (focus.CauseOf(happened) ?? happened).Id);
        Column("call", happened => happened.Call == 0 ? NoEvent : happened.Id - happened.Call);
        Column("peer", happened => NameIndex(happened.Peer));
        Column("type", happened => TextIndex(happened.Type));
        // Flags, as 1 or 0. An event is "repeated" if its call brings no news, like most heartbeats.
        Column("repeated", happened => index.Repeated.Contains(happened.Id) ? 1 : 0);
        Column("hidden", happened => focus.IsHidden(happened) ? 1 : 0);
        Column("arrives", happened => happened.Event is EventKind.Receive or EventKind.Answer or EventKind.Late ? 1 : 0);
        Column("turns", happened => IsTurningPoint(happened) ? 1 : 0);
        Column("delayed", happened => happened.Variant == EventVariant.Delayed ? 1 : 0);
        // Why the message that an event has sent was lost; the empty text if it was not.
        Column("fate", happened => TextIndex(losses[happened.Id].LastOrDefault()));
        Column("source", happened => _code.NumberOf(happened.Source));
        Column("caller", happened => _code.NumberOf(happened.Caller ?? happened.Outer));
        data["state"] = ArrayOf(index.Events.Where(happened => happened.State is not null).SelectMany(StateNumbers), number => number);
        var firstOfEachKind = index.Events.DistinctBy(happened => happened.Kind);
        data["looks"] = ArrayOf(firstOfEachKind, happened => Look(happened, EventLook.Of(happened.Event)));

        long TicksSincePrevious(TraceEvent happened)
        {
            long ticks = happened.At.Ticks - previousTicks;
            previousTicks = happened.At.Ticks;
            return ticks;
        }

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

    // A change of state is written as its event, the count of its values, and then the name, text and role of each value.
    private IEnumerable<int> StateNumbers(TraceEvent change) => change.State!
        .SelectMany(value => new[] { TextIndex(value.Name), TextIndex(StateText(value)), (int)value.Role })
        .Prepend(change.State!.Count).Prepend(EventIndex(change));

    private void AddNodes(JsonObject data, RunIndex index)
    {
        data["nodes"] = ArrayOf(NodeColumns.Of(index), node => NameIndex(node));
        // For each node, its conditions in the order of time. Each lasts from its event until the next one's.
        // A condition's "epoch" is the node's term, view or ballot. Its "role" is a StateRole, whose numbers elements.js repeats.
        data["conditions"] = ArrayOf(index.Nodes, node => new JsonArray(NameIndex(node), ConditionsOf(node)));
        // An operation's "place" is its number in the longest legal order, or 0.
        data["operations"] = ArrayOf(index.Operations, operation => new JsonObject
        {
            ["from"] = EventIndex(operation.Begin),
            ["to"] = operation.End is { } end ? EventIndex(end) : NoEvent,
            ["place"] = operation.Place,
            ["isWrong"] = operation.IsWrong,
        });

        JsonArray ConditionsOf(string node) => ArrayOf(index.ConditionsOf(node), now => new JsonObject
        {
            ["from"] = EventIndex(now.Since),
            ["up"] = !now.IsDown,
            ["paused"] = now.IsPaused,
            ["cut"] = NodeColumns.IsCutOff(index, now),
            ["epoch"] = now.Epoch?.Text ?? "",
            ["role"] = (int)now.Role,
        });
    }

    private void AddPanels(JsonObject data, FailureScene scene, RunFocus focus)
    {
        var index = scene.Index;
        // The event at which the failure first showed, and the one that broke the rule, which is the same if no other is known.
        data["violation"] = EventIndex(scene.FirstSymptom);
        data["breaking"] = EventIndex(scene.OffendingEvent ?? scene.FirstSymptom);
        data["isBrokenByEvent"] = scene.OffendingEvent is not null;
        // "thrown" is the event at which the student's code threw; NoEvent if the failure has no stack trace of that code.
        // Each await throws an exception again, and only the first time shows its line.
        var thrown = index.Events.Take(EventIndex(scene.FirstSymptom)).Reverse().TakeWhile(happened => happened.Event == EventKind.Throw);
        bool hasStack = Run.Failure?.Details.Split('\n').Any(StudentFrames.Has) == true;
        data["thrown"] = hasStack ? EventIndex(thrown.LastOrDefault() ?? scene.FirstSymptom) : NoEvent;
        // The operations that may have caused the failure, each with its events.
        data["accused"] = ArrayOf(scene.Suspects().Take(AccusedMax), operation => new JsonObject
        {
            ["title"] = $"{(operation.End is null ? "Without an answer" : "From call to return")}: {TitleOf(operation.Begin, index)}",
            ["steps"] = ArrayOf(focus.StepsOf(operation), step => EventIndex(step)),
        });
        // The last request on each link that is silent at the end of a stall.
        data["silent"] = ArrayOf(focus.SilentLinks(NodeColumns.Of(index)).Take(SilentMax), send => EventIndex(send));
    }

    private void AddEvidence(JsonObject data, Diagnosis diagnosis)
    {
        var scene = diagnosis.Scene;
        var steps = new StepEvents(scene.Index);
        var rows = Diagnosis.InOrderOfTime(diagnosis.ChooseRows());
        data["evidence"] = ArrayOf(rows, evidence => new JsonObject
        {
            ["at"] = Wording.When(evidence.At),
            ["node"] = NameIndex(evidence.Node),
            ["text"] = evidence.Text + evidence.Sequel,
            ["details"] = ArrayOf(evidence.Lines, text => text),
            ["event"] = EventIndex(EventOf(evidence)),
            ["source"] = _code.NumberOf(evidence.Source),
            ["outer"] = _code.NumberOf(evidence.Source is null ? null : evidence.Outer),
            ["paths"] = ArrayOf(evidence.Paths, path => path),
            ["depth"] = evidence.Depth,
            ["isLead"] = evidence == diagnosis.Lead,
        });
        data["isStall"] = scene.Chain is { Links.Count: > 0 };
        // "opening" is the event that the page selects first. Nothing happens in the event of a timeout or of a broken budget, so those
        // open at the lead; without one, where progress has stopped.
        var lastLink = scene.Chain?.Links.LastOrDefault(link => link.Source is not null);
        var opening = diagnosis.Lead ?? lastLink ?? diagnosis.Shown.FirstOrDefault();
        data["opening"] = EventIndex(scene.OffendingEvent is null && opening is not null ? EventOf(opening) : scene.FirstSymptom);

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

    private int NameIndex(string? node)
    {
        node ??= "";
        if (!_nameIndexes.ContainsKey(node))
            _nameIndexes[node] = TextIndex(_words.In(node));
        return _nameIndexes[node];
    }

    // Only the text of a message is reused. Other rows can depend on more than their event's kind and text.
    private int RowTextIndex(TraceEvent happened)
    {
        var key = (happened.Event, happened.Text);
        if (happened.Peer is null || !_rowTextIndexes.ContainsKey(key))
            _rowTextIndexes[key] = TextIndex(RowText(happened));
        return _rowTextIndexes[key];
    }

    // A turning point is a restart, a crash, or a change of any state except the progress of the log and the links.
    private static bool IsTurningPoint(TraceEvent happened) =>
        happened is { Event: EventKind.Crash } or { Event: EventKind.Start, Variant: not EventVariant.None }
        || (happened.State ?? []).Any(value =>
            value is { Role: not (StateRole.Log or StateRole.Commit or StateRole.Cut), Name: not AppliedState });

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

    private static JsonArray ArrayOf<T>(IEnumerable<T> items, Func<T, JsonNode?> convert) => new([.. items.Select(convert)]);

    private int EventIndex(TraceEvent happened) => happened.Id - FirstEventId;

    private int TextIndex(string? text)
    {
        if (!_textIndexes.TryGetValue(text ??= "", out int number))
            _textIndexes.Add(text, number = _textIndexes.Count);
        return number;
    }
}
