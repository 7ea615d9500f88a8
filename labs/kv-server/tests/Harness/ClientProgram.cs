namespace Labs.KvServerLab.Tests;

/// <summary>The program on a client's node, which owns the student's clerks and locks there.</summary>
internal sealed class ClientProgram
{
    private readonly INode _node;
    private readonly Subject _subject;
    private readonly string _server;
    private readonly Dictionary<(string Name, int Holder), ILock> _locks = [];

    public ClientProgram(INode node, Subject subject, string server)
    {
        (_node, _subject, _server) = (node, subject, server);
        Clerk = NewClerk();
    }

    /// <summary>The client's usual clerk.</summary>
    public IClerk Clerk { get; }

    /// <summary>Creates another clerk.</summary>
    public IClerk NewClerk() => _subject.Create<IClerk>(_node, _server);

    /// <summary>Returns the object of a lock's holder, and creates it at the first call.</summary>
    /// <param name="name">The lock's name.</param>
    /// <param name="holder">The holder's number on this node.</param>
    public ILock Lock(string name, int holder)
    {
        if (!_locks.TryGetValue((name, holder), out var found))
            _locks.Add((name, holder), found = _subject.Create<ILock>(_node, Clerk, name));
        return found;
    }
}
