using System.Runtime.CompilerServices;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The look-ups in a run's <see cref="FieldLog"/>, which records how the student's fields have changed.</summary>
/// <remarks>A <i>path</i> stands for one value, such as <c>Store._table["k"].Version</c>, and is an index into <see cref="Paths"/>. A
/// <i>step</i> is the changes that one node's code has made without a pause. A <c>stepIndex</c> is an index into <see cref="Steps"/>,
/// which has the steps of all nodes in order. A step's <see cref="FieldStep.Applied"/> is an index of the replicated log.</remarks>
internal sealed class FieldHistory
{
    /// <summary>The parent of all main objects.</summary>
    public const int Top = -1;

    private static readonly ConditionalWeakTable<FieldLog, FieldHistory> Known = [];

    private readonly ILookup<int, int> _parts;
    private readonly ILookup<string, int> _stepIndexes;
    private readonly HashSet<int> _cutCollections;
    private readonly Dictionary<(string Node, int Path), List<int>> _changes = [];

    private FieldHistory(FieldLog log)
    {
        Log = log;
        _parts = AllPaths.ToLookup(path => Paths[path].Parent);
        _cutCollections = [.. Paths.Where(path => path.IsCut && path.Name.StartsWith('[')).Select(path => path.Parent)];
        _stepIndexes = Enumerable.Range(0, Steps.Count).ToLookup(stepIndex => Steps[stepIndex].Node);
        foreach (var (stepIndex, step) in Steps.Index())
        {
            foreach (int path in step.Changes.Keys)
            {
                _changes.TryAdd((step.Node, path), []);
                _changes[(step.Node, path)].Add(stepIndex);
            }
        }
    }

    public FieldLog Log { get; }

    public IReadOnlyList<FieldPath> Paths => Log.Paths;

    public IReadOnlyList<FieldStep> Steps => Log.Steps;

    /// <summary>Whether the fields were recorded up to the end of the run.</summary>
    public bool IsWhole => Log.FullAt is null;

    /// <summary>The nodes that have fields.</summary>
    public IReadOnlyList<string> Nodes => field ??=
        [.. _stepIndexes.Where(ofNode => ofNode.Any(stepIndex => Steps[stepIndex].Changes.Count > 0)).Select(ofNode => ofNode.Key)];

    public IEnumerable<int> AllPaths => Enumerable.Range(0, Paths.Count);

    /// <summary>The fields of all main objects.</summary>
    public IEnumerable<int> Fields => PartsOf(Top).SelectMany(PartsOf);

    public static FieldHistory Of(FieldLog log) => Known.GetValue(log, static log => new FieldHistory(log));

    /// <summary>Lists the fields or items that a path has ever had.</summary>
    public IEnumerable<int> PartsOf(int path) => _parts[path];

    /// <summary>Lists a path and all paths inside it.</summary>
    public IEnumerable<int> TreeOf(int path) => PartsOf(path).SelectMany(TreeOf).Prepend(path);

    /// <summary>Lists a path and the paths that contain it, the main object last.</summary>
    public IEnumerable<int> AncestryOf(int path)
    {
        for (int at = path; at != Top; at = Paths[at].Parent)
            yield return at;
    }

    public FieldPath MainObjectOf(int path) => Paths[AncestryOf(path).Last()];

    /// <summary>Returns the field of a main object that contains a path; for a main object, the object itself.</summary>
    public int FieldOf(int path) => AncestryOf(path).TakeLast(2).First();

    public bool IsItem(int path) => Paths[path].Name.StartsWith('[');

    /// <summary>Whether nothing was ever left out inside a path, so that an item that is missing was really not there.</summary>
    public bool IsComplete(int path) => !TreeOf(path).Any(inner => Paths[inner].IsCut);

    /// <summary>Whether a path lies in no collection that was read only in part, so that it comes and goes only with its value.</summary>
    public bool IsReadWhole(int path) =>
        !Paths[path].IsCut && !AncestryOf(path).Skip(1).Any(outer => Paths[outer].IsCut || _cutCollections.Contains(outer));

    /// <summary>Whether a path lies inside a main object that doesn't belong to a lower lab.</summary>
    public bool IsOfTestedLab(int path) => Paths[path].Parent != Top && !MainObjectOf(path).IsOfLowerLab;

    /// <summary>Returns a text that is equal for the same member of all items of a collection.</summary>
    public string ShapeOf(int path) => string.Join('.', AncestryOf(path).Select(outer => IsItem(outer) ? "" : Paths[outer].Name));

    /// <summary>Names a path as the code would, such as <c>Store._table["k"].Version</c>.</summary>
    public string FullNameOf(int path) => Join(AncestryOf(path));

    /// <summary>Names a path without its main object, such as <c>_table["k"].Version</c>.</summary>
    public string NameOf(int path) => Paths[path].Parent == Top ? Paths[path].Name : Join(AncestryOf(path).SkipLast(1));

    public IEnumerable<int> StepIndexesOf(string node) => _stepIndexes[node];

    /// <summary>Lists the indexes of the steps in which a path, or anything inside it, has changed on a node.</summary>
    public List<int> ChangesOf(string node, int path) =>
        [.. TreeOf(path).SelectMany(inner => _changes.GetValueOrDefault((node, inner), [])).Distinct().Order()];

    /// <summary>Returns the line with which a step has changed one of some paths; null if none is known.</summary>
    public SourceLine? LineThatSets(int stepIndex, IEnumerable<int> paths) =>
        paths.SelectMany(AncestryOf).Select(Steps[stepIndex].Lines.GetValueOrDefault).FirstOrDefault(line => line is not null);

    /// <summary>Returns the text of a path just after a step; null if the path didn't exist.</summary>
    public string? TextAt(string node, int path, int stepIndex) =>
        LastSetOf(node, path, stepIndex) is >= 0 and int last ? Steps[last].Changes[path] : null;

    /// <summary>Returns the index of the last step, up to a given one, that has changed a path's own text; -1 if there is none.</summary>
    public int LastSetOf(string node, int path, int stepIndex)
    {
        if (!_changes.TryGetValue((node, path), out var stepIndexes))
            return -1;
        int found = stepIndexes.BinarySearch(stepIndex);
        int last = found >= 0 ? found : ~found - 1;
        return last < 0 ? -1 : stepIndexes[last];
    }

    /// <summary>Returns the fields of a step's node just after that step.</summary>
    public NodeState After(int stepIndex) => new(this, Steps[stepIndex].Node, stepIndex);

    /// <summary>Returns the fields of a step's node just before that step.</summary>
    public NodeState Before(int stepIndex) => new(this, Steps[stepIndex].Node, stepIndex - 1);

    /// <summary>Returns the fields of a node just after an event.</summary>
    public NodeState At(string node, TraceEvent happened) =>
        new(this, node, StepIndexesOf(node).LastOrDefault(stepIndex => Steps[stepIndex].Event <= happened.Id, defaultValue: -1));

    private string Join(IEnumerable<int> ancestry) =>
        string.Concat(ancestry.Reverse().Select(path => IsItem(path) ? Paths[path].Name : $".{Paths[path].Name}")).TrimStart('.');
}
