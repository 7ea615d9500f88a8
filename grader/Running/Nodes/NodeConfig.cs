using System.Security.Cryptography;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The first message to a child process of <c>labs run</c>, which tells it what to run and how to reach the other
/// processes.</summary>
/// <remarks>A process has one of three roles. If <see cref="Inputs"/> is set, it runs one node of a batch job. Otherwise it runs the server
/// at <see cref="Address"/>, or all clients if that is null.</remarks>
/// <param name="Suite">The lab's test assembly, whose <see cref="Deployment"/> or <see cref="JobDeployment"/> starts the student's
/// code.</param>
/// <param name="Images">The compiled submission.</param>
/// <param name="Ports">The port of every node of the run, by address, such as <c>server/0</c>. All clients share one port.</param>
/// <param name="Key">The run's secret key, without which no process can connect.</param>
internal sealed record NodeConfig(
    SuiteFiles Suite, IReadOnlyList<SubmissionAssembly> Images, IReadOnlyDictionary<string, int> Ports, byte[] Key)
{
    private const int KeyLength = 32;

    /// <summary>The address of the process's node; null for the clients' process.</summary>
    public string? Address { get; init; }

    /// <summary>The folder of the server's disk, or the shared folder of a job.</summary>
    public string? Disk { get; init; }

    /// <summary>The names of a job's input files in <see cref="Disk"/>; null for a service.</summary>
    public IReadOnlyList<string>? Inputs { get; init; }

    /// <summary>The addresses of the servers that this one can't reach at its start, because a network partition is in effect.</summary>
    public IReadOnlyList<string> CutOff { get; init; } = [];

    /// <summary>The settings of a service; null for a job.</summary>
    public ServiceOptions? Options { get; init; }

    public static byte[] NewKey() => RandomNumberGenerator.GetBytes(KeyLength);

    /// <summary>Returns a copy without the ports of the <i>spares</i>, the extra servers that could join the group later.</summary>
    public NodeConfig WithoutSpares()
    {
        string[] spares = [.. Addresses(Deployment.ServerAddress).Skip(Options!.Servers)];
        return this with { Ports = Ports.Where(port => !spares.Contains(port.Key)).ToDictionary() };
    }

    /// <summary>Lists the addresses of all servers or all clients, in the order of their numbers.</summary>
    /// <param name="address">Turns a number into an address, as <see cref="Deployment.ServerAddress"/> does.</param>
    public IEnumerable<string> Addresses(Func<int, string> address) =>
        Enumerable.Range(0, Ports.Count).Select(address).Where(Ports.ContainsKey);
}
