using System.Reflection;
using Labs.Framework;

namespace Labs.Testing;

/// <summary>Tells <c>labs run LAB --input DIR</c> how to run a batch job, such as MapReduce, as real processes.</summary>
/// <remarks>
/// <para>The command starts a coordinator and several workers on a folder of files, and kills some of the workers. It then compares the
/// job's output with the result of <see cref="Compute"/>.</para>
/// <para>A lab's test assembly, its <i>suite</i>, has at most one concrete subclass, with a public parameterless constructor. For a lab
/// whose servers answer clients, derive from <see cref="Deployment"/> instead.</para>
/// </remarks>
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

    /// <summary>Computes the expected output sequentially, without the submission.</summary>
    /// <param name="inputs">The text of each input file, by name.</param>
    /// <returns>The text of each output file, by name.</returns>
    public abstract IReadOnlyDictionary<string, string> Compute(IReadOnlyDictionary<string, string> inputs);

    /// <summary>Finds the job deployment of a suite.</summary>
    /// <returns>The deployment; null if the suite has none.</returns>
    public static JobDeployment? Find(Assembly suite) => Deployment.Find<JobDeployment>(suite);
}
