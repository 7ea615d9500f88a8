using Labs.Framework;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>A shared folder as one incarnation uses it.</summary>
/// <remarks>A ghost's operations have no effect and never complete.</remarks>
internal sealed class OpenFolder(Incarnation owner, SharedFolder folder) : ISharedFolder
{
    public async Task<IReadOnlyList<string>> ListAsync(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        var origin = owner.Kernel.Lines?.Sources.TakeActing();
        await owner.Delay(folder.Latency);
        IReadOnlyList<string> names = [.. folder.Names.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))];
        owner.Record(
            EventKind.Read, $"the names that begin with \"{prefix}\"", origin, read => read with { Variant = EventVariant.Listing });
        owner.Kernel.Interceptor?.AfterEffect(owner.Node, effect: null);
        return names;
    }

    public async Task<string?> ReadAsync(string name)
    {
        SharedFileName.Check(name);
        var origin = owner.Kernel.Lines?.Sources.TakeActing();
        await owner.Delay(folder.Latency);
        string? text = folder.Read(name);
        owner.Record(EventKind.Read, text is null ? $"{name}, which is missing" : name, origin, read => read with
        {
            Variant = text is null ? EventVariant.Incomplete : EventVariant.None,
            WrittenIn = folder.LastChangeOf(name),
        });
        owner.Kernel.Interceptor?.AfterEffect(owner.Node, effect: null);
        return text;
    }

    public async Task WriteAsync(string name, string text)
    {
        SharedFileName.Check(name);
        ArgumentNullException.ThrowIfNull(text);
        var origin = owner.Kernel.Lines?.Sources.TakeActing();
        string part = text[..(text.LastIndexOf('\n', text.Length / 2) + 1)];
        Write(name, part, EventVariant.Incomplete, origin);
        await owner.Delay(folder.Latency);
        Write(name, text, EventVariant.None, origin);
    }

    public async Task RenameAsync(string name, string newName)
    {
        SharedFileName.Check(name);
        SharedFileName.Check(newName);
        var origin = owner.Kernel.Lines?.Sources.TakeActing();
        await owner.Delay(folder.Latency);
        if (folder.Read(name) is null)
            throw SharedFileName.Missing(name);
        if (!owner.BeginEffect(EffectKind.Rename))
            return;
        owner.Kernel.Trace.AddToHash(HashedAction.Rename, owner.Node.Index, Content.Hash([name, newName]));
        int written = folder.LastChangeOf(name);
        int noted = owner.Record(EventKind.Rename, $"{name} to {newName}", origin, rename => rename with { WrittenIn = written });
        folder.NoteChange(name, noted);
        folder.NoteChange(newName, noted);
        folder.Rename(owner.Node, name, newName);
        owner.EndEffect(EffectKind.Rename);
    }

    private void Write(string name, string text, EventVariant variant, Origin? origin)
    {
        if (!owner.BeginEffect(EffectKind.Write))
            return;
        owner.Kernel.Trace.AddToHash(HashedAction.Write, owner.Node.Index, Content.Hash([name, text]));
        string what = variant == EventVariant.Incomplete ? $"a part of {name}" : name;
        int noted = owner.Record(EventKind.Write, what, origin, write => write with { Variant = variant });
        folder.NoteChange(name, noted);
        folder.Write(owner.Node, name, text);
        owner.EndEffect(EffectKind.Write);
    }
}
