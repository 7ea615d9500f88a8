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
        var origin = owner.Kernel.Trail?.Take();
        await owner.Delay(folder.Latency);
        IReadOnlyList<string> names = [.. folder.Names.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))];
        owner.Note(EventKind.Read, $"the names that begin with \"{prefix}\"", origin);
        owner.Kernel.Gate?.Did(owner.Node, effect: null);
        return names;
    }

    public async Task<string?> ReadAsync(string name)
    {
        SharedFileName.Check(name);
        var origin = owner.Kernel.Trail?.Take();
        await owner.Delay(folder.Latency);
        string? text = folder.Read(name);
        owner.Note(EventKind.Read, text is null ? $"{name}, which is missing" : name, origin);
        owner.Kernel.Gate?.Did(owner.Node, effect: null);
        return text;
    }

    public async Task WriteAsync(string name, string text)
    {
        SharedFileName.Check(name);
        ArgumentNullException.ThrowIfNull(text);
        var origin = owner.Kernel.Trail?.Take();
        string part = text[..(text.LastIndexOf('\n', text.Length / 2) + 1)];
        Change(EffectKind.Write, [name, part], $"a part of {name}", origin, () => folder.Write(owner.Node, name, part));
        await owner.Delay(folder.Latency);
        Change(EffectKind.Write, [name, text], name, origin, () => folder.Write(owner.Node, name, text));
    }

    public async Task RenameAsync(string name, string newName)
    {
        SharedFileName.Check(name);
        SharedFileName.Check(newName);
        var origin = owner.Kernel.Trail?.Take();
        await owner.Delay(folder.Latency);
        if (folder.Read(name) is null)
            throw SharedFileName.Missing(name);
        Change(EffectKind.Rename, [name, newName], $"{name} to {newName}", origin, () => folder.Rename(owner.Node, name, newName));
    }

    private void Change(EffectKind kind, IEnumerable<object> content, string text, Origin? origin, Action change)
    {
        if (!owner.BeginEffect(kind))
            return;
        owner.Kernel.Trace.Add(kind == EffectKind.Write ? TraceKind.Write : TraceKind.Rename, owner.Node.Index, Content.Hash(content));
        owner.Note(kind == EffectKind.Write ? EventKind.Write : EventKind.Rename, text, origin);
        change();
        owner.EndEffect(kind);
    }
}
