using System.Reflection;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>Describes how a lab's submission works on a folder of files as real processes, for <c>labs run LAB --input DIR</c>: a
/// coordinator, and workers that can be killed.</summary>
/// <remarks>A suite has at most one class that derives from this one, with a public constructor without parameters.</remarks>
public abstract class JobDeployment
{
    /// <summary>The address of the coordinator. Its process is never killed.</summary>
    public const string CoordinatorAddress = "coordinator/0";

    /// <summary>The address of a worker.</summary>
    /// <param name="id">The worker's number, from 0.</param>
    public static string WorkerAddress(int id) => $"worker/{id}";

    /// <summary>Creates the submission's coordinator on its node.</summary>
    /// <param name="inputs">The names of the input files.</param>
    /// <returns>A function that returns whether the job is done; it is called on the node's thread.</returns>
    public abstract Func<bool> StartCoordinator(Subject subject, INode node, IReadOnlyList<string> inputs);

    /// <summary>Creates a worker of the submission on its node, and lets it work.</summary>
    /// <param name="files">The folder with the input files, which all workers share.</param>
    /// <returns>A task that completes when the worker has ended.</returns>
    public abstract Task RunWorkerAsync(Subject subject, INode node, ISharedFolder files);

    /// <summary>Computes the right output in one process, one step after the other.</summary>
    /// <param name="inputs">The text of each input file, by name.</param>
    /// <returns>The text of each output file, by name.</returns>
    public abstract IReadOnlyDictionary<string, string> Compute(IReadOnlyDictionary<string, string> inputs);

    /// <summary>Finds the job deployment of a suite.</summary>
    /// <returns>The deployment; null if the suite has none.</returns>
    public static JobDeployment? Find(Assembly suite) => Deployment.Find<JobDeployment>(suite);
}
