using System.Reflection;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Finds the tasks that wait for a task, through any number of awaits, <c>Task.WhenAll</c> and <c>Task.WhenAny</c>.</summary>
/// <remarks>It reads a task's continuations, as a debugger does. Adding a continuation could change the order of the run.</remarks>
internal sealed class TaskWaiters
{
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly FieldInfo? Continuations = typeof(Task).GetField("m_continuationObject", OwnFields);

    private readonly ConditionalWeakTable<Task, List<object?>> _promised = [];

    /// <summary>Records that code will complete the task of a <see cref="TaskCompletionSource"/> when another task ends.</summary>
    public void Promise(Task awaited, Task promised) => _promised.GetOrCreateValue(awaited).Add(promised);

    /// <summary>Whether a task is an open task, or waits for it.</summary>
    public bool WaitsFor(Task waiter, Task open)
    {
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        var ahead = new Stack<object>([open]);
        while (ahead.Count > 0)
        {
            object link = ahead.Pop();
            bool isNew = seen.Add(link);
            if (!isNew)
                continue;
            foreach (object next in After(link).OfType<object>())
                ahead.Push(next);
        }

        return seen.Contains(waiter);
    }

    // The task of an async method is itself the target of its continuations. The runtime may wrap them in other objects.
    private IEnumerable<object?> After(object link) => link switch
    {
        Task task => [Continuations?.GetValue(task), _promised.TryGetValue(task, out var promised) ? promised : null],
        List<object?> several => several,
        Action action => [action.Target],
        _ when link.GetType().Assembly == typeof(Task).Assembly => ActionsIn(link),
        _ => [],
    };

    private static IEnumerable<object?> ActionsIn(object wrapper) =>
        wrapper.GetType().GetFields(OwnFields).Where(field => field.FieldType == typeof(Action)).Select(field => field.GetValue(wrapper));
}
