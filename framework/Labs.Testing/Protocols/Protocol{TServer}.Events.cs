namespace Labs.Testing;

/// <content>Requests, upcalls and views.</content>
public abstract partial class Protocol<TServer>
{
    /// <summary>The input of a request that is another positive number each time, in no particular order.</summary>
    protected StepWord<int> NewNumber => _declared.NewNumber;

    /// <summary>The input of a request that is the number of any server but the one that gets the request.</summary>
    protected StepWord<int> OtherServer => _declared.OtherServer;

    /// <summary>Declares a request, which the scenarios give to any server at any time.</summary>
    /// <param name="name">One word, such as <c>broadcast</c>.</param>
    /// <param name="call">Calls the student's server, on its node. If it returns a task, that must end after the faults.</param>
    /// <param name="when">Whether the server with this number may get the request now; by default, always.</param>
    /// <returns>The requests so far. An event's value is the input, a tuple of both inputs, or 0 if there is none.</returns>
    protected EventLog<int> Request(string name, Action<TServer> call, Func<int, bool>? when = null) =>
        AddPlain(name, [], _ => 0, (server, _) => call(server), when);

    /// <inheritdoc cref="Request(string, Action{TServer}, Func{int, bool})"/>
    protected EventLog<int> Request(string name, Func<TServer, Task> call, Func<int, bool>? when = null) =>
        AddAwaited(name, [], _ => 0, (server, _) => call(server), when);

    /// <inheritdoc cref="Request(string, Action{TServer}, Func{int, bool})"/>
    protected EventLog<T> Request<T>(string name, StepWord<T> input, Action<TServer, T> call, Func<int, bool>? when = null) =>
        AddPlain(name, [input], inputs => (T)inputs[0]!, call, when);

    /// <inheritdoc cref="Request(string, Action{TServer}, Func{int, bool})"/>
    protected EventLog<T> Request<T>(string name, StepWord<T> input, Func<TServer, T, Task> call, Func<int, bool>? when = null) =>
        AddAwaited(name, [input], inputs => (T)inputs[0]!, call, when);

    /// <inheritdoc cref="Request(string, Action{TServer}, Func{int, bool})"/>
    protected EventLog<(T1 First, T2 Second)> Request<T1, T2>(
        string name, StepWord<T1> first, StepWord<T2> second, Action<TServer, T1, T2> call, Func<int, bool>? when = null) =>
        AddPlain(name, [first, second], Pair<T1, T2>, (server, pair) => call(server, pair.First, pair.Second), when);

    /// <inheritdoc cref="Request(string, Action{TServer}, Func{int, bool})"/>
    protected EventLog<(T1 First, T2 Second)> Request<T1, T2>(
        string name, StepWord<T1> first, StepWord<T2> second, Func<TServer, T1, T2, Task> call, Func<int, bool>? when = null) =>
        AddAwaited(name, [first, second], Pair<T1, T2>, (server, pair) => call(server, pair.First, pair.Second), when);

    /// <summary>Declares something that a server reports, such as a delivery, or the result of a request.</summary>
    /// <typeparam name="T">The type of the value: any that a message can contain.</typeparam>
    /// <param name="name">One word, such as <c>deliver</c>.</param>
    /// <returns>The upcalls so far. Pass its <see cref="EventLog{T}.Record"/> to the student's constructor.</returns>
    protected EventLog<T> Upcall<T>(string name) => _declared.Recorder.AddUpcall<T>(name);

    /// <summary>Declares a value that each server shows, such as its leader. It is read each time that the server's code has run.</summary>
    /// <typeparam name="T">The type of the value: any that a message can contain. Turn a set into a sorted array.</typeparam>
    /// <param name="name">The name in reports and pictures.</param>
    /// <param name="read">Reads the value, without any effect.</param>
    /// <returns>The value after each start of a server, and each change of it.</returns>
    protected EventLog<T> View<T>(string name, Func<TServer, T> read) =>
        _declared.Recorder.AddView(name, server => CallSubmission("view", name, server, read));

    private static (T1 First, T2 Second) Pair<T1, T2>(object?[] inputs) => ((T1)inputs[0]!, (T2)inputs[1]!);

    private EventLog<T> AddPlain<T>(string name, IStepWord[] words, Func<object?[], T> join, Action<TServer, T> call, Func<int, bool>? when)
    {
        return AddRequest(name, words, join, CallAsync, when);

        Task CallAsync(TServer server, T value)
        {
            call(server, value);
            return Task.CompletedTask;
        }
    }

    private EventLog<T> AddAwaited<T>(
        string name, IStepWord[] words, Func<object?[], T> join, Func<TServer, T, Task> call, Func<int, bool>? when)
    {
        _declared.AwaitsRequests = true;
        return AddRequest(name, words, join, call, when);
    }

    private EventLog<T> AddRequest<T>(
        string name, IStepWord[] words, Func<object?[], T> join, Func<TServer, T, Task> call, Func<int, bool>? when)
    {
        return _declared.AddRequest(name, words, join, CallAsync, when);

        Task CallAsync(object server, T value) => CallSubmission("request", name, server, (TServer own) => call(own, value));
    }
}
