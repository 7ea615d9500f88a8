using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns a traced run and its <see cref="Diagnosis"/> into the JSON from which an HTML page draws the run and explains its
/// failure.</summary>
/// <remarks>
/// <para>The diagnosis has two halves. Its <c>Scene</c> says what the failure is about: which events, operations and nodes. Its
/// <see cref="Evidence"/> is a list of facts that may explain the failure. The page shows a selection of them as rows.</para>
/// <para><see cref="PageData"/> defines the format and explains each member. The JSON is one flat object, merged from several
/// parts.</para>
/// <para>To keep the page small, the parts of that format refer to strings and source lines by number. Building a part adds entries to
/// those two tables, <c>_texts</c> and <c>_excerpts</c>, so the tables must be built last. The page refers to an event by its index in the
/// trace, and not by its <c>Id</c>, so convert each event with <see cref="EventIndex"/>.</para>
/// </remarks>
internal sealed class RunData
{
    // The most sentences that a story may have, and the most with which it still includes noise. See StoryOf.
    private const int StoryMax = 200;
    private const int StoryWithNoiseMax = StoryMax / 4;

    // How many suspect operations the page lists, and how many silent links (pairs of nodes between which requests have stopped).
    private const int AccusedMax = 3;
    private const int SilentMax = 6;

    private readonly RunPage _page;

    // Rewrites texts in the notation of reports, for example "raft/0" as "server 0".
    private readonly PhraseFormatter _wording;

    // The table of source lines. Its WithPaths adds nothing to the table, but rewrites the file paths in a text so that they can be opened.
    private readonly SourceExcerpts _excerpts;
    private readonly PageTexts _texts;

    public RunData(RunPage page)
    {
        _page = page;
        _wording = new PhraseFormatter(RunIndex.Of(page.Result.Run));
        _excerpts = new SourceExcerpts(page);
        _texts = new PageTexts(_wording);
    }

    private RunResult Run => _page.Result.Run;

    // Ids are consecutive and count from 1, but a long trace has dropped its beginning.
    private int FirstEventId => Run.Trace is [var first, ..] ? first.Id : 1;

    /// <summary>Returns the run's <i>story</i>, its account in plain sentences, or only the end of a very long story.</summary>
    /// <remarks>Sentences about single messages and operations are <i>noise</i>, of which an ordinary run has thousands. They are included
    /// only if the story stays short with them, as it usually does after shrinking.</remarks>
    public static IReadOnlyList<StorySentence> StoryOf(RunResult run)
    {
        // Deviations are the run's faults, delays and random steps. If there are many, drop the noise at once, before it is formatted.
        var sentences = Story.Sentences(run, sentence => !sentence.IsNoise || run.Deviations.Count <= StoryMax);
        if (sentences.Count > StoryWithNoiseMax)
            sentences = [.. sentences.Where(sentence => !sentence.IsNoise)];
        return [.. sentences.Skip(sentences.Count - StoryMax)];
    }

    public void Write(Utf8JsonWriter json)
    {
        // A run without a trace has no diagnosis. Its page gets no diagram, panels or events.
        var diagnosis = _page.Diagnosis ?? Diagnosis.Of(Run);
        List<(string Name, long[] Values)> columns = [];
        json.WriteStartObject();
        WriteMembers(json, Head(diagnosis?.Scene.AnnouncedPhase), PageData.PartsJson.Default.Head);
        if (diagnosis is not null)
        {
            var focus = new RunFocus(diagnosis.Scene);
            columns = new EventColumns(Run, _wording, _texts, _excerpts).Create(diagnosis.Scene.Index, focus);
            WriteMembers(json, Diagram(diagnosis.Scene.Index), PageData.PartsJson.Default.Diagram);
            WriteMembers(json, Panels(diagnosis, focus), PageData.PartsJson.Default.Panels);
        }

        // Only now are the tables complete.
        var tables = new PageData.Tables(_excerpts.All(), [.. _texts.All.Select(_excerpts.WithPaths)]);
        WriteMembers(json, tables, PageData.PartsJson.Default.Tables);
        foreach (var (name, values) in columns)
        {
            json.WriteStartArray(name);
            Array.ForEach(values, json.WriteNumberValue);
            json.WriteEndArray();
        }

        json.WriteEndObject();
    }

    // Writes the part's properties straight into the open JSON object, because the format is flat.
    private static void WriteMembers<T>(Utf8JsonWriter json, T part, JsonTypeInfo<T> type)
    {
        using var document = JsonSerializer.SerializeToDocument(part, type);
        foreach (var member in document.RootElement.EnumerateObject())
            member.WriteTo(json);
    }

    // "during" is the scenario's own description of the phase in which the run went wrong, such as "the leader is cut off".
    private PageData.Head Head(Announcement? during)
    {
        var result = _page.Result;
        // A run that passed may still have broken an advisory rule. The page then shows that warning in place of a failure.
        var advice = Run is { Failure: null, Inconclusive: null } ? Advice.FindBrokenRule(result) : null;
        // A violation is what a check has found: its text, the broken rule, and the section of the lab's README about it (FirstSection).
        // Its Cause, if any, is an earlier wrong state inside a server. The page then leads with that cause, and puts the failure in After.
        var violation = (advice ?? ReasonPhrasing.Reword(result)).WithTexts(_excerpts.WithPaths);
        string verdict = Run.Failure is { } failure ? FailureReport.KindName(failure.Kind) : $"{result.Verdict}".ToLowerInvariant();
        return new PageData.Head(
            _page.Title,
            During: during?.Text ?? "",
            Test: _page.Source?.LineOf(during) is { } test ? _excerpts.LinkTo(test) : new JsonObject { ["file"] = "" },
            verdict,
            Reason: (advice is null ? "" : AdviceLayout.Title) + (violation.Cause ?? violation).Text,
            Rule: violation.RuleText(),
            After: violation.Cause is null ? "" : ReasonPhrasing.AfterThatSentence(verdict, violation),
            See: violation.FirstSection() ?? "",
            Details: _excerpts.WithPaths(Run.Failure?.Details ?? ""),
            Hint: _page.SourceFolder is { } folder ? [.. HandoutSection.ReadParagraphs(violation.FirstSection(), folder)] : [],
            result.Console,
            Hash: Run.TraceHash.ToString("x16"),
            Without: _page.Passing?.MissingDeviation ?? "",
            Replays: [.. _page.Replays],
            // The last sentence gives the run's outcome, which the head already has.
            Story: [.. StoryOf(Run).SkipLast(1).Select(Sentence)],
            First: FirstEventId);

        // A sentence whose event is not in the trace has the Event 0, and is attached to the first event.
        object[] Sentence(StorySentence sentence) =>
            [Math.Max(0, sentence.Event - FirstEventId), sentence.At.TotalSeconds, _excerpts.WithPaths(sentence.Text)];
    }

    private PageData.Diagram Diagram(RunIndex index)
    {
        var firstOfEachKind = index.Events.DistinctBy(happened => happened.Kind);
        return new PageData.Diagram(
            State: [.. index.Events.Where(happened => happened.State is not null).SelectMany(EncodeStateChange)],
            Looks: [.. firstOfEachKind.Select(happened => EventLook.Of(happened.Event) with { Kind = happened.Kind })],
            Nodes: [.. DiagramLanes.AllNodes(index).Select(_texts.IndexOfNode)],
            Conditions: [.. index.Nodes.Select(ConditionsOf)],
            Operations: [.. index.Operations.Select(Operation)]);

        object[] ConditionsOf(string node) => [_texts.IndexOfNode(node), index.ConditionsOf(node).Select(Condition).ToArray()];

        PageData.Condition Condition(NodeCondition condition) => new(
            EventIndex(condition.Since),
            Up: !condition.IsDown,
            condition.IsPaused,
            Cut: DiagramLanes.IsCutOff(index, condition),
            Epoch: condition.Epoch?.Text ?? "",
            (int)condition.Role);

        PageData.Operation Operation(TracedOperation operation) => new(
            From: EventIndex(operation.Begin),
            To: operation.End is { } end ? EventIndex(end) : PageData.NoEvent,
            Place: operation.LegalOrderPosition,
            operation.IsWrong);
    }

    // Yields one entry of the flat list PageData.Diagram.State.
    private IEnumerable<int> EncodeStateChange(TraceEvent change)
    {
        yield return EventIndex(change);
        yield return change.State!.Count;
        foreach (var value in change.State)
        {
            yield return _texts.IndexOf(value.Name);
            // A Cut value lists the addresses from which the node is cut off, and these become names such as "server 0". Other values keep
            // their addresses, and only have their records shortened, as in Vote(Term=3).
            yield return _texts.IndexOf(value.Role == StateRole.Cut
                ? _wording.Reword(value.Text)
                : PhraseFormatter.CompactRecords(value.Text));
            yield return (int)value.Role;
        }
    }

    private PageData.Panels Panels(Diagnosis diagnosis, RunFocus focus)
    {
        var scene = diagnosis.Scene;
        var stepEvents = new StepEvents(scene.Index);
        // FirstSymptom is the first sign of trouble, such as a wrong result, and OffendingEvent is the event on a node that led to it.
        // A timeout has no such event, but a Chain: what the late work waited for, what that waited for, and so on, one clue per link.
        return new PageData.Panels(
            Violation: EventIndex(scene.FirstSymptom),
            Breaking: EventIndex(scene.OffendingEvent ?? scene.FirstSymptom),
            IsBrokenByEvent: scene.OffendingEvent is not null,
            Thrown: ThrowIndex(scene),
            Accused: [.. scene.SuspectOperations().Take(AccusedMax).Select(Suspect)],
            Silent: [.. focus.SilentLinks(DiagramLanes.AllNodes(scene.Index)).Take(SilentMax).Select(EventIndex)],
            Evidence: [.. Diagnosis.InOrderOfTime(diagnosis.ChooseRows()).Select(Row)],
            IsStall: scene.Chain is { Clues.Count: > 0 },
            Opening: EventIndex(OpeningEvidence(diagnosis) is { } opening ? EventOf(opening) : scene.FirstSymptom),
            FirstLanes: [.. DiagramLanes.InitialNodes(diagnosis).Select(_texts.IndexOfNode)],
            Fields: scene.Fields.TopLevelFields.Any() ? new FieldData(Run, _texts.IndexOf, _excerpts).ToJson(scene) : null);

        PageData.Suspect Suspect(TracedOperation operation) => new(
            Title: $"{(operation.End is null ? "Without an answer" : "From call to return")}: {TitleOf(operation.Begin, scene.Index)}",
            Steps: [.. focus.EventsOf(operation).Select(EventIndex)]);

        PageData.EvidenceRow Row(Evidence evidence) => new(
            At: PhraseFormatter.FormatTime(evidence.At),
            Node: _texts.IndexOfNode(evidence.Node),
            Text: evidence.Text + evidence.TextSuffix,
            Details: [.. evidence.DetailLines],
            Event: EventIndex(EventOf(evidence)),
            Source: _excerpts.NumberOf(evidence.Source),
            Outer: _excerpts.NumberOf(evidence.Source is null ? null : evidence.OuterCaller),
            Paths: [.. evidence.FieldPaths],
            evidence.Depth,
            IsLead: evidence == diagnosis.Lead);

        // A "turn" is a node's whole reaction to an input, such as a message. For a turn, link to the event that shows the resulting state,
        // which may be a separate event at the same instant.
        TraceEvent EventOf(Evidence evidence) => evidence.DescribesTurn ? stepEvents.ResultOf(evidence.Event) : evidence.Event;
    }

    // Returns the index of the event at which the student's code threw the exception that failed the run, or NoEvent.
    private int ThrowIndex(FailureScene scene)
    {
        bool hasStudentFrame = Run.Failure?.Details.Split('\n').Any(StudentFrames.IsStudentFrame) == true;
        if (!hasStudentFrame)
            return PageData.NoEvent;

        // Each await rethrows the exception, so there may be a series of Throw events just before the failure. Only the first of them has
        // the line that originally threw.
        var latestFirst = scene.Index.Events.Take(EventIndex(scene.FirstSymptom)).Reverse();
        var firstThrow = latestFirst.TakeWhile(happened => happened.Event == EventKind.Throw).LastOrDefault();
        return EventIndex(firstThrow ?? scene.FirstSymptom);
    }

    // Returns the evidence to select when the page opens, or null to select the failure's first symptom. If a single event broke a rule,
    // that symptom is the place to look. But nothing happens at the moment of a timeout or an exceeded budget. The page then opens at the
    // likely cause (Lead), or else at the last source line in the chain of waits, which is where progress stopped.
    private static Evidence? OpeningEvidence(Diagnosis diagnosis)
    {
        if (diagnosis.Scene.OffendingEvent is not null)
            return null;
        var lastClue = diagnosis.Scene.Chain?.Clues.LastOrDefault(clue => clue.Source is not null);
        return diagnosis.Lead ?? lastClue ?? diagnosis.ShownRows.FirstOrDefault();
    }

    // Names an operation by the kind of its first event:
    // - Invoke begins a client's operation, and has a suitable text.
    // - Called and Pending begin a direct call from the scenario to a node. If a random step made the call, the cause is a Deviates event
    //   with that step's text.
    // - Any other event begins work of the node itself.
    private string TitleOf(TraceEvent begin, RunIndex index)
    {
        if (begin.Event == EventKind.Invoke)
            return _wording.Reword(begin.Text);
        if (begin.Event is not (EventKind.Called or EventKind.Pending))
            return _wording.Reword($"the work of {begin.Node}");
        return _wording.Reword(index.CauseOf(begin) is { Event: EventKind.Deviates } step
            ? step.Text
            : $"the scenario's call of {begin.Node}");
    }

    private int EventIndex(TraceEvent happened) => happened.Id - FirstEventId;
}
