using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the data of a run for the scripts of its page, in the format that <see cref="PageData"/> describes.</summary>
internal sealed class RunData
{
    private const int StoryMax = 200;
    private const int StoryWithNoiseMax = StoryMax / 4;
    private const int AccusedMax = 3;
    private const int SilentMax = 6;

    private readonly RunPage _page;
    private readonly Wording _words;
    private readonly SourceExcerpts _code;
    private readonly PageTexts _texts;

    public RunData(RunPage page)
    {
        _page = page;
        _words = new Wording(RunIndex.Of(page.Result.Run));
        _code = new SourceExcerpts(page);
        _texts = new PageTexts(_words);
    }

    private RunResult Run => _page.Result.Run;

    private int FirstEventId => Run.Trace is [var first, ..] ? first.Id : 1;

    /// <summary>Returns the sentences of a run's story. Single messages and operations are included only if the run was shrunk.</summary>
    public static IReadOnlyList<StorySentence> StoryOf(RunResult run)
    {
        var all = Story.Sentences(run, sentence => !sentence.IsNoise || run.Deviations.Count <= StoryMax);
        if (all.Count > StoryWithNoiseMax)
            all = [.. all.Where(sentence => !sentence.IsNoise)];
        return [.. all.Skip(all.Count - StoryMax)];
    }

    public void Write(Utf8JsonWriter json)
    {
        var diagnosis = _page.Diagnosis ?? Diagnosis.Of(Run);
        List<(string Name, long[] Values)> columns = [];
        json.WriteStartObject();
        WriteMembers(json, Head(diagnosis?.Scene.During), PageData.PartsJson.Default.Head);
        if (diagnosis is not null)
        {
            var focus = new RunFocus(diagnosis.Scene);
            columns = new EventColumns(Run, _words, _texts, _code).Create(diagnosis.Scene.Index, focus);
            WriteMembers(json, Diagram(diagnosis.Scene.Index), PageData.PartsJson.Default.Diagram);
            WriteMembers(json, Panels(diagnosis, focus), PageData.PartsJson.Default.Panels);
        }

        // The parts above have filled these tables.
        var tables = new PageData.Tables(_code.All(), [.. _texts.All.Select(_code.WithPaths)]);
        WriteMembers(json, tables, PageData.PartsJson.Default.Tables);
        foreach (var (name, values) in columns)
        {
            json.WriteStartArray(name);
            Array.ForEach(values, json.WriteNumberValue);
            json.WriteEndArray();
        }

        json.WriteEndObject();
    }

    private static void WriteMembers<T>(Utf8JsonWriter json, T part, JsonTypeInfo<T> type)
    {
        using var document = JsonSerializer.SerializeToDocument(part, type);
        foreach (var member in document.RootElement.EnumerateObject())
            member.WriteTo(json);
    }

    private PageData.Head Head(Announcement? during)
    {
        var result = _page.Result;
        var advice = Run is { Failure: null, Inconclusive: null } ? Advice.RuleIn(result) : null;
        var violation = (advice ?? ReasonWords.Of(result)).WithTexts(_code.WithPaths);
        string verdict = Run.Failure is { } failure ? FailureReport.Word(failure.Kind) : $"{result.Verdict}".ToLowerInvariant();
        return new PageData.Head(
            _page.Title,
            During: during?.Text ?? "",
            Test: _page.Source?.LineOf(during) is { } test ? _code.LinkTo(test) : new JsonObject { ["file"] = "" },
            verdict,
            Reason: (advice is null ? "" : AdviceLayout.Title) + (violation.Cause ?? violation).Text,
            Rule: violation.RuleText(),
            After: violation.Cause is null ? "" : ReasonWords.Sequel(verdict, violation),
            See: violation.FirstSection() ?? "",
            Details: _code.WithPaths(Run.Failure?.Details ?? ""),
            Hint: _page.SourceFolder is { } folder ? [.. HandoutSection.For(violation.FirstSection(), folder)] : [],
            result.Console,
            Hash: Run.TraceHash.ToString("x16"),
            Without: _page.Passing?.Without ?? "",
            Replays: [.. _page.Replays],
            // The last sentence is the run's end.
            Story: [.. StoryOf(Run).SkipLast(1).Select(Sentence)],
            First: FirstEventId);

        object[] Sentence(StorySentence sentence) =>
            [Math.Max(0, sentence.Event - FirstEventId), sentence.At.TotalSeconds, _code.WithPaths(sentence.Text)];
    }

    private PageData.Diagram Diagram(RunIndex index)
    {
        var firstOfEachKind = index.Events.DistinctBy(happened => happened.Kind);
        return new PageData.Diagram(
            State: [.. index.Events.Where(happened => happened.State is not null).SelectMany(StateNumbers)],
            Looks: [.. firstOfEachKind.Select(happened => EventLook.Of(happened.Event) with { Kind = happened.Kind })],
            Nodes: [.. NodeColumns.Of(index).Select(_texts.IndexOfNode)],
            Conditions: [.. index.Nodes.Select(ConditionsOf)],
            Operations: [.. index.Operations.Select(Operation)]);

        object[] ConditionsOf(string node) => [_texts.IndexOfNode(node), index.ConditionsOf(node).Select(Condition).ToArray()];

        PageData.Condition Condition(NodeCondition now) => new(
            EventIndex(now.Since), Up: !now.IsDown, now.IsPaused, NodeColumns.IsCutOff(index, now), now.Epoch?.Text ?? "", (int)now.Role);

        PageData.Operation Operation(TracedOperation operation) => new(
            EventIndex(operation.Begin), operation.End is { } end ? EventIndex(end) : PageData.NoEvent, operation.Place, operation.IsWrong);
    }

    private IEnumerable<int> StateNumbers(TraceEvent change)
    {
        yield return EventIndex(change);
        yield return change.State!.Count;
        foreach (var value in change.State)
        {
            yield return _texts.IndexOf(value.Name);
            yield return _texts.IndexOf(value.Role == StateRole.Cut ? _words.In(value.Text) : Wording.Records(value.Text));
            yield return (int)value.Role;
        }
    }

    private PageData.Panels Panels(Diagnosis diagnosis, RunFocus focus)
    {
        var scene = diagnosis.Scene;
        var steps = new StepEvents(scene.Index);
        return new PageData.Panels(
            Violation: EventIndex(scene.FirstSymptom),
            Breaking: EventIndex(scene.OffendingEvent ?? scene.FirstSymptom),
            IsBrokenByEvent: scene.OffendingEvent is not null,
            Thrown: ThrowIndex(scene),
            Accused: [.. scene.Suspects().Take(AccusedMax).Select(Suspect)],
            Silent: [.. focus.SilentLinks(NodeColumns.Of(scene.Index)).Take(SilentMax).Select(EventIndex)],
            Evidence: [.. Diagnosis.InOrderOfTime(diagnosis.ChooseRows()).Select(Row)],
            IsStall: scene.Chain is { Clues.Count: > 0 },
            Opening: EventIndex(OpeningEvidence(diagnosis) is { } opening ? EventOf(opening) : scene.FirstSymptom),
            FirstLanes: [.. NodeColumns.AtOpening(diagnosis).Select(_texts.IndexOfNode)],
            Fields: scene.Fields.Fields.Any() ? new FieldData(Run, _texts.IndexOf, _code).ToJson(scene) : null);

        PageData.Suspect Suspect(TracedOperation operation) => new(
            Title: $"{(operation.End is null ? "Without an answer" : "From call to return")}: {TitleOf(operation.Begin, scene.Index)}",
            Steps: [.. focus.StepsOf(operation).Select(EventIndex)]);

        PageData.EvidenceRow Row(Evidence evidence) => new(
            At: Wording.When(evidence.At),
            Node: _texts.IndexOfNode(evidence.Node),
            Text: evidence.Text + evidence.Sequel,
            Details: [.. evidence.Lines],
            Event: EventIndex(EventOf(evidence)),
            Source: _code.NumberOf(evidence.Source),
            Outer: _code.NumberOf(evidence.Source is null ? null : evidence.Outer),
            Paths: [.. evidence.Paths],
            evidence.Depth,
            IsLead: evidence == diagnosis.Lead);

        TraceEvent EventOf(Evidence evidence) => evidence.IsOfTurn ? steps.ResultOf(evidence.Event) : evidence.Event;
    }

    private int ThrowIndex(FailureScene scene)
    {
        bool hasStudentFrame = Run.Failure?.Details.Split('\n').Any(StudentFrames.Has) == true;
        if (!hasStudentFrame)
            return PageData.NoEvent;

        // Each await throws an exception again, and only the first time shows its line.
        var latestFirst = scene.Index.Events.Take(EventIndex(scene.FirstSymptom)).Reverse();
        var firstThrow = latestFirst.TakeWhile(happened => happened.Event == EventKind.Throw).LastOrDefault();
        return EventIndex(firstThrow ?? scene.FirstSymptom);
    }

    // Null if the page opens at the failure itself. Nothing happens in the event of a timeout or of a broken budget, so those open at the
    // lead or, without one, where progress has stopped.
    private static Evidence? OpeningEvidence(Diagnosis diagnosis)
    {
        if (diagnosis.Scene.OffendingEvent is not null)
            return null;
        var lastLink = diagnosis.Scene.Chain?.Clues.LastOrDefault(link => link.Source is not null);
        return diagnosis.Lead ?? lastLink ?? diagnosis.Shown.FirstOrDefault();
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

    private int EventIndex(TraceEvent happened) => happened.Id - FirstEventId;
}
