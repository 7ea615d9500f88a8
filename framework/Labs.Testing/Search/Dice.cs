namespace Labs.Testing;

/// <summary>The random choices with which a search draws its plan.</summary>
public sealed class Dice(Random random)
{
    /// <summary>The random numbers.</summary>
    public Random Random => random;

    /// <summary>Returns true with a probability in percent.</summary>
    public bool Chance(int percent) => percent > 0 && random.Next(100) < percent;

    /// <summary>Returns a number from a range, which includes both ends.</summary>
    public int Between(int min, int max) => random.Next(min, max + 1);

    /// <summary>Returns a time of whole milliseconds from a range, which includes both ends.</summary>
    public TimeSpan Between(TimeSpan min, TimeSpan max) => TimeSpan.FromMilliseconds(
        random.NextInt64(min.Ticks / TimeSpan.TicksPerMillisecond, (max.Ticks / TimeSpan.TicksPerMillisecond) + 1));

    /// <summary>Returns a number from a range in which each order of magnitude is about equally likely.</summary>
    /// <param name="min">The smallest number, at least 1.</param>
    public int Magnitude(int min, int max)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(min, 1);
        int doublings = System.Numerics.BitOperations.Log2((uint)(max / min));
        long low = (long)min << Between(0, doublings);
        return Between((int)low, (int)Math.Min((2 * low) - 1, max));
    }

    /// <summary>Returns one of these values. A value that is listed twice is twice as likely.</summary>
    public T OneOf<T>(params ReadOnlySpan<T> values) => values[random.Next(values.Length)];

    /// <summary>Returns an item of a list that is not empty.</summary>
    public T Pick<T>(IReadOnlyList<T> items)
    {
        ArgumentNullException.ThrowIfNull(items);
        return items[random.Next(items.Count)];
    }

    /// <summary>Returns the items in random order.</summary>
    public T[] Shuffled<T>(IEnumerable<T> items)
    {
        T[] shuffled = [.. items];
        random.Shuffle(shuffled);
        return shuffled;
    }

    /// <summary>Returns some of these values, at least one.</summary>
    /// <remarks>A trial that uses only some kinds of step makes those meet more often (Groce and others, 'Swarm testing', 2012).</remarks>
    public IReadOnlyList<T> SomeOf<T>(params IReadOnlyList<T> values)
    {
        int percent = OneOf(25, 50, 80);
        List<T> some = [.. values.Where(_ => Chance(percent))];
        return some.Count > 0 ? some : [Pick(values)];
    }
}
