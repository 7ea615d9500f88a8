using Labs.Framework;

namespace Labs.Simulation.Tests;

/// <summary>Checks that an exception that escapes from a node's code fails the run, and that a caught one is only recorded.</summary>
public sealed class ExceptionTests
{
    public sealed record Strange(object Anything) : IRequest<Echoed>;

    public readonly record struct Tiny(int Number) : IRequest<Echoed>;

    private static Task<Echoed>? NoTask { get; }

    private static IEnumerable<TestCaseData> Escapes =>
    [
        Escape("a constructor", "n/0 threw FormatException from its constructor: boom", _ => throw new FormatException("boom")),
        Escape("an activity", "n/0 threw FormatException from an activity: boom", node => node.Start(() => throw new FormatException("boom"))),
        Escape("an activity after an await", "n/0 threw FormatException from an activity: boom", node => node.Start(() => Boom(node))),
        Escape("a handler", "n/0 threw FormatException from its handler of Echo: boom", node =>
        {
            node.Handle<Echo, Echoed>(Echoed (e) => throw new FormatException("boom"));
            CallSelf(node, new Echo(1));
        }),
        Escape("an async handler before an await", "n/0 threw FormatException from its handler of Echo: boom", node =>
        {
            node.Handle<Echo, Echoed>(Task<Echoed> (e) => throw new FormatException("boom"));
            CallSelf(node, new Echo(1));
        }),
        Escape("an async handler after an await", "n/0 threw FormatException from its handler of Echo: boom", node =>
        {
            node.Handle(async (Echo e) =>
            {
                await Boom(node);
                return new Echoed(1);
            });
            CallSelf(node, new Echo(1));
        }),
        Escape("an async void method", "n/0 threw FormatException from an activity: boom", BoomAsyncVoid),
        Escape("a timer's callback", "n/0 threw FormatException from an activity: boom", node =>
            node.Clock.CreateTimer(_ => throw new FormatException("boom"), null, 1.Milliseconds(), Timeout.InfiniteTimeSpan)),
        Escape("Every", "n/0 threw FormatException from an activity: boom", node =>
            node.Every(1.Milliseconds(), () => throw new FormatException("boom"))),
        Escape(
            "an initializer of a static field",
            "n/0 threw TypeInitializationException from its constructor: boom",
            node => node.Log(Broken.Text)),
    ];

    private static IEnumerable<TestCaseData> Mistakes =>
    [
        Escape("a handler that returns null", "The handler of Echo returned null; return a reply. To the caller, null means that no reply came.", node =>
        {
            node.Handle((Echo e) => (Echoed)null!);
            CallSelf(node, new Echo(1));
        }),
        Escape("an async handler that returns null", "The handler of Echo returned null; return a reply. To the caller, null means that no reply came.", node =>
        {
            node.Handle(async (Echo e) =>
            {
                await Task.Yield();
                return (Echoed)null!;
            });
            CallSelf(node, new Echo(1));
        }),
        Escape(
            "a request that is a struct",
            "Tiny is a struct, but a request must be a class; declare it as 'sealed record'.",
            node => node.Handle((Tiny tiny) => new Echoed(tiny.Number))),
        Escape(
            "a handler that returns null instead of a task",
            "The handler of Echo returned null; return a reply. To the caller, null means that no reply came.",
            node =>
            {
                node.Handle((Echo e) => NoTask!);
                CallSelf(node, new Echo(1));
            }),
        Escape(
            "an activity that returns null instead of a task",
            "n/0 threw InvalidOperationException from an activity: it returned null instead of a task",
            node => node.Start(() => NoTask!)),
        Escape("a hole of the skeleton", "Part A: start an election.", node => node.Start(() => throw new NotImplementedException("Part A: start an election."))),
        Escape(
            "no handler",
            "n/0 has no handler for Echo; register one in the constructor with node.Handle.",
            node => CallSelf(node, new Echo(1))),
        Escape(
            "two handlers",
            "n/0 threw InvalidOperationException from its constructor: Echo already has a handler; call node.Handle only once for each type of request.",
            node =>
            {
                node.Handle((Echo e) => new Echoed(1));
                node.Handle((Echo e) => new Echoed(2));
            }),
    ];

    [TestCaseSource(nameof(Escapes))]
    [TestCaseSource(nameof(Mistakes))]
    public void An_uncaught_error_in_a_nodes_code_fails_the_run(string reason, Action<INode> program)
    {
        var world = Worlds.Make();
        world.Add(1, program);
        var result = world.RunFor(1.Seconds());
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure?.Kind, Is.EqualTo(FailureKind.Exception));
            Assert.That(result.Failure?.Reason, Is.EqualTo(reason));
        }
    }

    [Test]
    public void A_missing_handler_is_reported_as_a_NotImplementedException()
    {
        var result = Worlds.RunOne(node => node.Connect("n/0").CallAsync(new Echo(1)));
        Assert.That(result.Failure?.Details, Does.StartWith($"n/0: {typeof(NotImplementedException)}: n/0 has no handler for Echo"));
    }

    [Test]
    public void A_failures_details_contain_the_students_stack_trace()
    {
        var result = Worlds.RunOne(Boom);
        Assert.That(result.Failure?.Details, Does.Match(@"FormatException: boom\s+at .*ExceptionTests\.Boom.*ExceptionTests\.cs:line \d+"));
        Assert.That(result.Failure?.Details, Does.Not.Match(@"framework.Labs\.Simulation."), "students don't have the framework's files");
    }

    [Test]
    public void One_line_of_a_stack_trace_stands_for_the_simulators_frames()
    {
        var result = Worlds.RunOne(node =>
        {
            node.Handle<Echo, Echoed>(Echoed (e) => throw new FormatException("boom"));
            return node.Connect("n/0").CallAsync(new Echo(1));
        });

        string[] lines = result.Failure!.Details.Split('\n');
        Assert.That(lines[1], Does.Contain(nameof(ExceptionTests)));
        Assert.That(lines[2..], Is.EqualTo(["   at Labs.Simulation... (the simulator)"]));
        Assert.That(StudentFrames.IsStudentFrame(lines[2]), Is.False);
    }

    [Test]
    public void An_exception_in_a_call_from_the_tester_fails_the_run()
    {
        var (world, node) = WithServant();
        var result = world.Run(() => node.InvokeAsync((Servant s) => s.Do(() => throw new FormatException("boom"))));
        Assert.That(result.Failure?.Reason, Is.EqualTo("n/0 threw FormatException from a method that the tests called: boom"));
    }

    [Test]
    public void A_message_that_cannot_be_serialized_fails_the_run_and_names_the_member()
    {
        var result = Worlds.RunOne(node => node.Connect("n/0").CallAsync(new Strange(new object())));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure?.Kind, Is.EqualTo(FailureKind.Exception));
            Assert.That(result.Failure?.Reason, Does.Contain("Strange").And.Contain("Anything"));
        }
    }

    [Test]
    public void A_call_to_an_unknown_address_is_the_callers_error()
    {
        var result = Worlds.RunOne(node => node.Connect("n/7").CallAsync(new Echo(1)));
        Assert.That(result.Failure?.Reason, Does.StartWith("n/0 threw ArgumentException from an activity: No node has the address 'n/7'; the nodes are n/0."));
    }

    [TestCase(0)]
    [TestCase(-1)]
    public void A_timeout_of_zero_or_less_is_the_callers_error(int milliseconds)
    {
        var result = Worlds.RunOne(node => node.Connect("n/0").CallAsync(new Echo(1), milliseconds.Milliseconds()));
        Assert.That(result.Failure?.Reason, Does.StartWith("n/0 threw ArgumentOutOfRangeException from an activity: timeout"));
    }

    [Test]
    public void An_unobserved_exception_is_recorded_with_the_line_that_threw_it()
    {
        var result = Worlds.RunOne(node =>
        {
            _ = Boom(node);
            return Task.CompletedTask;
        });
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure, Is.Null);
            Assert.That(result.Lines("throw"), Has.One.Matches(@"^1 n/0 FormatException at ExceptionTests\.Boom in .+ExceptionTests\.cs:line \d+$"));
        }
    }

    [Test]
    public void A_caught_exception_is_recorded_but_does_not_fail_the_run()
    {
        var result = Worlds.RunOne(async node =>
        {
            try
            {
                await Boom(node);
            }
            catch (FormatException)
            {
                node.Log("caught");
            }
        });
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure, Is.Null);
            Assert.That(result.Lines("throw"), Is.Not.Empty);
            Assert.That(result.Lines("log"), Is.EqualTo(new[] { "1 n/0 caught" }));
        }
    }

    [Test]
    public void A_failed_initializer_fails_the_run_even_if_its_exception_is_caught()
    {
        var result = Worlds.RunOne(async node =>
        {
            try
            {
                node.Log(Broken.Text);
            }
            catch (TypeInitializationException)
            {
                node.Log("caught");
            }
        });
        Assert.That(result.Failure?.Reason, Does.StartWith("n/0 used a type whose static initializer had failed").And.EndsWith(": boom"));
    }

    [Test]
    public void A_failure_thrown_by_the_suite_is_not_recorded_as_the_nodes_exception()
    {
        var result = Worlds.RunOne(_ => throw new FailureException(FailureKind.Safety, "seen"));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure?.Reason, Does.Contain("seen"));
            Assert.That(result.Lines("throw"), Is.Empty);
        }
    }

    [Test]
    public void Null_can_be_logged() =>
        Assert.That(Worlds.RunOne(async node => node.Log(null!)).Lines("log"), Is.EqualTo(new[] { "0 n/0 " }));

    [Test]
    public void The_first_failure_counts()
    {
        var world = Worlds.Make();
        world.Add(1, _ =>
        {
            world.Fail(FailureKind.Budget, "first");
            world.Fail(FailureKind.Safety, "second");
            throw new FormatException("third");
        });
        var result = world.RunFor(1.Seconds());
        Assert.That(result.Failure, Is.EqualTo(new Failure(FailureKind.Budget, "first", TimeSpan.Zero)));
    }

    internal static (World World, SimulatedNode Node) WithServant()
    {
        var world = Worlds.Make();
        return (world, world.AddGroup("n", 1, (node, _) => new Servant(node))[0]);
    }

    private static TestCaseData Escape(string from, string reason, Action<INode> program) =>
        new TestCaseData(reason, program).SetArgDisplayNames(from);

    private static void CallSelf(INode node, IRequest<Echoed> request) => node.Start(() => node.Connect("n/0").CallAsync(request));

    private static async Task Boom(INode node)
    {
        await node.Delay(1.Milliseconds());
        throw new FormatException("boom");
    }

    private static async void BoomAsyncVoid(INode node) => await Boom(node);

    private static class Broken
    {
        public static readonly string Text = Fail();

        private static string Fail() => throw new FormatException("boom");
    }
}
