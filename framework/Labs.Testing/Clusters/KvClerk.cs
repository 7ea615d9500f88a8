namespace Labs.Testing;

/// <summary>Wraps the student's clerk (the client library of a key/value service) in delegates, so that <see cref="KvClient"/> can call it
/// although each lab has its own interface for clerks.</summary>
/// <remarks>The program of a client's node must return this wrapper. Each delegate takes the key first.</remarks>
public sealed record KvClerk(
    Func<string, Task<string>> GetAsync, Func<string, string, Task> PutAsync, Func<string, string, Task> AppendAsync);
