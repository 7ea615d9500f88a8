#pragma warning disable IDE0005 // Only some of the projects with this file import the namespace globally.
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A wait for tests that have a bare <see cref="World"/> and no <see cref="Cluster"/>.</summary>
/// <remarks>The tests of the framework and of the web pages link this file, too.</remarks>
internal static class Polling
{
    /// <summary>Calls a probe every 10 ms until it returns a value, and fails the run if that takes too long.</summary>
    /// <param name="what">What the scenario waits for, such as 'a leader'.</param>
    public static async Task<T> WithinAsync<T>(World world, TimeSpan bound, string what, Func<Task<T?>> probe)
        where T : class
    {
        string? before = world.WaitingFor;
        var start = world.Now;
        world.WaitingFor = what;
        while (true)
        {
            if (await probe() is { } answer)
            {
                world.WaitingFor = before;
                world.NoteMargin(what, world.Now - start, bound);
                return answer;
            }

            if (world.Now - start >= bound)
            {
                world.NoteTimeout(what);
                string advice = $"check what each server did from {TraceText.Time(start)} on";
                throw new FailureException(FailureKind.Liveness, $"timed out after {TraceText.Seconds(bound)}, waiting for {what}; {advice}");
            }

            await world.Tester.Delay(TimeSpan.FromMilliseconds(10));
        }
    }
}
