using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The clients' operations during a load.</summary>
internal interface IWorkload
{
    /// <summary>Sends operations from a client until <see cref="End"/> is called.</summary>
    Task RunAsync(Client client);

    /// <summary>Ends the load.</summary>
    /// <remarks>Clients only read each key one last time.</remarks>
    void End();
}

/// <summary>The load of a declared service, which draws its own operations.</summary>
internal sealed class DeclaredWorkload(ServiceDeployment deployment, LoadOrder load) : IWorkload
{
    private bool _isEnding;

    public Task RunAsync(Client client) => deployment.LoadAsync(client.Node, client.DoAsync, load.Prefix, load.Gets, () => _isEnding);

    public void End() => _isEnding = true;
}
