using Labs.Checking;

namespace Labs.Testing;

/// <summary>Translates the results of a lab's clerk (client library) into the framework's terms, so that labs with different result types
/// can share the code that tests a key/value service with versions.</summary>
/// <param name="OfGet">Converts the result of a get into whether the key exists, its value, and its version. It must accept null, which a
/// faulty clerk may return.</param>
/// <param name="OfPut">Converts the result of a put.</param>
/// <typeparam name="TReply">The type that the lab's clerk returns from a get.</typeparam>
/// <typeparam name="TResult">The type that the lab's clerk returns from a put.</typeparam>
public sealed record VersionedAnswers<TReply, TResult>(
    Func<TReply?, (bool IsFound, string? Value, long Version)> OfGet, Func<TResult, OperationResult> OfPut)
{
    /// <summary>Wraps the two methods of a clerk as a client of a <see cref="Deployment"/>, which runs the servers as real
    /// processes.</summary>
    /// <param name="put">Takes the key, the value, and the version that the put replaces.</param>
    /// <returns>A function that performs a get or a put, and returns the operation with its result filled in.</returns>
    public Func<Operation, Task<Operation>> Client(Func<string, Task<TReply>> get, Func<string, string, long, Task<TResult>> put) =>
        async operation =>
        {
            if (operation.Kind != OperationKind.Get)
                return operation with { Result = OfPut(await put(operation.Key, operation.Value!, operation.Version)) };
            var (isFound, value, version) = OfGet(await get(operation.Key));
            return operation with { Value = value, Version = version, Result = isFound ? OperationResult.Ok : OperationResult.NoKey };
        };
}
