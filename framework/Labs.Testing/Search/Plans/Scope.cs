namespace Labs.Testing;

/// <summary>Runs an action when it is disposed, so that a <c>using</c> statement can remove a hook or restore a setting.</summary>
internal sealed class Scope(Action end) : IDisposable
{
    public void Dispose() => end();
}
