using System.Text.Json.Nodes;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the student's fields for the script of a page, in columns like the events. See <c>history.js</c>.</summary>
/// <remarks>There are three tables. A <i>path</i> is a field or an item, such as <c>_log[2]</c>. A <i>step</i> is a stretch of code that
/// ran at a node. A <i>change</i> is the new value that a step gave a path.</remarks>
/// <param name="run">A traced run that has recorded its fields.</param>
internal sealed class FieldData(RunResult run, Func<string?, int> textIndex, SourceExcerpts code)
{
    private const int Removed = -1;
    private const int DuringEvent = -1;

    private readonly RunIndex _index = RunIndex.Of(run);
    private readonly int _firstEvent = run.Trace[0].Id;

    public JsonObject ToJson(FailureScene scene)
    {
        var log = scene.Fields.Log;
        var steps = new StepEvents(_index).Place(log.Steps.Where(step => step.Changes.Count > 0)).ToList();
        var changes = steps.SelectMany(step => step.Changes).ToList();
        var previousEvents = steps.Select(step => step.Event).Prepend(_firstEvent);
        // The page first shows the fields of a node that the failure is about, or else of any node that has some.
        string? focus = scene.Nodes.Intersect(scene.Fields.Nodes).Concat(scene.Fields.Nodes).FirstOrDefault();
        return new JsonObject
        {
            // For each path. Its parent is the path that contains it.
            ["parent"] = Column(log.Paths.Select(path => path.Parent)),
            ["name"] = Column(log.Paths.Select(path => textIndex(path.Name))),
            ["isTime"] = Column(log.Paths.Select(path => path.IsTime ? 1 : 0)),
            ["isLower"] = Column(log.Paths.Select(path => path.IsOfLowerLab ? 1 : 0)),
            // For each step. Its event is written as the distance from that of the step before.
            ["event"] = Column(steps.Zip(previousEvents, (step, previous) => step.Event - previous)),
            ["earlier"] = Column(steps.Select(MillisecondsBeforeEvent)),
            ["node"] = Column(steps.Select(step => textIndex(scene.Words.In(step.Node)))),
            ["method"] = Column(steps.Select(step => textIndex(step.Method))),
            ["source"] = Column(steps.Select(step => code.NumberOf(step.Source))),
            ["count"] = Column(steps.Select(step => step.Changes.Count)),
            // For each change, in the order of the steps. "count" says how many belong to each step.
            ["path"] = Column(changes.Select(change => change.Key)),
            ["value"] = Column(changes.Select(change => change.Value is null ? Removed : textIndex(change.Value))),
            // Single values: the text that each item of a set has, and the time after which only the run's end was recorded.
            ["member"] = textIndex(FieldText.Member),
            ["fullAt"] = log.FullAt?.TotalSeconds,
            ["focus"] = textIndex(scene.Words.In(focus ?? "")),
        };
    }

    private static JsonArray Column(IEnumerable<int> numbers) => new([.. numbers.Select(number => (JsonNode)number)]);

    private int MillisecondsBeforeEvent(FieldStep step) =>
        step.IsOfEvent ? DuringEvent : (int)Math.Max(0, (_index.Find(step.Event)!.At - step.At).TotalMilliseconds);
}
