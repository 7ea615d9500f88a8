using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Stops a submission from creating an unseeded <see cref="Random"/> through generic code, which would make its runs
/// unrepeatable.</summary>
/// <remarks>Our analyzers reject <c>new Random()</c> at compile time, but in <c>new T()</c> or <c>new Lazy&lt;T&gt;()</c> they see only the
/// type parameter. So Labs rewrites (<i>weaves</i>) a submission's compiled code to call <see cref="Check"/> first.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RandomGuard
{
    /// <summary>Checks the type of an object that is about to be created by its parameterless constructor.</summary>
    /// <typeparam name="T">The type to be created.</typeparam>
    /// <exception cref="MessageException">The type is <see cref="Random"/>.</exception>
    public static void Check<T>()
        where T : allows ref struct
    {
        if (typeof(T) == typeof(Random))
            throw new MessageException("A new Random has no seed, so the run can't be replayed; use node.Random.");
    }
}
