using System.Text.Json.Nodes;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the student's fields for the script of a page, in columns like the events. See <c>history.js</c>.</summary>
/// <param name="run">A traced run that has recorded its fields.</param>
/// <param name="textOf">Returns the number of a text in the page's list.</param>
/// <param name="code">The page's lines of code.</param>
internal sealed class FieldData(RunResult run, Func<string?, int> textOf, SourceExcerpts code)
{
    private const int Removed = -1;

    private readonly RunIndex _index = RunIndex.Of(run);
    private readonly int _firstEvent = run.Trace[0].Id;

    public JsonObject ToJson(FailureScene scene)
    {
        var log = scene.Fields.Log;
        var steps = new StepEvents(_index).Place(log.Steps.Where(step => step.Changes.Count > 0)).ToList();
        var changes = steps.SelectMany(step => step.Changes).ToList();
        var previousEvents = steps.Select(step => step.Event).Prepend(_firstEvent);
        string? focus = scene.Nodes.Intersect(scene.Fields.Nodes).Concat(scene.Fields.Nodes).FirstOrDefault();
        return new JsonObject
        {
            ["parent"] = Column(log.Paths.Select(path => path.Parent)),
            ["name"] = Column(log.Paths.Select(path => textOf(path.Name))),
            ["isTime"] = Column(log.Paths.Select(path => path.IsTime ? 1 : 0)),
            ["isLower"] = Column(log.Paths.Select(path => path.IsOfLowerLab ? 1 : 0)),
            ["event"] = Column(steps.Zip(previousEvents, (step, previous) => step.Event - previous)),
            ["earlier"] = Column(steps.Select(MillisecondsBeforeEvent)),
            ["node"] = Column(steps.Select(step => textOf(scene.Words.In(step.Node)))),
            ["method"] = Column(steps.Select(step => textOf(step.Method))),
            ["source"] = Column(steps.Select(step => code.NumberOf(step.Source))),
            ["count"] = Column(steps.Select(step => step.Changes.Count)),
            ["path"] = Column(changes.Select(change => change.Key)),
            ["value"] = Column(changes.Select(change => change.Value is null ? Removed : textOf(change.Value))),
            ["member"] = textOf(FieldText.Member),
            ["fullAt"] = log.FullAt?.TotalSeconds,
            ["focus"] = textOf(scene.Words.In(focus ?? "")),
        };
    }

    private static JsonArray Column(IEnumerable<int> numbers) => new([.. numbers.Select(number => (JsonNode)number)]);

    // It is -1 for a step that belongs to its event.
    private int MillisecondsBeforeEvent(FieldStep step) =>
        step.IsOfEvent ? -1 : (int)Math.Max(0, (_index.Find(step.Event)!.At - step.At).TotalMilliseconds);
}
