namespace Labs.Simulation;

/// <summary>Keeps static constructors of a submission from carrying data between servers and runs.</summary>
/// <remarks>The weaver adds calls to this class when it loads a submission.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StaticConstructorGuard
{
    [ThreadStatic]
    private static Stack<Type>? _running;

    /// <summary>Whether the calling thread is in a static constructor of a submission.</summary>
    internal static bool IsRunning => _running is { Count: > 0 };

    /// <summary>Records that the static constructor of a type begins.</summary>
    public static void Begin<T>()
        where T : allows ref struct => (_running ??= new Stack<Type>()).Push(typeof(T));

    /// <summary>Records that the innermost static constructor has ended.</summary>
    public static void End() => _running!.Pop();

    /// <summary>Refuses to read a static field of a type whose static constructor waits for the innermost one.</summary>
    /// <remarks>The field may have no value yet. This depends on which of the two types was used first, and all later runs would share the
    /// result.</remarks>
    public static void Read<T>()
        where T : allows ref struct
    {
        if (_running is not { Count: > 1 } running || running.Peek() == typeof(T) || !running.Contains(typeof(T)))
            return;
        throw new InvalidOperationException(
            $"{typeof(T).Name} and {running.Peek().Name} use each other's static fields, so the values depend on which class is used first; "
            + "move the fields into one class");
    }

    /// <summary>Returns an exception with the same text, but without the student's objects.</summary>
    /// <remarks>The runtime throws the same exception object again in later runs, so the original could carry data between them.</remarks>
    public static Exception Replace(Exception thrown)
    {
        End();
        // The exception of an inner static constructor was already replaced.
        return new InvalidOperationException(thrown is TypeInitializationException { InnerException: { } inner }
            ? inner.Message
            : $"a static constructor or initializer threw {thrown.GetType().Name}: {thrown.Message}");
    }
}
