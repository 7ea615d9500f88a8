using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A source of objects that replace the student's, and forward the scenario's calls to code outside the simulation.</summary>
internal interface IStandIns
{
    /// <summary>Starts what the objects need, before the scenario runs.</summary>
    void Begin(World world);

    /// <summary>Creates the object for a contract.</summary>
    object Create(Type contract, object[] arguments);
}
