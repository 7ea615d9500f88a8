using Labs.Framework;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Files that several nodes share.</summary>
/// <remarks>They survive all crashes, and every node can reach them even if the network is split. Writes and renames are effects, so a
/// crash can fall before or after each. A write is two effects: after the first one, the file has only a part of its lines. Keep it
/// so, because students should learn why programs write a temporary file and then rename it. The folder is not a part of
/// <see cref="INode"/>, because servers that shared files would need no consensus.</remarks>
/// <param name="world">The world of the nodes.</param>
public sealed class SharedFolder(World world)
{
    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);

    // The event that has last changed each file, in a traced run.
    private readonly Dictionary<string, int> _changes = new(StringComparer.Ordinal);

    /// <summary>The callback that runs after a node has changed a file, with the node and the file's name.</summary>
    /// <remarks>It can fail the run with <c>Expect</c>.</remarks>
    public Action<SimulatedNode, string>? Changed { get; set; }

    /// <summary>The time that each operation takes.</summary>
    /// <remarks>During a write, the file has only a part of its lines. A rename happens at the end of this time.</remarks>
    public TimeSpan Latency { get; set; } = 1.Milliseconds();

    /// <summary>The names of all files, in ordinal order.</summary>
    public IReadOnlyCollection<string> Names => _files.Keys;

    /// <summary>Returns a file's current text; <see langword="null"/> if there is no such file.</summary>
    public string? Read(string name) => _files.GetValueOrDefault(name);

    /// <summary>Writes a whole file, for example before the nodes start.</summary>
    public void Put(string name, string text)
    {
        SharedFileName.Check(name);
        _files[name] = text;
        _changes.Remove(name);
    }

    /// <summary>Lets the current incarnation of a node use the folder.</summary>
    /// <remarks>Call this method inside the group's program.</remarks>
    public ISharedFolder Open(SimulatedNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        return new OpenFolder(node.Live ?? throw new NodeDownException(node.Address), this);
    }

    /// <summary>Returns the number of the event that has last written, renamed or replaced a file; 0 if there is none.</summary>
    internal int LastChangeOf(string name) => _changes.GetValueOrDefault(name);

    internal void NoteChange(string name, int change)
    {
        if (change > 0)
            _changes[name] = change;
    }

    internal void Write(SimulatedNode writer, string name, string text)
    {
        _files[name] = text;
        Notify(writer, name);
    }

    internal void Rename(SimulatedNode writer, string name, string newName)
    {
        _files.Remove(name, out string? text);
        Notify(writer, name);
        Write(writer, newName, text!);
    }

    private void Notify(SimulatedNode writer, string name)
    {
        if (Changed is { } changed)
            world.SuiteCode.Run(() => changed(writer, name));
    }
}
