namespace FedActors.Learning.Privacy;

/// <summary>
/// Expands a fresh secret key into random bits for noise, several times faster than the system's generator. One training step
/// of a model with 200,000 parameters needs more than a megabyte of random bits.
/// </summary>
/// <remarks>The bits come from <see cref="AegisStream"/>. A key is used for one task and then erased.</remarks>
internal sealed unsafe class SecretBits : IDisposable
{
    public const int TakeMax = 1 << 15;

    private const int FewBytes = 1024;

    private readonly AegisStream _stream;
    private readonly byte[] _block = GC.AllocateArray<byte>(TakeMax, pinned: true);
    private readonly byte[] _few = GC.AllocateArray<byte>(FewBytes, pinned: true);
    private int _fewUsed = FewBytes;

    /// <param name="source">The source of the key, which is the system's generator in real runs.</param>
    public SecretBits(ISecretRandomness source)
    {
        Span<byte> seed = stackalloc byte[AegisStream.SeedBytes];
        source.Fill(seed);
        _stream = new AegisStream(seed);
        CryptographicOperations.ZeroMemory(seed);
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
        _stream.Dispose();
        CryptographicOperations.ZeroMemory(_block);
        CryptographicOperations.ZeroMemory(_few);
    }

    private byte* Fill(byte[] pinned, int bytes)
    {
        byte* start = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetArrayDataReference(pinned));
        _stream.Fill(start, (bytes + AegisStream.StepBytes - 1) / AegisStream.StepBytes);
        return start;
    }
}
