namespace Labs.Testing;

/// <summary>The settings with which <c>labs run</c> starts all servers of a service.</summary>
/// <param name="Servers">The number of initial members of the group. Any further servers are spares, which can be added later.</param>
/// <param name="Reads">One of <see cref="Deployment.ReadModes"/>; null if the user has chosen none.</param>
public sealed record ServiceOptions(int Servers, string? Reads);
