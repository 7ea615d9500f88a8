using System.Text.Json.Nodes;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Encodes the recorded history of the student's fields for the HTML page that draws a run, so that the page can show each node's
/// fields as they were at any event.</summary>
/// <remarks>
/// <para>There are three tables, each stored as parallel arrays of numbers (<i>columns</i>). A <i>path</i> is a field or an item, such as
/// <c>_log[2]</c>. A <i>step</i> is an uninterrupted stretch of a node's code. A <i>change</i> is the new value that a step gave a
/// path.</para>
/// <para><c>Scripts/history.js</c> reads the columns by name, and must be changed together with this class.</para>
/// </remarks>
/// <param name="run">A traced run that has recorded its fields.</param>
/// <param name="textIndex">Adds a string to the page's table of texts, and returns its index there.</param>
internal sealed class FieldData(RunResult run, Func<string?, int> textIndex, SourceExcerpts excerpts)
{
    // In the column "value": the field or item no longer exists.
    private const int Removed = -1;

    // In the column "earlier": the step ran as a part of its event, and so has no time of its own.
    private const int DuringEvent = -1;

    private readonly RunIndex _index = RunIndex.Of(run);
    private readonly int _firstEvent = run.Trace[0].Id;

    /// <param name="scene">The analysis of the run's failure. <c>Fields</c> is the recorded history, and <c>Formatter.Reword</c> gives a
    /// node its name in reports, such as <c>server 0</c> for <c>raft/0</c>.</param>
    public JsonObject ToJson(FailureScene scene)
    {
        var log = scene.Fields.Log;
        // The page navigates by events. A step's Event is the Id of the event at which its changes appear, and StepEvents adjusts it so
        // that the fields change together with the node's other displayed state, such as its role.
        var steps = new StepEvents(_index).MoveToShownEvents(log.Steps.Where(step => step.Changes.Count > 0)).ToList();
        var lines = steps.SelectMany(step => step.Changes.Keys.Select(path => step.Lines.GetValueOrDefault(path, []))).ToList();
        var changes = steps.SelectMany(step => step.Changes).ToList();
        var previousEvents = steps.Select(step => step.Event).Prepend(_firstEvent);
        // The page first shows the fields of a node that is involved in the failure, or else of any node with recorded fields.
        string? initialNode = scene.Nodes.Intersect(scene.Fields.Nodes).Concat(scene.Fields.Nodes).FirstOrDefault();
        return new JsonObject
        {
            // One entry per path. "parent" is the index of the enclosing path, or -1 for a top-level object. "isLower" marks a top-level
            // object from an earlier lab, such as Raft under a key-value store.
            ["parent"] = Column(log.Paths.Select(path => path.Parent)),
            ["name"] = Column(log.Paths.Select(path => textIndex(path.Name))),
            ["isTime"] = Column(log.Paths.Select(path => path.IsTime ? 1 : 0)),
            ["isLower"] = Column(log.Paths.Select(path => path.IsOfLowerLab ? 1 : 0)),
            // One entry per step. "event" is delta-encoded: the distance from the previous step's event, or from the trace's first event.
            ["event"] = Column(steps.Zip(previousEvents, (step, previous) => step.Event - previous)),
            ["earlier"] = Column(steps.Select(MillisecondsBeforeEvent)),
            ["node"] = Column(steps.Select(step => textIndex(scene.Formatter.Reword(step.Node)))),
            // The method of the lab's interface with which the step began, if any.
            ["method"] = Column(steps.Select(step => textIndex(step.Method))),
            ["count"] = Column(steps.Select(step => step.Changes.Count)),
            // One entry per change, in the order of the steps. "count" says how many changes belong to each step.
            ["path"] = Column(changes.Select(change => change.Key)),
            ["value"] = Column(changes.Select(change => change.Value is null ? Removed : textIndex(change.Value))),
            // The number of the lines that may have made the change, and then these lines in a column of their own.
            ["sourceCount"] = Column(lines.Select(candidates => candidates.Count)),
            ["source"] = Column(lines.SelectMany(candidates => candidates).Select(excerpts.NumberOf)),
            // The rest are single values. A set is recorded like a dictionary, and the page recognizes its items by this dummy value.
            ["member"] = textIndex(FieldText.SetItemValue),
            // The time at which the recording reached its limit, if it did. After that, only the final values are known.
            ["fullAt"] = log.FullAt?.TotalSeconds,
            ["focus"] = textIndex(scene.Formatter.Reword(initialNode ?? "")),
        };
    }

    private static JsonArray Column(IEnumerable<int> numbers) => new([.. numbers.Select(number => (JsonNode)number)]);

    // Some code, such as a timer's callback, runs without producing an event (IsOfEvent is false). Its step is attached to a nearby event,
    // and this offset lets the page show the step's own time.
    private int MillisecondsBeforeEvent(FieldStep step) =>
        step.IsOfEvent ? DuringEvent : (int)Math.Max(0, (_index.Find(step.Event)!.At - step.At).TotalMilliseconds);
}
