namespace Labs.KvServerLab.Tests;

/// <summary>The program that runs on a client's node: it creates and owns the student's clerks (client libraries) and lock
/// objects.</summary>
/// <remarks><see cref="Subject"/> is the submission. Its <c>Create</c> finds the student's class that implements an interface, and passes
/// the arguments to that class's constructor. A restart of the node creates a new program, so these objects lose their state in a
/// crash.</remarks>
internal sealed class ClientProgram
{
    private readonly INode _node;
    private readonly Subject _subject;
    private readonly string _server;
    private readonly Dictionary<(string Name, int Holder), ILock> _locks = [];

    public ClientProgram(INode node, Subject subject, string server)
    {
        (_node, _subject, _server) = (node, subject, server);
        Clerk = CreateClerk();
    }

    /// <summary>The clerk that the client's operations use by default, and that all of its locks share.</summary>
    public IClerk Clerk { get; }

    /// <summary>Creates a further instance of the student's clerk.</summary>
    public IClerk CreateClerk() => _subject.Create<IClerk>(_node, _server);

    /// <summary>Returns the student's lock object for a lock name and a holder number, and creates it on first use.</summary>
    /// <remarks>Each object competes for the lock on its own, so different holder numbers let one client have several rivals for the same
    /// lock.</remarks>
    public ILock Lock(string name, int holder)
    {
        if (!_locks.TryGetValue((name, holder), out var found))
            _locks.Add((name, holder), found = _subject.Create<ILock>(_node, Clerk, name));
        return found;
    }
}
