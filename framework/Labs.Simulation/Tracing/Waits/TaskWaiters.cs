using System.Reflection;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Finds out whether one task is waiting for another, through any number of awaits, <c>Task.WhenAll</c> and <c>Task.WhenAny</c>,
/// so that a report can tell which calls a stuck scenario depends on.</summary>
/// <remarks>.NET has no public API for this, and adding a continuation could change the order of the run. So this class follows the tasks'
/// continuations by reflection, as a debugger does. That relies on internals of the runtime: if they change, nothing throws, but waiters
/// are no longer found.</remarks>
internal sealed class TaskWaiters
{
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // On an unfinished task, this field holds null, a single continuation, or a List<object?> of continuations.
    private static readonly FieldInfo? ContinuationField = typeof(Task).GetField("m_continuationObject", OwnFields);

    // The dependencies that were declared with AddDependency: for each awaited task, the tasks that wait for it.
    private readonly ConditionalWeakTable<Task, List<object?>> _promised = [];

    /// <summary>Declares a dependency that the continuations don't reveal: code will complete <paramref name="promised"/>, the task of a
    /// <see cref="TaskCompletionSource"/>, when <paramref name="awaited"/> ends.</summary>
    public void AddDependency(Task awaited, Task promised) => _promised.GetOrCreateValue(awaited).Add(promised);

    /// <summary>Whether <paramref name="waiter"/> waits for the unfinished task <paramref name="open"/>, or is that task itself.</summary>
    public bool WaitsFor(Task waiter, Task open)
    {
        // A task refers to its waiters, and not the reverse, so the depth-first search starts at the awaited task.
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        var toVisit = new Stack<object>([open]);
        while (toVisit.Count > 0)
        {
            object link = toVisit.Pop();
            bool isNew = seen.Add(link);
            if (!isNew)
                continue;
            foreach (object next in After(link).OfType<object>())
                toVisit.Push(next);
        }

        return seen.Contains(waiter);
    }

    // Returns the objects that lead from a task or a continuation towards its waiters. The continuation of an await is the task of the
    // awaiting async method, or an Action whose target is that task. The runtime may wrap the Action in an object of its own.
    private IEnumerable<object?> After(object link) => link switch
    {
        Task task => [ContinuationField?.GetValue(task), _promised.TryGetValue(task, out var promised) ? promised : null],
        List<object?> list => list,
        Action action => [action.Target],
        _ when link.GetType().Assembly == typeof(Task).Assembly => ActionsIn(link),
        _ => [],
    };

    private static IEnumerable<object?> ActionsIn(object wrapper) =>
        wrapper.GetType().GetFields(OwnFields).Where(field => field.FieldType == typeof(Action)).Select(field => field.GetValue(wrapper));
}
