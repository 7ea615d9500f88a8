using Labs.Framework;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>A simulated distributed file system: text files that several nodes share, such as the inputs and outputs of
/// MapReduce.</summary>
/// <remarks>
/// <para>The files survive all crashes, and every node can reach them even if the network is split. The scenario uses this class directly,
/// and without delay. A student's code gets an <see cref="ISharedFolder"/> from <see cref="Open"/>, whose operations take time.</para>
/// <para>A node can crash just before or after a write or a rename. A write happens in two stages, and after the first, the file has only
/// some of its lines. Keep it so, because students should learn why programs write a temporary file and then rename it.</para>
/// <para>The folder is not a part of <see cref="INode"/>, because servers that shared files would need no consensus.</para>
/// </remarks>
/// <param name="world">The world of the nodes.</param>
public sealed class SharedFolder(World world)
{
    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);

    // For each file name, the number of the trace event that last changed it, so that a report can link a read to the write that it saw. It
    // stays empty in a run that records no trace.
    private readonly Dictionary<string, int> _lastChangeEvents = new(StringComparer.Ordinal);

    /// <summary>The callback that runs after a node has changed a file, with the node and the file's name.</summary>
    /// <remarks>It runs after each of the two stages of a write. A rename calls it twice: for the old name, once that file is gone, and
    /// then for the new name. A failed check in the callback, such as one of <c>Expect</c>, fails the run.</remarks>
    public Action<SimulatedNode, string>? Changed { get; set; }

    /// <summary>The time that each operation takes.</summary>
    /// <remarks>During a write, the file has only a part of its lines. A rename happens at the end of this time.</remarks>
    public TimeSpan Latency { get; set; } = 1.Milliseconds();

    /// <summary>The names of all files, in ordinal order.</summary>
    public IReadOnlyCollection<string> Names => _files.Keys;

    /// <summary>Returns a file's current text; <see langword="null"/> if there is no such file.</summary>
    public string? Read(string name) => _files.GetValueOrDefault(name);

    /// <summary>Writes a whole file at once, for example an input before the nodes start. It doesn't call <see cref="Changed"/>.</summary>
    public void Put(string name, string text)
    {
        // Throws for a name that a real shared folder would reject too, such as a path that leads out of the folder.
        SharedFileName.Check(name);
        _files[name] = text;
        _lastChangeEvents.Remove(name);
    }

    /// <summary>Returns the folder as the student's code on a node uses it, until that node's next crash.</summary>
    /// <remarks>Call this anew at each start of the node, inside the function that creates the student's object.</remarks>
    /// <exception cref="NodeDownException">The node is down.</exception>
    public ISharedFolder Open(SimulatedNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        return new SharedFolderHandle(node.LiveIncarnation ?? throw new NodeDownException(node.Address), this);
    }

    /// <summary>Returns the number of the trace event that last wrote, renamed or replaced a file; 0 if there is none.</summary>
    internal int LastChangeOf(string name) => _lastChangeEvents.GetValueOrDefault(name);

    /// <summary>Remembers the trace event that changes a file. Its number, <paramref name="change"/>, is 0 if no event was
    /// recorded.</summary>
    internal void NoteChange(string name, int change)
    {
        if (change > 0)
            _lastChangeEvents[name] = change;
    }

    // Write and Rename only change the files. The latency, the crashes and the two stages of a write are in SharedFolderHandle, which also
    // checks that a renamed file exists.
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

    // The student's code is on the stack here, and could catch an exception from the callback. SuiteCode.Run ends the run instead of
    // letting the exception through.
    private void Notify(SimulatedNode writer, string name)
    {
        if (Changed is { } changed)
            world.SuiteCode.Run(() => changed(writer, name));
    }
}
