using System.Runtime.CompilerServices;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Answers questions about the past values of a student's fields, such as "what did this field hold at that event, and which line
/// set it?", so that a failure report can show how a wrong state came about.</summary>
/// <remarks>
/// <para>The run's <see cref="FieldLog"/> stores only changes. This class indexes them by node and path, and looks up a value by finding
/// its last change.</para>
/// <para>A <i>path</i> identifies one value, such as <c>Store._table["k"].Version</c>, and is an index into <see cref="Paths"/>. All nodes
/// share one tree of paths. Its roots are the <i>main objects</i>, the student's top-level objects such as <c>Store</c>. The children of a
/// path, its <i>parts</i>, are an object's fields or a collection's items.</para>
/// <para>A <i>step</i> holds the changes made by one uninterrupted stretch of a node's code. Its <c>Changes</c> maps each changed path to
/// the new value's text, or to null if the path no longer exists. A <c>stepIndex</c> is an index into <see cref="Steps"/>, which
/// interleaves the steps of all nodes in order. The index -1 stands for the time before all steps.</para>
/// </remarks>
internal sealed class FieldHistory
{
    /// <summary>A pseudo-path that is the parent of all main objects. It has no entry in <see cref="Paths"/>.</summary>
    public const int RootPath = -1;

    private static readonly ConditionalWeakTable<FieldLog, FieldHistory> HistoriesByLog = [];

    private readonly ILookup<int, int> _parts;
    private readonly ILookup<string, int> _stepsByNode;

    // The collections in which an item was left out, for example because of a size limit. The recorder puts a placeholder in place of what
    // it leaves out, and sets IsCut on the placeholder's path. The flag holds for the whole run and for all nodes.
    private readonly HashSet<int> _cutCollections;

    // The steps that changed each path's own text, in ascending order, so that they can be binary searched.
    private readonly Dictionary<(string Node, int Path), List<int>> _stepIndexesByPath = [];

    private FieldHistory(FieldLog log)
    {
        Log = log;
        _parts = AllPaths.ToLookup(path => Paths[path].Parent);
        _cutCollections = [.. Paths.Where(path => path.IsCut && path.Name.StartsWith('[')).Select(path => path.Parent)];
        _stepsByNode = Enumerable.Range(0, Steps.Count).ToLookup(stepIndex => Steps[stepIndex].Node);
        foreach (var (stepIndex, step) in Steps.Index())
        {
            foreach (int path in step.Changes.Keys)
            {
                _stepIndexesByPath.TryAdd((step.Node, path), []);
                _stepIndexesByPath[(step.Node, path)].Add(stepIndex);
            }
        }
    }

    public FieldLog Log { get; }

    public IReadOnlyList<FieldPath> Paths => Log.Paths;

    public IReadOnlyList<FieldStep> Steps => Log.Steps;

    /// <summary>Whether the fields were recorded up to the end of the run, without reaching the log's size or cost limit.</summary>
    /// <remarks>Once that limit is reached, each node has only one more step, which jumps to its values at the end of the run.</remarks>
    public bool IsRecordedToEnd => Log.FullAt is null;

    /// <summary>The nodes for which any field was recorded.</summary>
    public IReadOnlyList<string> Nodes => field ??=
        [.. _stepsByNode.Where(ofNode => ofNode.Any(stepIndex => Steps[stepIndex].Changes.Count > 0)).Select(ofNode => ofNode.Key)];

    public IEnumerable<int> AllPaths => Enumerable.Range(0, Paths.Count);

    /// <summary>The fields of all main objects.</summary>
    public IEnumerable<int> TopLevelFields => PartsOf(RootPath).SelectMany(PartsOf);

    /// <summary>Returns the history of a log. It is built once, and then cached for as long as the log lives.</summary>
    public static FieldHistory Of(FieldLog log) => HistoriesByLog.GetValue(log, static log => new FieldHistory(log));

    /// <summary>Lists the fields or items that a path has ever had.</summary>
    public IEnumerable<int> PartsOf(int path) => _parts[path];

    /// <summary>Lists a path and all paths inside it.</summary>
    public IEnumerable<int> TreeOf(int path) => PartsOf(path).SelectMany(TreeOf).Prepend(path);

    /// <summary>Lists a path and the paths that contain it, the main object last.</summary>
    public IEnumerable<int> AncestryOf(int path)
    {
        for (int at = path; at != RootPath; at = Paths[at].Parent)
            yield return at;
    }

    public FieldPath MainObjectOf(int path) => Paths[AncestryOf(path).Last()];

    /// <summary>Returns the top-level field that contains a path, such as <c>Store._table</c> for <c>Store._table["k"].Version</c>. For a
    /// main object, it returns the object itself.</summary>
    public int FieldOf(int path) => AncestryOf(path).TakeLast(2).First();

    /// <summary>Whether a path is an item of a collection. An item's name is its key or index in square brackets.</summary>
    public bool IsItem(int path) => Paths[path].Name.StartsWith('[');

    /// <summary>Whether the recorder never left out anything inside a path, so that a missing item was really not there.</summary>
    public bool HasAllPartsRecorded(int path) => !TreeOf(path).Any(inner => Paths[inner].IsCut);

    /// <summary>Whether the recorder never left out this path, or a part of any collection that contains it.</summary>
    /// <remarks>Otherwise the path may appear or vanish in the log although the student's code didn't change it. This looks at what
    /// encloses the path, whereas <see cref="HasAllPartsRecorded"/> looks inside it.</remarks>
    public bool IsAlwaysRecorded(int path) =>
        !Paths[path].IsCut && !AncestryOf(path).Skip(1).Any(outer => Paths[outer].IsCut || _cutCollections.Contains(outer));

    /// <summary>Whether a path lies inside a main object of the lab under test, rather than of an earlier lab that it builds on, such as
    /// Raft under a key-value store. It is false for a main object itself.</summary>
    public bool IsOfTestedLab(int path) => Paths[path].Parent != RootPath && !MainObjectOf(path).IsOfLowerLab;

    /// <summary>Returns a grouping key that ignores the keys and indexes in a path, so that <c>_peers[0].Count</c> and
    /// <c>_peers[1].Count</c> have the same shape.</summary>
    public string ShapeOf(int path) => string.Join('.', AncestryOf(path).Select(outer => IsItem(outer) ? "" : Paths[outer].Name));

    /// <summary>Names a path as the code would, such as <c>Store._table["k"].Version</c>.</summary>
    public string FullNameOf(int path) => Join(AncestryOf(path));

    /// <summary>Names a path without its main object, such as <c>_table["k"].Version</c>.</summary>
    public string NameOf(int path) => Paths[path].Parent == RootPath ? Paths[path].Name : Join(AncestryOf(path).SkipLast(1));

    public IEnumerable<int> StepIndexesOf(string node) => _stepsByNode[node];

    /// <summary>Lists the indexes of the steps in which a path, or anything inside it, has changed on a node.</summary>
    public List<int> StepsThatChange(string node, int path) =>
        [.. TreeOf(path).SelectMany(inner => _stepIndexesByPath.GetValueOrDefault((node, inner), [])).Distinct().Order()];

    /// <summary>Lists the source line at which a step changed a path, or all the lines at which it may have. The list is empty if they are
    /// unknown, or if the step didn't change the path.</summary>
    /// <remarks>A report shows a value with its parts, so the lines of the changes inside the path count, too.</remarks>
    public IReadOnlyList<SourceLine> LinesThatChange(int stepIndex, int path)
    {
        var step = Steps[stepIndex];
        var inside = step.Changes.Keys.Where(changed => AncestryOf(changed).Contains(path));
        return AllOrNone(inside.Select(changed => step.Lines.GetValueOrDefault(changed, [])));
    }

    /// <summary>Joins the lines of several changes. If those of one change are unknown, the others would mislead, so none is
    /// returned.</summary>
    public static IReadOnlyList<SourceLine> AllOrNone(IEnumerable<IReadOnlyList<SourceLine>> linesOfChanges)
    {
        var lists = linesOfChanges.ToList();
        return lists.Exists(lines => lines.Count == 0) ? [] : SourceLine.InOrder(lists.SelectMany(lines => lines));
    }

    /// <summary>Returns the displayed text of a node's path just after a step of any node; null if the path didn't exist then.</summary>
    public string? TextAt(string node, int path, int stepIndex) =>
        LastSetOf(node, path, stepIndex) is >= 0 and int last ? Steps[last].Changes[path] : null;

    /// <summary>Returns the index of the last step, at or before the given one, that changed a path's own text; -1 if there is
    /// none.</summary>
    /// <remarks>The own text of an object or a collection is only its type or size, so a change of one of its parts may leave that text the
    /// same.</remarks>
    public int LastSetOf(string node, int path, int stepIndex)
    {
        if (!_stepIndexesByPath.TryGetValue((node, path), out var stepIndexes))
            return -1;
        int found = stepIndexes.BinarySearch(stepIndex);
        int last = found >= 0 ? found : ~found - 1;
        return last < 0 ? -1 : stepIndexes[last];
    }

    /// <summary>Returns the fields of a step's node just after that step.</summary>
    public NodeState StateAfter(int stepIndex) => new(this, Steps[stepIndex].Node, stepIndex);

    /// <summary>Returns the fields of a step's node just before that step.</summary>
    public NodeState StateBefore(int stepIndex) => new(this, Steps[stepIndex].Node, stepIndex - 1);

    /// <summary>Returns the fields of a node just after an event.</summary>
    /// <remarks>A step's <c>Event</c> is the id of the first trace event after which the node has the step's values.</remarks>
    public NodeState StateAt(string node, TraceEvent happened) =>
        new(this, node, StepIndexesOf(node).LastOrDefault(stepIndex => Steps[stepIndex].Event <= happened.Id, defaultValue: -1));

    private string Join(IEnumerable<int> ancestry) =>
        string.Concat(ancestry.Reverse().Select(path => IsItem(path) ? Paths[path].Name : $".{Paths[path].Name}")).TrimStart('.');
}
