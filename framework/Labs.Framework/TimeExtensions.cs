namespace Labs.Framework;

/// <summary>Short forms for lengths of time, such as <c>150.Milliseconds()</c>.</summary>
public static class TimeExtensions
{
    /// <summary>Returns the given number of microseconds.</summary>
    public static TimeSpan Microseconds(this int count) => TimeSpan.FromTicks(count * TimeSpan.TicksPerMicrosecond);

    /// <summary>Returns the given number of milliseconds.</summary>
    public static TimeSpan Milliseconds(this int count) => TimeSpan.FromTicks(count * TimeSpan.TicksPerMillisecond);

    /// <summary>Returns the given number of seconds.</summary>
    public static TimeSpan Seconds(this int count) => TimeSpan.FromTicks(count * TimeSpan.TicksPerSecond);

    /// <summary>Returns a random length of time, uniformly distributed over a range, in steps of 100 ns.</summary>
    /// <param name="random">The source of randomness, such as <see cref="INode.Random"/>.</param>
    /// <param name="least">The shortest possible length.</param>
    /// <param name="most">The upper end of the range. The result is always less, unless both ends are equal.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="most"/> is less than <paramref name="least"/>.</exception>
    public static TimeSpan Between(this Random random, TimeSpan least, TimeSpan most)
    {
        ArgumentNullException.ThrowIfNull(random);
        ArgumentOutOfRangeException.ThrowIfLessThan(most, least);
        return TimeSpan.FromTicks(random.NextInt64(least.Ticks, most.Ticks));
    }
}
