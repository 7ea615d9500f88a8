namespace Labs.Testing;

/// <summary>The lifetime of a hook or a setting, for a <c>using</c> statement.</summary>
internal sealed class Scope(Action end) : IDisposable
{
    public void Dispose() => end();
}
