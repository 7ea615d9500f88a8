namespace Labs.Testing;

/// <summary>The lifetime of a hook or a setting, for a <c>using</c> statement.</summary>
/// <param name="end">Removes the hook, or restores the setting.</param>
internal sealed class Scope(Action end) : IDisposable
{
    public void Dispose() => end();
}
