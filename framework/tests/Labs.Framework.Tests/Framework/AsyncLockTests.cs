namespace Labs.Framework.Tests;

internal sealed class AsyncLockTests
{
    [Test]
    public void The_first_caller_enters_at_once_and_the_second_waits()
    {
        var gate = new AsyncLock();
        var first = gate.EnterAsync();
        var second = gate.EnterAsync();
        Assert.That((first.IsCompletedSuccessfully, second.IsCompleted), Is.EqualTo((true, false)));

        first.Result.Dispose();

        Assert.That(second.IsCompletedSuccessfully, Is.True);
    }

    [Test]
    public void Waiting_callers_enter_one_at_a_time_in_the_order_of_their_calls()
    {
        var gate = new AsyncLock();
        var inside = gate.EnterAsync();
        var waiting = Enumerable.Range(0, 5).Select(_ => gate.EnterAsync()).ToList();
        for (int i = 0; i < waiting.Count; i++)
        {
            Assert.That(waiting.Count(w => w.IsCompleted), Is.EqualTo(i));
            inside.Result.Dispose();
            Assert.That(waiting[i].IsCompletedSuccessfully, Is.True);
            inside = waiting[i];
        }
    }

    [Test]
    public void Leaving_twice_does_not_admit_a_second_caller()
    {
        var gate = new AsyncLock();
        var first = gate.EnterAsync().Result;
        var second = gate.EnterAsync();
        var third = gate.EnterAsync();

        first.Dispose();
        first.Dispose();

        Assert.That((second.IsCompleted, third.IsCompleted), Is.EqualTo((true, false)));
    }

    [Test]
    public void A_lock_that_is_free_again_can_be_entered_at_once()
    {
        var gate = new AsyncLock();
        gate.EnterAsync().Result.Dispose();

        Assert.That(gate.EnterAsync().IsCompletedSuccessfully, Is.True);
    }

    [Test]
    public async Task An_exception_in_the_section_releases_the_lock()
    {
        var gate = new AsyncLock();
        try
        {
            using (await gate.EnterAsync())
                throw new InvalidOperationException();
        }
        catch (InvalidOperationException)
        {
            Assert.That(gate.EnterAsync().IsCompletedSuccessfully, Is.True);
        }
    }
}
