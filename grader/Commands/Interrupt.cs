using System.Runtime.InteropServices;

namespace Labs.Grader.Commands;

/// <summary>Turns the first Ctrl-C or termination signal into a cancellation, so that the running command can stop and clean up.</summary>
/// <remarks>A second signal ends the process as usual, in case the command doesn't react.</remarks>
internal sealed class Interrupt : IDisposable
{
    private readonly CancellationTokenSource _source = new();
    private readonly PosixSignalRegistration[] _registrations;

    public Interrupt() =>
        _registrations = [.. new[] { PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP }
            .Select(signal => PosixSignalRegistration.Create(signal, Cancel))];

    /// <summary>The token that the first signal cancels.</summary>
    public CancellationToken Token => _source.Token;

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var registration in _registrations) registration.Dispose();
        _source.Dispose();
    }

    private void Cancel(PosixSignalContext signal)
    {
        if (_source.IsCancellationRequested) return;
        // This suppresses the signal's default action, which is to end the process.
        signal.Cancel = true;
        _source.Cancel();
    }
}
