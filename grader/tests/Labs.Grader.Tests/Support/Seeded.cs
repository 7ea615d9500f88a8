using CsCheck;

namespace Labs.Grader.Tests;

/// <summary>Checks a property on the same generated values in every run.</summary>
/// <remarks>CsCheck's own seed fixes only the first value.</remarks>
internal static class Seeded
{
    public static void Check<T>(Gen<T> values, Action<T> assert, int count = 300)
    {
        for (uint stream = 1; stream <= count; stream++)
            values.Sample(assert, seed: new PCG(stream, seed: stream).ToString(), iter: 1, threads: 1);
    }
}
