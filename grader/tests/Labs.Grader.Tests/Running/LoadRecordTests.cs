using System.Diagnostics;
using Labs.Checking;
using Labs.Grader.Running;
using Labs.Testing;

namespace Labs.Grader.Tests;

public sealed class LoadRecordTests
{
    [TestCase("1.50", 1, 2)]
    [TestCase("2.00", 1, 2, 9)]
    public void The_median_outage_is_the_usual_median(string median, params int[] seconds) => Assert.That(
        LoadReport.Times([.. seconds.Select(one => TimeSpan.FromSeconds(one))]), Does.StartWith($"outage of {median} s (median)"));

    [TestCase(true, true, "kill all servers")]
    [TestCase(true, false, "kill all servers")]
    [TestCase(false, true, "kill the leader")]
    [TestCase(false, false, "kill another server")]
    public void A_kill_is_counted_by_its_aim_even_if_only_one_server_was_running(bool hitAll, bool hitLeader, string line)
    {
        var fault = new InjectedFault(FaultKind.Kill, [2], hitLeader, TimeSpan.Zero) { HitAll = hitAll };

        Assert.That(LoadReport.Group(fault), Is.EqualTo(line));
    }

    [Test]
    public void A_full_disk_is_reported_even_if_more_operations_follow()
    {
        using var record = new LoadRecord(new FullDisk(), SequentialModel.Kv, _ => { });
        record.Begin();
        Operation[] operations = [new(0, OperationKind.Get, "x", 1, 2) { Value = "" }];

        record.AddOperations(operations);
        record.AddOperations(operations);

        Assert.That(record.WriteError, Is.EqualTo("the history can't be written: no space left"));
    }

    [Test]
    public void The_outage_of_a_change_is_the_longest_gap_until_an_operation_that_began_after_it()
    {
        var reported = new List<MemberChange>();
        using var record = new LoadRecord(new MemoryStream(), SequentialModel.Kv, _ => { }) { Changed = reported.Add };
        record.Begin();
        long start = Stopwatch.GetTimestamp();
        var change = new MemberChange("add", 3, HitLeader: false, TimeSpan.FromSeconds(9_000)) { Until = TimeSpan.FromSeconds(13_500) };
        record.AddChange(change);

        record.AddOperations([Get(0, 8), Get(8, 10), Get(10, 13), Get(13, 14)]);
        Assert.That(reported, Is.Empty);
        record.AddOperations([Get(14, 15), Get(15, 21)]);

        Assert.That(reported, Has.Count.EqualTo(1));
        Assert.That(change.Outage.TotalSeconds, Is.EqualTo(3_000).Within(1));
        Assert.That(record.LongestOutage.TotalSeconds, Is.EqualTo(8_000).Within(100));

        // The unit is 1,000 s, so the test's own time doesn't matter.
        Operation Get(long call, long returned) =>
            new(0, OperationKind.Get, "x", start + (call * 1000 * Stopwatch.Frequency), start + (returned * 1000 * Stopwatch.Frequency))
            {
                Value = "",
            };
    }

    private sealed class FullDisk : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer) => throw new IOException("no space left");
    }
}
