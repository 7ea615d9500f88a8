using System.Security.Cryptography;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>What a process of a run must do. It runs one server, all clients, or one node of a job.</summary>
/// <param name="Suite">The lab's suite, which contains the deployment.</param>
/// <param name="Ports">The port of each process, by the node's address.</param>
/// <param name="Key">The run's secret key, without which no process can connect.</param>
internal sealed record NodeConfig(
    SuiteFiles Suite, IReadOnlyList<SubmissionAssembly> Images, IReadOnlyDictionary<string, int> Ports, byte[] Key)
{
    private const int KeyLength = 32;

    /// <summary>The server's address; null for the clients' process.</summary>
    public string? Address { get; init; }

    /// <summary>The folder of the server's disk, or the shared folder of a job.</summary>
    public string? Disk { get; init; }

    /// <summary>The names of a job's input files in <see cref="Disk"/>; null for a service.</summary>
    public IReadOnlyList<string>? Inputs { get; init; }

    /// <summary>The servers from which this one is cut off at the start.</summary>
    public IReadOnlyList<string> CutOff { get; init; } = [];

    /// <summary>The settings of a service; null for a job.</summary>
    public ServiceOptions? Options { get; init; }

    public static byte[] NewKey() => RandomNumberGenerator.GetBytes(KeyLength);

    public NodeConfig WithoutSpares()
    {
        string[] spares = [.. Addresses(Deployment.ServerAddress).Skip(Options!.Servers)];
        return this with { Ports = Ports.Where(port => !spares.Contains(port.Key)).ToDictionary() };
    }

    /// <summary>Lists the addresses of a group, by number.</summary>
    public IEnumerable<string> Addresses(Func<int, string> address) =>
        Enumerable.Range(0, Ports.Count).Select(address).Where(Ports.ContainsKey);
}
