using Labs.Grader.Commands;

namespace Labs.Grader.Tests;

public sealed class DefaultJobsTests
{
    [TestCase(8, 32_000, 8)]
    [TestCase(16, 7_800, 7)]
    [TestCase(8, 2_048, 2)]
    [TestCase(4, 500, 1)]
    public void Each_job_has_a_processor_and_a_gigabyte(int processors, long megabytes, int expected) =>
        Assert.That(DefaultJobs.For(processors, megabytes << 20), Is.EqualTo(expected));
}
