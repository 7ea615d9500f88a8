using System.Runtime.CompilerServices;

namespace Labs.Testing.Compatibility;

/// <summary>An extension that lets a test await <c>Assert.ThrowsAsync</c> and <c>Assert.CatchAsync</c>, as in NUnit 5.</summary>
/// <remarks>In NUnit 4, these methods wait by themselves and return the exception. Only <c>my-tests</c> imports this namespace. With it,
/// the compiler warns about an exception that an async method doesn't await, and in a suite each warning is an error.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class AwaitedAssertions
{
    /// <summary>Returns a completed awaiter whose result is the exception.</summary>
    public static TaskAwaiter<TException> GetAwaiter<TException>(this TException thrown)
        where TException : Exception? => Task.FromResult(thrown).GetAwaiter();
}
