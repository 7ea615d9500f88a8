namespace Labs.MapReduceLab.Tests;

/// <summary>The state in the picture of a run: the task of each worker, and whether the coordinator says that the job is done.</summary>
internal static class ShownState
{
    /// <summary>Begins to show the state.</summary>
    public static void Show(JobCluster cluster) => cluster.World.ShowState(node => Of(cluster, node));

    private static StateValue[]? Of(JobCluster cluster, SimulatedNode node)
    {
        if (node == cluster.Coordinator)
            return [new("job", cluster.IsDone ? "done" : "under way")];
        if (cluster.Workers.All(worker => worker.Node != node))
            return null;
        string task = cluster.Watch.TaskOf(node) ?? "";
        var role = task.Split(' ')[0] switch
        {
            "map" => new StateValue("role", "map", StateRole.Stands),
            "reduce" => new StateValue("role", "reduce", StateRole.Leads),
            _ => new StateValue("role", "idle", StateRole.Follows),
        };
        return [role, new("task", task, StateRole.Epoch)];
    }
}
