namespace Labs.Testing;

/// <summary>Helpers for the random choices with which a randomized test generates its steps.</summary>
/// <remarks>All methods consume one seeded sequence of random numbers. A change in how many numbers a method takes shifts every later
/// choice, so that the same seed generates different steps.</remarks>
public sealed class Dice(Random random)
{
    /// <summary>The underlying generator.</summary>
    public Random Random => random;

    /// <summary>Returns true with the given probability in percent. A probability of 0 consumes no random number.</summary>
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
        // Split the range at min, 2 * min, 4 * min and so on. Choose one of these intervals, and then a number within it.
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

    /// <summary>Returns a random subset of these values that is never empty.</summary>
    /// <remarks>This is for swarm testing (Groce and others, 2012): the fewer kinds of step a trial uses, the more they interact.</remarks>
    public IReadOnlyList<T> SomeOf<T>(params IReadOnlyList<T> values)
    {
        int percent = OneOf(25, 50, 80);
        List<T> some = [.. values.Where(_ => Chance(percent))];
        return some.Count > 0 ? some : [Pick(values)];
    }
}
