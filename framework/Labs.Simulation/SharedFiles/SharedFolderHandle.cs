using Labs.Framework;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>The <see cref="ISharedFolder"/> that a student's code gets: it adds latency, crash points and tracing to the files of a
/// <see cref="SharedFolder"/>.</summary>
/// <remarks>
/// <para>Writes and renames are <i>effects</i>: they are bracketed by <c>BeginEffect</c> and <c>EndEffect</c>, at either of which a
/// scenario can crash the node. A crash throws no exception, so the node's code may run on for a moment. From then on, <c>BeginEffect</c>
/// returns false and <c>Delay</c> never completes, so the operations change nothing and never return.</para>
/// <para>A run is recorded in two ways. <c>AddToHash</c> feeds the hash that identifies the run, and old seeds must keep their hashes, so
/// don't change these calls. <c>Record</c> adds an event for the failure report, and its texts can change freely. Only a <i>traced</i> run
/// keeps events. In other runs, <c>Record</c> returns 0 instead of the event's number, and <c>LineRecorders</c> is null.</para>
/// </remarks>
/// <param name="owner">The life of the node, from a start to the next crash, that uses this handle.</param>
internal sealed class SharedFolderHandle(Incarnation owner, SharedFolder folder) : ISharedFolder
{
    public async Task<IReadOnlyList<string>> ListAsync(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        // The origin is the student's source line that made this call. It is forgotten at the next await, so take it first.
        var origin = owner.Kernel.LineRecorders?.Sources.TakeEffectOrigin();
        await owner.Delay(folder.Latency);
        IReadOnlyList<string> names = [.. folder.Names.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))];
        owner.Record(
            EventKind.Read, $"the names that begin with \"{prefix}\"", origin, read => read with { Variant = EventVariant.Listing });
        // A read is not an effect, but a scenario with random steps may still inject a fault after it, through its interceptor.
        owner.Kernel.Interceptor?.AfterEffect(owner.Node, effect: null);
        return names;
    }

    public async Task<string?> ReadAsync(string name)
    {
        SharedFileName.Check(name);
        var origin = owner.Kernel.LineRecorders?.Sources.TakeEffectOrigin();
        await owner.Delay(folder.Latency);
        string? text = folder.Read(name);
        owner.Record(EventKind.Read, text is null ? $"{name}, which is missing" : name, origin, read => read with
        {
            Variant = text is null ? EventVariant.Incomplete : EventVariant.None,
            // The number of the event that last changed the file, so that a report can follow the text back to its writer.
            WrittenIn = folder.LastChangeOf(name),
        });
        owner.Kernel.Interceptor?.AfterEffect(owner.Node, effect: null);
        return text;
    }

    public async Task WriteAsync(string name, string text)
    {
        SharedFileName.Check(name);
        ArgumentNullException.ThrowIfNull(text);
        var origin = owner.Kernel.LineRecorders?.Sources.TakeEffectOrigin();
        // A write is deliberately not atomic. Until the latency has passed, the file has only the whole lines of the text's first half, and
        // a crash leaves it that way.
        string firstLines = text[..(text.LastIndexOf('\n', text.Length / 2) + 1)];
        Write(name, firstLines, EventVariant.Incomplete, origin);
        await owner.Delay(folder.Latency);
        Write(name, text, EventVariant.None, origin);
    }

    public async Task RenameAsync(string name, string newName)
    {
        SharedFileName.Check(name);
        SharedFileName.Check(newName);
        var origin = owner.Kernel.LineRecorders?.Sources.TakeEffectOrigin();
        await owner.Delay(folder.Latency);
        if (folder.Read(name) is null)
            throw SharedFileName.MissingFileError(name);
        if (!owner.BeginEffect(EffectKind.Rename))
            return;
        owner.Kernel.Trace.AddToHash(HashedAction.Rename, owner.Node.Index, BoxedValues.Hash([name, newName]));
        // The rename points to the file's previous change, and NoteChange makes later reads of either name point to the rename.
        int lastChange = folder.LastChangeOf(name);
        int renameEvent = owner.Record(
            EventKind.Rename, $"{name} to {newName}", origin, rename => rename with { WrittenIn = lastChange });
        folder.NoteChange(name, renameEvent);
        folder.NoteChange(newName, renameEvent);
        folder.Rename(owner.Node, name, newName);
        owner.EndEffect(EffectKind.Rename);
    }

    // Performs one of the two stages of a write. Each stage is an effect of its own.
    private void Write(string name, string text, EventVariant variant, Origin? origin)
    {
        if (!owner.BeginEffect(EffectKind.Write))
            return;
        owner.Kernel.Trace.AddToHash(HashedAction.Write, owner.Node.Index, BoxedValues.Hash([name, text]));
        string what = variant == EventVariant.Incomplete ? $"a part of {name}" : name;
        int writeEvent = owner.Record(EventKind.Write, what, origin, write => write with { Variant = variant });
        folder.NoteChange(name, writeEvent);
        folder.Write(owner.Node, name, text);
        owner.EndEffect(EffectKind.Write);
    }
}
