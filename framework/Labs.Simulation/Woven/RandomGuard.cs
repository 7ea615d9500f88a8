using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Makes sure that submissions create no random number generator through a type parameter.</summary>
/// <remarks>The compiler's rules see only the parameter. The weaver adds calls to this class when it loads a submission.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RandomGuard
{
    /// <summary>Checks the type of an object that is created without arguments.</summary>
    /// <typeparam name="T">The type.</typeparam>
    /// <exception cref="MessageException">It is <see cref="Random"/>, which would have no seed.</exception>
    public static void Check<T>()
        where T : allows ref struct
    {
        if (typeof(T) == typeof(Random))
            throw new MessageException("A new Random has no seed, so the run can't be replayed; use node.Random.");
    }
}
