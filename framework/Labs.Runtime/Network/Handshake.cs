using System.Security.Cryptography;

namespace Labs.Runtime;

/// <summary>Keeps unrelated programs out of a run: both ends of a new connection prove that they know the run's secret key, without sending
/// it.</summary>
/// <remarks>
/// <para>This is a mutual challenge-response in three messages. The dialer (the end that connects) sends a random nonce. The listener
/// answers with its own nonce and its proof, and then the dialer sends its proof.</para>
/// <para>A proof is an HMAC of both nonces and the sender's role. The nonces prevent replaying an old proof, and the role prevents either
/// end from echoing the proof that it has just received.</para>
/// </remarks>
internal static class Handshake
{
    private const int NonceSize = 32;
    private const byte Dialer = 1;
    private const byte Listener = 2;

    public static async Task DialAsync(Stream stream, ReadOnlyMemory<byte> key, CancellationToken cancel)
    {
        byte[] ownNonce = RandomNumberGenerator.GetBytes(NonceSize);
        await stream.WriteAsync(ownNonce, cancel);
        byte[] peerNonce = await ReadAsync(stream, NonceSize, cancel);
        Check(await ReadAsync(stream, HMACSHA256.HashSizeInBytes, cancel), Proof(key, Listener, ownNonce, peerNonce));
        await stream.WriteAsync(Proof(key, Dialer, ownNonce, peerNonce), cancel);
    }

    public static async Task AcceptAsync(Stream stream, ReadOnlyMemory<byte> key, CancellationToken cancel)
    {
        byte[] peerNonce = await ReadAsync(stream, NonceSize, cancel);
        byte[] ownNonce = RandomNumberGenerator.GetBytes(NonceSize);
        await stream.WriteAsync((byte[])[.. ownNonce, .. Proof(key, Listener, peerNonce, ownNonce)], cancel);
        Check(await ReadAsync(stream, HMACSHA256.HashSizeInBytes, cancel), Proof(key, Dialer, peerNonce, ownNonce));
    }

    private static byte[] Proof(ReadOnlyMemory<byte> key, byte role, byte[] dialerNonce, byte[] listenerNonce) =>
        HMACSHA256.HashData(key.Span, [role, .. dialerNonce, .. listenerNonce]);

    private static void Check(byte[] proof, byte[] expected)
    {
        if (!CryptographicOperations.FixedTimeEquals(proof, expected))
            throw new InvalidDataException("The other process does not know this run's key.");
    }

    private static async Task<byte[]> ReadAsync(Stream stream, int count, CancellationToken cancel)
    {
        byte[] bytes = new byte[count];
        await stream.ReadExactlyAsync(bytes, cancel);
        return bytes;
    }
}
