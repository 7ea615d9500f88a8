using System.Runtime.CompilerServices;

namespace Labs.Framework;

// For the maintainers of Labs: the same solution runs on two implementations of this interface, Incarnation in the simulator and RealNode
// in a real process. So a change must keep each promise below true in both. A new member needs a default body, as Show has, because some
// labs' tests implement the interface too, and tests that instructors have written must still compile after an upgrade.

/// <summary>The machine that your code runs on: its clock, randomness, disk, peers and request handlers.</summary>
/// <remarks>
/// <para>A node is one logical thread. Between two <c>await</c>s nothing else on this node runs, so you need no locks. During an
/// <c>await</c> everything can change, so afterwards check again what you rely on, such as term, role and indexes.</para>
/// <para>A crash erases everything except the <see cref="Persister"/>. A restart runs your constructor again, with a new
/// <see cref="INode"/>.</para>
/// </remarks>
public interface INode
{
    /// <summary>This node's number in its group, counted from 0.</summary>
    int Id { get; }

    /// <summary>The other nodes of the group, ordered by number.</summary>
    IReadOnlyList<IPeer> Others { get; }

    /// <summary>The number of nodes in the group, including this one.</summary>
    int GroupSize { get; }

    /// <summary>The smallest number of nodes that is more than half of the group: 2 of 3, 3 of 5.</summary>
    int Majority { get; }

    /// <summary>This node's clock. In a simulation it is virtual, and can run faster or slower than another node's.</summary>
    /// <remarks>Two nodes can read exactly the same time, so don't use it as an id or a seed. The time of day can jump, so measure
    /// durations with <c>GetTimestamp</c> and <c>GetElapsedTime</c>. <c>CreateTimer</c> returns a timer that you can reset and stop. Its
    /// callback never interrupts other code on this node, and a crash ends the timer.</remarks>
    TimeProvider Clock { get; }

    /// <summary>This node's random numbers. The seed of the run determines them. Use no other source of randomness.</summary>
    Random Random { get; }

    /// <summary>This node's disk: the only thing that survives a crash.</summary>
    IPersister Persister { get; }

    /// <summary>Returns any node of any group by its address.</summary>
    /// <param name="address">The group's name, a slash and the node's number, such as <c>raft/2</c>.</param>
    /// <exception cref="ArgumentException">The address has another form, or there is no such node.</exception>
    IPeer Connect(string address);

    /// <summary>Waits for the given time, as measured by this node's clock.</summary>
    /// <remarks>If the clock changes its speed meanwhile, the delay ends early or late by that clock, and so does any timer. To be sure
    /// that the whole time has passed, wait for the remainder in a loop:
    /// <code>
    /// while (node.Clock.GetElapsedTime(start) &lt; timeout)
    ///     await node.Delay(timeout - node.Clock.GetElapsedTime(start));
    /// </code>
    /// </remarks>
    /// <param name="time">The time to wait. Zero or less waits for the shortest possible time: a delay never completes
    /// immediately, so a loop around it always lets other code run.</param>
    /// <param name="cancel">Ends the wait early with an <see cref="OperationCanceledException"/>.</param>
    Task Delay(TimeSpan time, CancellationToken cancel = default);

    /// <summary>Starts an activity: code that runs in the background on this node, such as a loop that sends heartbeats.</summary>
    /// <remarks>
    /// <para>The activity begins after the current code has reached an <c>await</c> or its end, never inside this call. Other code on this
    /// node can run first: the handler of a request, a call of one of your public methods, or an activity that was started later. This also
    /// holds for an activity that a constructor starts.</para>
    /// <para>If the activity throws, the trial fails with your stack trace. In contrast, an exception in a task that you simply never await
    /// would be lost.</para>
    /// </remarks>
    void Start(Func<Task> activity);

    /// <summary>Registers the handler for one type of request. Call it in the constructor, once for each type.</summary>
    /// <remarks>Write the parameter's type, and the compiler infers the rest: <c>node.Handle((Ping p) =&gt; OnPing(p));</c>.</remarks>
    /// <param name="handler">Runs for each request that arrives, including duplicates. It must return a reply, not
    /// <see langword="null"/>. If it throws, the trial fails.</param>
    /// <exception cref="InvalidOperationException">This type of request already has a handler.</exception>
    /// <exception cref="MessageException">The request or the reply has a member that can't be serialized.</exception>
    void Handle<TRequest, TReply>(Func<TRequest, TReply> handler)
        where TRequest : IRequest<TReply>
        where TReply : class;

    /// <summary>Registers an asynchronous handler for one type of request. Use this overload if the handler has to wait.</summary>
    /// <remarks>Handlers of several requests can be in progress at once, each waiting at its own <c>await</c>.</remarks>
    /// <param name="handler">Runs for each request that arrives, including duplicates. Its task must return a reply, not
    /// <see langword="null"/>. If it throws, the trial fails.</param>
    /// <exception cref="InvalidOperationException">This type of request already has a handler.</exception>
    /// <exception cref="MessageException">The request or the reply has a member that can't be serialized.</exception>
    void Handle<TRequest, TReply>(Func<TRequest, Task<TReply>> handler)
        where TRequest : IRequest<TReply>
        where TReply : class;

    /// <summary>Whether this run keeps its log. Your algorithm must not depend on this value.</summary>
    bool IsLogging { get; }

    /// <summary>Writes a line to the log. A replay shows it at its virtual time.</summary>
    void Log(string message);

    /// <summary>Writes an interpolated string to the log. In a run that keeps no log, this costs nothing.</summary>
    /// <param name="message">The line. Its expressions must have no side effects, because they are evaluated only if the run keeps its
    /// log.</param>
    void Log([InterpolatedStringHandlerArgument("")] ref LogMessage message);

    /// <summary>Adds a value from your state to the picture of a run (the web page that draws the run), which then shows each change of
    /// the value. Call it once, in the constructor.</summary>
    /// <remarks>For example: <c>node.Show("nextIndex", () =&gt; _nextIndex);</c>. A run that keeps no log never reads the value, and
    /// neither does a real process.</remarks>
    /// <param name="name">The name in the picture. A second call with the same name replaces the first.</param>
    /// <param name="read">Returns the current value, such as a number, a record or a collection. It must have no side effects.</param>
    /// <exception cref="ArgumentException"><paramref name="name"/> is empty.</exception>
    void Show(string name, Func<object?> read)
    {
    }
}
