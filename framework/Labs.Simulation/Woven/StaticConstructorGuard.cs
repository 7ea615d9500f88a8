namespace Labs.Simulation;

/// <summary>Keeps a submission's static constructors from carrying data between servers and between runs.</summary>
/// <remarks>
/// <para>A static constructor, which includes the static field initializers, runs once per process, but a process runs many trials. That
/// opens two leaks: cyclic initialization (see <see cref="Read"/>), and cached exceptions (see <see cref="Replace"/>).</para>
/// <para>Labs rewrites (<i>weaves</i>) a submission's compiled code to call this class. Each read of a static readonly field that the
/// student has declared is preceded by <see cref="Read"/>, and each static constructor becomes:</para>
/// <code>Begin&lt;T&gt;(); try { body } catch (Exception e) { throw Replace(e); } End();</code>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StaticConstructorGuard
{
    // The types whose static constructors are in progress, with the innermost on top. They nest when one of them first uses another type.
    [ThreadStatic]
    private static Stack<Type>? _running;

    /// <summary>Whether the calling thread is in a static constructor of a submission.</summary>
    internal static bool IsRunning => _running is { Count: > 0 };

    /// <summary>Records that the static constructor of a type begins.</summary>
    public static void Begin<T>()
        where T : allows ref struct => (_running ??= new Stack<Type>()).Push(typeof(T));

    /// <summary>Records that the innermost static constructor has ended.</summary>
    public static void End() => _running!.Pop();

    /// <summary>Precedes a read of a static field of <typeparamref name="T"/>, and throws if the read is part of an initialization
    /// cycle.</summary>
    /// <remarks>Suppose that A's static constructor triggers B's, which reads a field of A. That field may have no value yet, whereas it
    /// would have one if B had been used first. All later runs would share the result, so a trial would depend on the trials before it. A
    /// static constructor may read the fields of its own type.</remarks>
    public static void Read<T>()
        where T : allows ref struct
    {
        // The read is safe unless T's static constructor is suspended further out, while that of another type is running.
        if (_running is not { Count: > 1 } running || running.Peek() == typeof(T) || !running.Contains(typeof(T)))
            return;
        throw new InvalidOperationException(
            $"{typeof(T).Name} and {running.Peek().Name} use each other's static fields, so the values depend on which class is used first; "
            + "move the fields into one class");
    }

    /// <summary>Ends the innermost static constructor, which has thrown, and returns a substitute exception that keeps only the
    /// text.</summary>
    /// <remarks>The runtime caches the exception of a failed static constructor, and throws it again in later runs. The original could hold
    /// a student's mutable objects, and so carry data between runs.</remarks>
    public static Exception Replace(Exception thrown)
    {
        End();
        // If a nested static constructor has failed, its exception was already replaced, so just pass its message on.
        return new InvalidOperationException(thrown is TypeInitializationException { InnerException: { } inner }
            ? inner.Message
            : $"a static constructor or initializer threw {thrown.GetType().Name}: {thrown.Message}");
    }
}
