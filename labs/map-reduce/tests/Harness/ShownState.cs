namespace Labs.MapReduceLab.Tests;

/// <summary>Supplies the state that the diagram of a run shows beside each node: a worker's task, and whether the coordinator says that the
/// job is done.</summary>
internal static class ShownState
{
    /// <summary>Registers the callback through which the simulator reads a node's state.</summary>
    public static void Show(JobCluster cluster) => cluster.World.ShowState(node => Of(cluster, node));

    // Returns null for a node that is not part of the job.
    private static StateValue[]? Of(JobCluster cluster, SimulatedNode node)
    {
        if (node == cluster.Coordinator)
            return [new("job", cluster.IsDone ? "done" : "under way")];
        if (cluster.Workers.All(worker => worker.Node != node))
            return null;
        string task = cluster.Watch.TaskOf(node) ?? "";
        // The diagram's styles are named after leader election. They are borrowed here so that idle, mapping and reducing workers look
        // different. The task is shown as the epoch, which determines the color of the worker's column.
        var role = task.Split(' ')[0] switch
        {
            "map" => new StateValue("role", "map", StateRole.Stands),
            "reduce" => new StateValue("role", "reduce", StateRole.Leads),
            _ => new StateValue("role", "idle", StateRole.Follows),
        };
        return [role, new("task", task, StateRole.Epoch)];
    }
}
