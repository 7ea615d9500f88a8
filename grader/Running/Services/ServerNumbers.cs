using System.Globalization;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Gives each server process of <c>labs run</c> a number, and maps it to a network address and to a name for the user.</summary>
/// <remarks>The group's initial members are numbered from 0. Then come the <i>spares</i>, which can become members later, and then the
/// <i>coordinators</i>, which some labs need beside their servers, such as a view service. For example, with 3 servers and 2 spares, the
/// first coordinator has the number 5.</remarks>
internal sealed class ServerNumbers(RunRequest request)
{
    private readonly List<string> _coordinators = [.. request.Deployment.Coordinators];

    /// <summary>The address for each number.</summary>
    public string[] Addresses { get; } =
    [
        .. Enumerable.Range(0, request.ServersAndSpares).Select(Deployment.ServerAddress),
        .. request.Deployment.Coordinators.Select(name => $"{name}/0"),
    ];

    public IEnumerable<int> All => Enumerable.Range(0, Addresses.Length);

    private int FirstCoordinator => request.ServersAndSpares;

    public bool IsCoordinator(int server) => server >= FirstCoordinator;

    public bool IsSpare(int server) => server >= request.Servers && !IsCoordinator(server);

    public string Name(int server) => IsCoordinator(server) ? _coordinators[server - FirstCoordinator] : $"server {server}";

    /// <summary>Parses what the user has typed: a coordinator's name, or a server's number below <paramref name="usable"/>.</summary>
    /// <exception cref="InputException">There is no such server.</exception>
    public int Find(string name, int usable)
    {
        if (_coordinators.Contains(name)) return FirstCoordinator + _coordinators.IndexOf(name);
        bool isNumber = int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int server);
        if (isNumber && server < usable) return server;
        string all = usable == 1 ? "there is only server 0" : $"servers are 0 to {usable - 1}";
        string coordinators = string.Concat(_coordinators.Select(other => $", and there is {other}"));
        throw new InputException($"there is no server '{PlainText.Line(name)}'; {all}{coordinators}");
    }
}
