using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the JSON from which an HTML page draws a simulated run and explains why it failed.</summary>
/// <remarks>
/// <para>The run's <see cref="Diagnosis"/> has already analyzed the failure, and this class only encodes it. The output is one flat object,
/// whose members <see cref="PageData"/> explains. If a client has read a stale value, for example, <see cref="Write"/> produces:</para>
/// <list type="number">
/// <item>the head: the verdict "safety", the broken rule, and the commands that replay the trial;</item>
/// <item>the diagram: a lane (timeline) for each node, with its states, and the clients' operations;</item>
/// <item>the panels: the wrong read, and the rows of evidence that may explain it;</item>
/// <item>the tables of strings and source lines, to which the other parts refer by number to keep the page small;</item>
/// <item>the events themselves, as one array of numbers per property, which is smaller than an object per event.</item>
/// </list>
/// <para>Encoding anything may add entries to the tables, so build them last. The page refers to an event by its position in the trace, and
/// not by its <c>Id</c>, so convert each event with <see cref="PositionOf"/>.</para>
/// <para><c>Scripts/run.js</c> reads the object, and <c>Scripts/elements.js</c> declares its types. A page can open an older page for
/// comparison, so keep each member's name and the order within each array. Check a change with the tests in
/// <c>grader/tests/Labs.Pages.Tests/Viewer</c>.</para>
/// </remarks>
internal sealed class RunData
{
    // Heuristic limits on the number of sentences that StoryOf returns: in any case, and if routine sentences are to be included.
    private const int StoryMax = 200;
    private const int StoryWithNoiseMax = StoryMax / 4;

    // A story that is too long keeps this many sentences after the first symptom, or more if the ones before it leave room.
    private const int StoryAfterSymptomMax = StoryMax / 10;

    // How many suspect operations the page lists, and how many silent links (pairs of nodes between which requests have stopped).
    private const int SuspectsMax = 3;
    private const int SilentLinksMax = 6;

    private readonly RunPage _page;

    // Rewrites texts in the notation of reports, for example "raft/0" as "server 0".
    private readonly PhraseFormatter _wording;

    // The two tables: source lines and strings.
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

    /// <summary>Tells the run in plain sentences. A very long run is told only around its first symptom.</summary>
    /// <remarks>An ordinary run has thousands of routine sentences (<c>IsNoise</c>) about single messages and operations. They are included
    /// only if the story stays short with them, as it usually does after shrinking.</remarks>
    public static IReadOnlyList<StorySentence> StoryOf(RunResult run)
    {
        // The number of deviations (faults, delays and random steps) is a cheap estimate of the story's length. If it is large, drop the
        // routine sentences before they are formatted.
        var sentences = Story.Sentences(run, sentence => !sentence.IsNoise || run.Deviations.Count <= StoryMax);
        if (sentences.Count > StoryWithNoiseMax)
            sentences = [.. sentences.Where(sentence => !sentence.IsNoise)];
        // The last sentence is the outcome, which always stays.
        List<StorySentence> steps = [.. sentences.SkipLast(1)];
        if (steps.Count <= StoryMax)
            return sentences;
        int symptom = run.Trace.Count == 0 ? int.MaxValue : new FailureLocator(run).FirstSymptom.Id;
        int end = Math.Clamp(steps.Count(step => step.Event <= symptom) + StoryAfterSymptomMax, StoryMax, steps.Count);
        int first = end - StoryMax;
        return [.. LeftOut(steps[..first], "earlier"), .. steps[first..end], .. LeftOut(steps[end..], "later"), sentences[^1]];

        static StorySentence[] LeftOut(List<StorySentence> left, string when) =>
            left.Count <= 1 ? [.. left] : [left[0] with { Text = $"({left.Count} {when} steps are left out)" }];
    }

    public void Write(Utf8JsonWriter json)
    {
        // A run without a trace has no diagnosis. Its page gets no diagram, panels or events.
        var diagnosis = _page.Diagnosis ?? Diagnosis.Of(Run);
        List<(string Name, long[] Values)> columns = [];
        json.WriteStartObject();
        WriteMembers(json, BuildHead(diagnosis?.Scene.AnnouncedPhase), PageData.PartsJson.Default.Head);
        if (diagnosis is not null)
        {
            // Picks out the events around the failure, such as those that belong to a suspect operation.
            var focus = new RunFocus(diagnosis.Scene);
            columns = new EventColumns(Run, _wording, _texts, _excerpts).Create(diagnosis.Scene.Index, focus);
            WriteMembers(json, BuildDiagram(diagnosis.Scene.Index), PageData.PartsJson.Default.Diagram);
            WriteMembers(json, BuildPanels(diagnosis, focus), PageData.PartsJson.Default.Panels);
        }

        // Only now are the tables complete. WithPaths rewrites the file paths in a text so that they can be opened, and adds no entry.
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

    // "phase" is the scenario's own description of what it was doing when the run went wrong, such as "the leader is cut off".
    private PageData.Head BuildHead(Announcement? phase)
    {
        var result = _page.Result;
        // A run that passed may still have broken an advisory rule. The page then shows that warning in place of a failure.
        var advice = Run is { Failure: null, Inconclusive: null } ? Advice.FindBrokenRule(result) : null;
        // The problem to report, such as a stale read. Its Cause, if known, is an earlier wrong state inside a server. The page then shows
        // that cause as the Reason, and the stale read as what happened After.
        var problem = (advice ?? ReasonPhrasing.Reword(result)).WithTexts(_excerpts.WithPaths);
        string verdict = Run.Failure is { } failure ? FailureReport.KindName(failure.Kind) : $"{result.Verdict}".ToLowerInvariant();
        return new PageData.Head(
            _page.Title,
            During: phase?.Text ?? "",
            // The script reads test.file without a check for null, so a missing line is an object with an empty file.
            Test: _page.Source?.LineOf(phase) is { } test ? _excerpts.LinkTo(test) : new JsonObject { ["file"] = "" },
            verdict,
            Reason: (advice is null ? "" : AdviceLayout.Title) + (problem.Cause ?? problem).Text,
            Rule: problem.RuleText(),
            After: problem.Cause is null ? "" : ReasonPhrasing.AfterThatSentence(verdict, problem),
            // A link to the section of the lab's README about the problem. Hint has that section's text.
            See: problem.FirstSection() ?? "",
            Details: _excerpts.WithPaths(Run.Failure?.Details ?? ""),
            Hint: _page.SourceFolder is { } folder ? [.. HandoutSection.ReadParagraphs(problem.FirstSection(), folder)] : [],
            result.Console,
            Hash: Run.TraceHash.ToString("x16"),
            // The page may include a second run, which passes because one fault or step was left out. This says which one.
            Without: _wording.Reword(_page.Passing?.MissingDeviation ?? ""),
            Replays: [.. _page.Replays],
            // The last sentence gives the run's outcome, which the head already has.
            Story: [.. StoryOf(Run).SkipLast(1).Select(EncodeSentence)],
            First: FirstEventId);

        // Scripts/head.js reads [position, seconds, text]. sentence.Event is an event's Id, or 0 if the trace lacks that event. The
        // sentence is then attached to the first event.
        object[] EncodeSentence(StorySentence sentence) =>
            [Math.Max(0, sentence.Event - FirstEventId), sentence.At.TotalSeconds, _excerpts.WithPaths(sentence.Text)];
    }

    private PageData.Diagram BuildDiagram(RunIndex index)
    {
        // The page needs one drawing style per kind of event. In a TraceEvent, Event is the kind as an enum, and Kind is its name.
        var firstOfEachKind = index.Events.DistinctBy(traced => traced.Kind);
        return new PageData.Diagram(
            State: [.. index.Events.Where(traced => traced.State is not null).SelectMany(EncodeStateChange)],
            Looks: [.. firstOfEachKind.Select(traced => EventLook.Of(traced.Event) with { Kind = traced.Kind })],
            Nodes: [.. DiagramLanes.AllNodes(index).Select(_texts.IndexOfNode)],
            Conditions: [.. index.Nodes.Select(ConditionsOf)],
            Operations: [.. index.Operations.Select(EncodeOperation)]);

        // A condition is a node's status during a stretch of the run. Scripts/run.js makes a map of these [node, conditions] pairs.
        object[] ConditionsOf(string node) => [_texts.IndexOfNode(node), index.ConditionsOf(node).Select(EncodeCondition).ToArray()];

        PageData.Condition EncodeCondition(NodeCondition condition) => new(
            PositionOf(condition.Since),
            Up: !condition.IsDown,
            condition.IsPaused,
            Cut: DiagramLanes.IsCutOff(index, condition),
            Epoch: condition.Epoch?.Text ?? "",
            (int)condition.Role);

        PageData.Operation EncodeOperation(TracedOperation operation) => new(
            From: PositionOf(operation.Begin),
            To: operation.End is { } end ? PositionOf(end) : PageData.NoEvent,
            // The operation's position in the longest legal order that the consistency check found.
            Place: operation.LegalOrderPosition,
            operation.IsWrong);
    }

    // Yields the event's position, the number of changed values, and then name, text and role for each. Scripts/run.js decodes this.
    private IEnumerable<int> EncodeStateChange(TraceEvent change)
    {
        yield return PositionOf(change);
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

    private PageData.Panels BuildPanels(Diagnosis diagnosis, RunFocus focus)
    {
        var scene = diagnosis.Scene;
        var stepEvents = new StepEvents(scene.Index);
        return new PageData.Panels(
            // Where the trouble first shows, such as a client's wrong result.
            Violation: PositionOf(scene.FirstSymptom),
            // The event on a node that led to it. A timeout has none.
            Breaking: PositionOf(scene.OffendingEvent ?? scene.FirstSymptom),
            IsBrokenByEvent: scene.OffendingEvent is not null,
            IsBreakingCited: scene.IsOffenceCited,
            Missing: DescribeMissingEvents(scene),
            Thrown: PositionOfThrow(scene),
            Accused: [.. scene.SuspectOperations().Take(SuspectsMax).Select(EncodeSuspect)],
            Silent: [.. focus.SilentLinks(DiagramLanes.AllNodes(scene.Index)).Take(SilentLinksMax).Select(PositionOf)],
            Evidence: [.. Diagnosis.InOrderOfTime(diagnosis.ChooseRows()).Select(EncodeRow)],
            // Whether the diagnosis has traced a lack of progress: the late work waited for A, which waited for B, and so on.
            IsStall: scene.Chain is { Clues.Count: > 0 },
            Opening: PositionOf(OpeningEvidence(diagnosis) is { } opening ? EventOf(opening) : scene.FirstSymptom),
            FirstLanes: [.. DiagramLanes.InitialNodes(diagnosis).Select(_texts.IndexOfNode)],
            // How the fields of the student's objects changed during the run, if that was recorded.
            Fields: scene.Fields.TopLevelFields.Any() ? new FieldData(Run, _texts.IndexOf, _excerpts).ToJson(scene) : null);

        PageData.Suspect EncodeSuspect(TracedOperation operation) => new(
            Title: $"{HeadingOf(operation, scene)}: {TitleOf(operation.Begin, scene.Index)}",
            Steps: [.. focus.EventsOf(operation).Select(PositionOf)]);

        PageData.EvidenceRow EncodeRow(Evidence evidence) => new(
            At: PhraseFormatter.FormatTime(evidence.At),
            Node: _texts.IndexOfNode(evidence.Node),
            Text: evidence.Text + evidence.TextSuffix,
            Details: [.. evidence.DetailLines],
            Event: PositionOf(EventOf(evidence)),
            scene.PlaceOf(evidence).IsNearby,
            Source: _excerpts.NumberOf(evidence.Source),
            Candidates: [.. evidence.Candidates.Select(_excerpts.NumberOf)],
            // Shown as "called from ..." after the Source line, so it makes no sense without that line.
            Outer: _excerpts.NumberOf(evidence.Source is null ? null : evidence.OuterCaller),
            Paths: [.. evidence.FieldPaths],
            evidence.Depth,
            IsLead: evidence == diagnosis.Lead);

        // A "turn" is a node's whole reaction to an input, such as a message. For a turn, link to the event that shows the resulting state,
        // which may be a separate event at the same instant.
        TraceEvent EventOf(Evidence evidence)
        {
            var happened = scene.PlaceOf(evidence).Event;
            return evidence.DescribesTurn ? stepEvents.ResultOf(happened) : happened;
        }
    }

    // Repetitions that were dropped from the middle of the trace have a row that says so, and usually don't matter.
    private static string DescribeMissingEvents(FailureScene scene)
    {
        const string Advice = "To get a shorter run, use ./lab shrink.";
        if (scene.Loss != EventLoss.None)
            return $"The run is too long, so events that the check is about are missing. {Advice}";
        return scene.Index.Events is [{ Variant: EventVariant.Gap }, var first, ..]
            ? $"The run is too long, so the events before {PhraseFormatter.FormatTime(first)} are missing. {Advice}"
            : "";
    }

    // Returns the position of the event at which the student's code threw the exception that failed the run, or NoEvent.
    private int PositionOfThrow(FailureScene scene)
    {
        bool hasStudentFrame = Run.Failure?.Details.Split('\n').Any(StudentFrames.IsStudentFrame) == true;
        if (!hasStudentFrame)
            return PageData.NoEvent;

        // Each await rethrows the exception, so there may be a series of Throw events just before the failure. Only the first of them has
        // the line that originally threw.
        var latestFirst = scene.Index.Events.Take(PositionOf(scene.FirstSymptom)).Reverse();
        var firstThrow = latestFirst.TakeWhile(traced => traced.Event == EventKind.Throw).LastOrDefault();
        return PositionOf(firstThrow ?? scene.FirstSymptom);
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

    // Says why the page retraces an operation. If the failed check has marked none, the operation is merely the one that returned just
    // before the check. A mark's Value is the name that the failure's message uses for the operation, such as T1.
    private static string HeadingOf(TracedOperation operation, FailureScene scene) => operation switch
    {
        { End: null, Conflict.Value: { } name } => $"Without an answer, {name}",
        { End: null } => "Without an answer",
        { Conflict.Value: { } name } => $"From call to return, {name}",
        { Conflict: null } when operation == scene.Operation => "Returned before the check failed",
        _ => "From call to return",
    };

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

    private int PositionOf(TraceEvent traced) => traced.Id - FirstEventId;
}
