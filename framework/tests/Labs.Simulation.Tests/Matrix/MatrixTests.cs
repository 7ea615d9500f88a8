using Labs.Framework;

namespace Labs.Simulation.Tests.Matrix;

/// <summary>Checks that a wait for any source, in any combination and at any moment, ends at the right virtual time, in the node's context,
/// and outside the code that completed it.</summary>
public sealed class MatrixTests
{
    private static IEnumerable<TestCaseData> Cells =>
        from source in Sources.All
        from way in Enum.GetValues<Way>()
        from moment in Enum.GetValues<Moment>()
        where source.IsManual || moment is not (Moment.AlreadyCompleted or Moment.InTheSameEvent)
        let cell = new Cell(source, way, moment)
        select new TestCaseData(cell).SetArgDisplayNames(cell.ToString());

    [TestCaseSource(nameof(Cells))]
    [Category("Thorough")]
    public void A_wait_ends_at_the_right_time_in_its_nodes_context(object matrixCell)
    {
        var cell = (Cell)matrixCell;
        var (result, waiter) = Run(cell, throwsAfterwards: false);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure, Is.Null);
            Assert.That(waiter.Outcome, Is.AnyOf([.. cell.ExpectedOutcomes]));
            Assert.That(waiter.Resumptions, Is.EqualTo(new[] { cell.ExpectedTime, cell.ExpectedTime }));
            Assert.That(waiter.WasReentered, Is.False, "the wait continued inside the code that completed it");
        }

        // An exception in an async void method goes to its caller's context, and so shows where the code continued.
        var (marked, _) = Run(cell, throwsAfterwards: true);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(marked.Failure?.Reason, Is.EqualTo("n/0 threw InvalidTimeZoneException from an activity: a mark"));
            Assert.That(marked.Failure?.At, Is.EqualTo(cell.ExpectedTime));
        }
    }

    private static (RunResult Result, Waiter Waiter) Run(Cell cell, bool throwsAfterwards)
    {
        var world = Worlds.Make();
        Waiter? waiter = null;
        var near = world.AddGroup("n", 2, (node, self) =>
        {
            node.Handle((Echo e) => new Echoed(e.Number));
            node.Handle(async (SlowEcho e) =>
            {
                await Task.Yield();
                return new Echoed(e.Number);
            });
            node.Handle((NeverEcho e) => new TaskCompletionSource<Echoed>().Task);
            return self.Id == 0 ? waiter = new Waiter(world, node, cell, throwsAfterwards) : new object();
        });
        var far = world.AddGroup("far", 1, (_, _) => new object());
        world.Network.Cut(near[0], far[0]);
        return (world.RunFor(100.Milliseconds()), waiter!);
    }
}
