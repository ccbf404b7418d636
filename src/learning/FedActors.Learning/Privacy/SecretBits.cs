using System.Runtime.Intrinsics;

namespace FedActors.Learning.Privacy;

/// <summary>
/// Expands a fresh secret key into random bits for noise, several times faster than the system's generator. One training step
/// of a model with 200,000 parameters needs more than a megabyte of random bits.
/// </summary>
/// <remarks>The bits are the platform's AES-256 of a counter. A key is used for one task and then erased.</remarks>
internal sealed unsafe class SecretBits : IDisposable
{
    public const int TakeMax = 1 << 15, KeyBytes = 32;

    private const int FewBytes = 1024;

    private readonly ICryptoTransform _cipher;
    private readonly byte[] _counters = new byte[TakeMax];
    private readonly byte[] _block = GC.AllocateArray<byte>(TakeMax, pinned: true);
    private readonly byte[] _few = GC.AllocateArray<byte>(FewBytes, pinned: true);
    private int _fewUsed = FewBytes;
    private Vector256<ulong> _next = Vector256.Create(0UL, 0, 1, 0);

    /// <param name="source">The source of the key, which is the system's generator in real runs.</param>
    public SecretBits(ISecretRandomness source)
    {
        var key = new byte[KeyBytes];
        source.Fill(key);

        // Unlike EncryptEcb, a transform keeps its key schedule between calls. No counter block is encrypted twice.
        using var aes = Aes.Create();
        (aes.Mode, aes.Padding) = (CipherMode.ECB, PaddingMode.None);
        _cipher = aes.CreateEncryptor(key, rgbIV: null);
        CryptographicOperations.ZeroMemory(key);
    }

    /// <summary>Returns fresh random bytes in pinned memory. They are valid until the next call.</summary>
    public byte* Take(int bytes)
    {
        Invariant.Require(bytes is >= 0 and <= TakeMax);
        return Fill(_block, bytes);
    }

    /// <summary>Returns a uniform random multiple of 2^-53 in (0, 1].</summary>
    public double NextUniform()
    {
        if (_fewUsed == FewBytes)
        {
            Fill(_few, FewBytes);
            _fewUsed = 0;
        }

        ulong word = MemoryMarshal.Read<ulong>(_few.AsSpan(_fewUsed));
        _fewUsed += sizeof(ulong);
        return ((word >> 11) + 1) * (1.0 / (1UL << 53));
    }

    /// <summary>Erases the key and the generated bits, because noise that an attacker can recover gives no protection.</summary>
    public void Dispose()
    {
        _cipher.Dispose();
        CryptographicOperations.ZeroMemory(_block);
        CryptographicOperations.ZeroMemory(_few);
    }

    private byte* Fill(byte[] pinned, int bytes)
    {
        // Callers read whole vectors.
        int length = (bytes + Vector256<byte>.Count - 1) & -Vector256<byte>.Count;
        Vector256<ulong> next = _next;
        foreach (ref Vector256<ulong> blocks in MemoryMarshal.Cast<byte, Vector256<ulong>>(_counters.AsSpan(0, length)))
        {
            blocks = next;
            next += Vector256.Create(2UL, 0, 2, 0);
        }

        _next = next;
        if (length > 0)
        {
            _cipher.TransformBlock(_counters, 0, length, pinned, 0);
        }

        return (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetArrayDataReference(pinned));
    }
}
