using Labs.Grader.Terminal;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Labs.Grader.Tests;

public sealed class TimeLeftColumnTests
{
    [TestCase(1, false)]
    [TestCase(25, true)]
    public void The_first_steps_give_no_estimate(int percent, bool isShown)
    {
        var options = RenderOptions.Create(Screen.Open(CommandHost.Silent()));
        var task = new ProgressTask(0, "trials", maxValue: 100, autoStart: false) { Value = percent };

        var cell = new TimeLeftColumn().Render(options, task, TimeSpan.Zero).Render(options, maxWidth: 8);

        Assert.That(cell.Any(segment => segment.Text.Contains(':')), Is.EqualTo(isShown));
    }
}
