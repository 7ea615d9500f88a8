namespace Labs.Simulation.Tests;

[NonParallelizable]
public sealed class FieldMarkTests
{
    [Test]
    public void Fields_are_marked_only_while_a_run_keeps_them()
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true, RecordedAssemblies = [typeof(FieldMarkTests).Assembly] });
        bool wereNeeded = false;

        world.Run(() =>
        {
            wereNeeded = FieldMarks.AreNeeded;
            return Task.CompletedTask;
        });

        Assert.That((wereNeeded, FieldMarks.AreNeeded), Is.EqualTo((true, false)));
    }
}
