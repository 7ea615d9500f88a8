using Labs.Framework;

namespace Labs.MapReduceLab;

/// <summary>A worker: it asks the coordinator for tasks, and does them.</summary>
public sealed class Worker : IWorker
{
    private readonly INode _node;
    private readonly IPeer _coordinator;
    private readonly ISharedFolder _files;
    private readonly IApplication _application;

    /// <summary>Makes a worker that has no task yet.</summary>
    public Worker(INode node, string coordinator, ISharedFolder files, IApplication application)
    {
        _node = node;
        _coordinator = node.Connect(coordinator);
        _files = files;
        _application = application;
    }

    /// <inheritdoc/>
    public Task RunAsync()
    {
        // TODO(A): in a loop: ask for a task (await _coordinator.CallAsync(...)) and do it. If there is none, wait for Pace.Ask
        // (await _node.Delay(...)). Return when the job is done.
        // TODO(C): the call returns null if there was no answer. What do you know then?
        throw new NotImplementedException("Worker.RunAsync: part A is not written yet");
    }

    private Task MapAsync(Assignment task)
    {
        // TODO(A): read the input file, call the application, and write the pairs into one file for each reduce (Job.PartitionOf).
        // A reduce may get no pairs from this map.
        // TODO(C): a late worker may write these files again while a reduce reads them.
        throw new NotImplementedException("Worker.MapAsync: part A is not written yet");
    }

    private Task ReduceAsync(Assignment task)
    {
        // TODO(A): read this reduce's file of each map, collect the values of each key, and call the application for one key after the
        // other, in ordinal order. Write the lines into the output file (Job.OutputOf).
        // Others see a file while it is being written. How do you let them see only whole ones?
        throw new NotImplementedException("Worker.ReduceAsync: part A is not written yet");
    }
}
