namespace Labs.Testing;

/// <summary>The student's clerk of a key/value service, independent of the lab's contract. It is the program of a <see cref="KvClient"/>'s
/// node.</summary>
public sealed record KvClerk(
    Func<string, Task<string>> GetAsync, Func<string, string, Task> PutAsync, Func<string, string, Task> AppendAsync);
