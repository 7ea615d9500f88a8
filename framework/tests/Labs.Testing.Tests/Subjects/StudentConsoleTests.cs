using System.Reflection;
using Labs.Simulation;
using Labs.Toy.Tests;
using NUnit.Framework;

namespace Labs.Testing.Tests.Subjects;

/// <summary>Checks that the console output of a submission belongs to its trial.</summary>
public sealed class StudentConsoleTests
{
    private const string Prints = """
        using System;
        using Labs.Framework;

        namespace Labs.Toy;

        public sealed class Toy : ToyServer
        {
            public Toy(INode node, IToyHost host)
                : base(node, host)
            {
                string mark = node.Random.Next().ToString("x8");
                for (int i = 0; i < LINES; i++)
                {
                    Console.Write("{0} {1}", mark, i);
                    Console.WriteLine();
                    Console.Out.Write('o');
                    Console.Error.WriteLine('e');
                }
            }
        }
        """;

    private readonly Scenario _scenario = Suite.Load(typeof(ToyCluster).Assembly).Scenarios[0];

    [Test]
    public void Every_way_to_write_to_the_console_is_redirected()
    {
        var ways = typeof(Console).GetMethods(BindingFlags.Public | BindingFlags.Static)
            .Where(method => method.Name is "Write" or "WriteLine" or "get_Out" or "get_Error")
            .ToList();

        var missing = ways.Where(way =>
            typeof(StudentConsole).GetMethod(way.Name, [.. way.GetParameters().Select(parameter => parameter.ParameterType)]) is null);

        Assert.That(ways, Is.Not.Empty);
        Assert.That(missing, Is.Empty);
    }

    [Test]
    public void Null_instead_of_an_array_prints_nothing_as_on_the_real_console()
    {
        using var written = new StringWriter();
        StudentConsole.Current = written;
        try
        {
            StudentConsole.Write("[{0}]", (object?[]?)null);
        }
        finally
        {
            StudentConsole.Current = null;
        }

        Assert.That(written.ToString(), Is.EqualTo("[]"));
    }

    [Test]
    public void The_output_of_a_submission_is_kept_with_its_trial_and_not_printed()
    {
        using var console = new CapturedConsole();

        var result = TrialRunner.Run(_scenario, Load(lines: 2), 1);

        Assert.That(console.Text, Is.Empty);
        Assert.That(result.Console, Does.Match("^([0-9a-f]{8} 0\noe\n[0-9a-f]{8} 1\noe\n){3}$"));
    }

    [Test]
    public void Very_long_output_is_cut_and_says_how_much_is_missing()
    {
        var result = TrialRunner.Run(_scenario, Load(lines: 5000), 1);

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed));
        Assert.That(result.Console, Has.Length.InRange(64 * 1024, (64 * 1024) + 100));
        Assert.That(result.Console, Does.Match(@"\n\.\.\. and \d+ more characters\n$"));
    }

    [Test]
    public void Parallel_trials_have_separate_output()
    {
        var subject = Load(lines: 300);
        ulong[] seeds = [1, 2, 3, 4, 5, 6];
        string[] sequential = [.. seeds.Select(seed => TrialRunner.Run(_scenario, subject, seed).Console)];
        var parallel = new string[seeds.Length];

        var threads = seeds.Select((seed, i) => new Thread(() => parallel[i] = TrialRunner.Run(_scenario, subject, seed).Console)).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());

        Assert.That(parallel, Is.EqualTo(sequential));
        Assert.That(sequential, Is.Unique);
    }

    private static Subject Load(int lines) => Submissions.Load(Submissions.Compile(
        Prints.Replace("LINES", $"{lines}", StringComparison.Ordinal), Submissions.ToyServer));
}
