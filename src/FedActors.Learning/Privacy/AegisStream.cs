using System.Runtime.Intrinsics;
using ArmAes = System.Runtime.Intrinsics.Arm.Aes;
using X86Aes = System.Runtime.Intrinsics.X86.Aes;

namespace FedActors.Learning.Privacy;

/// <summary>
/// The key stream of AEGIS-128L. It uses eight AES rounds per 32 bytes, which take a few cycles on processors with AES
/// instructions.
/// </summary>
/// <remarks>
/// F. Denis, S. Lucas, "The AEGIS family of authenticated encryption algorithms", RFC 10032, 2026. The cipher is by H. Wu and
/// B. Preneel, SAC 2013, and is in the final CAESAR portfolio. Its 128-bit strength matches that of the P-256 keys used for
/// masks.
/// </remarks>
internal sealed unsafe class AegisStream : IDisposable
{
    public const int StepBytes = 32;

    /// <summary>The combined length of the key and nonce, in bytes.</summary>
    public const int SeedBytes = 32;

    private const int Blocks = 8, Warmup = 10;

    private static readonly Vector128<byte> Fibonacci0 = Vector128.Create((byte)0, 1, 1, 2, 3, 5, 8, 13, 0x15, 0x22, 0x37, 0x59, 0x90, 0xe9, 0x79, 0x62);
    private static readonly Vector128<byte> Fibonacci1 =
        Vector128.Create((byte)0xdb, 0x3d, 0x18, 0x55, 0x6d, 0xc2, 0x2f, 0xf1, 0x20, 0x11, 0x31, 0x42, 0x73, 0xb5, 0x28, 0xdd);

    private readonly Vector128<byte>[] _state = GC.AllocateArray<Vector128<byte>>(Blocks, pinned: true);

    /// <param name="seed">The key, followed by the nonce.</param>
    public AegisStream(ReadOnlySpan<byte> seed)
    {
        Vector128<byte> key = Vector128.Create(seed[..16]), nonce = Vector128.Create(seed[16..SeedBytes]);
        Vector128<byte>[] start =
            [key ^ nonce, Fibonacci1, Fibonacci0, Fibonacci1, key ^ nonce, key ^ Fibonacci0, key ^ Fibonacci1, key ^ Fibonacci0];
        start.CopyTo(_state, 0);
        for (int i = 0; i < Warmup; i++)
        {
            Update(_state, nonce, key);
        }
    }

    /// <summary>Fills a buffer with the next bytes of the key stream.</summary>
    /// <param name="steps">The length to fill, in units of <see cref="StepBytes"/>.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Fill(byte* destination, int steps)
    {
        // Copy the state to locals, so that it stays in registers.
        Vector128<byte> s0 = _state[0], s1 = _state[1], s2 = _state[2], s3 = _state[3], s4 = _state[4], s5 = _state[5], s6 = _state[6], s7 = _state[7];
        for (; steps > 0; steps--, destination += StepBytes)
        {
            (s6 ^ s1 ^ (s2 & s3)).Store(destination);
            (s2 ^ s5 ^ (s6 & s7)).Store(destination + 16);
            Vector128<byte> last = s7;
            s7 = AesRound.Run(s6, s7);
            s6 = AesRound.Run(s5, s6);
            s5 = AesRound.Run(s4, s5);
            s4 = AesRound.Run(s3, s4);
            s3 = AesRound.Run(s2, s3);
            s2 = AesRound.Run(s1, s2);
            s1 = AesRound.Run(s0, s1);
            s0 = AesRound.Run(last, s0);
        }

        (_state[0], _state[1], _state[2], _state[3], _state[4], _state[5], _state[6], _state[7]) = (s0, s1, s2, s3, s4, s5, s6, s7);
    }

    /// <summary>Erases the cipher state, because the rest of the key stream could be derived from it.</summary>
    public void Dispose() => CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(_state.AsSpan()));

    /// <summary>Advances the state by one step, absorbing two blocks.</summary>
    internal static void Update(Span<Vector128<byte>> state, Vector128<byte> first, Vector128<byte> second)
    {
        Vector128<byte> last = state[^1];
        for (int i = Blocks - 1; i > 0; i--)
        {
            state[i] = AesRound.Run(state[i - 1], state[i]);
        }

        // An AES round ends by XORing the round key, so XORing the absorbed blocks after the round gives the same result.
        state[0] = AesRound.Run(last, state[0]) ^ first;
        state[4] ^= second;
    }
}

/// <summary>One AES round on one block. It uses the processor's AES instruction, or a constant-time software fallback.</summary>
/// <remarks>FIPS 197, section 5.1: SubBytes, ShiftRows, MixColumns, AddRoundKey.</remarks>
internal static class AesRound
{
    private const byte Polynomial = 0x1b;

    private static readonly Vector128<byte>[] Substitutes = MakeSubstitutes();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Run(Vector128<byte> block, Vector128<byte> key) =>
        X86Aes.IsSupported ? X86Aes.Encrypt(block, key)
        : ArmAes.IsSupported ? ArmAes.MixColumns(ArmAes.Encrypt(block, Vector128<byte>.Zero)) ^ key
        : WithoutInstruction(block, key);

    /// <summary>The constant-time software fallback. No memory access or branch depends on the block's contents.</summary>
    internal static Vector128<byte> WithoutInstruction(Vector128<byte> block, Vector128<byte> key)
    {
        Vector128<byte> row = block >>> 4, column = block & Vector128.Create((byte)15), found = default;
        for (int i = 0; i < Substitutes.Length; i++)
        {
            found |= Vector128.Equals(row, Vector128.Create((byte)i)) & Vector128.Shuffle(Substitutes[i], column);
        }

        Vector128<byte> a = Vector128.Shuffle(found, Vector128.Create((byte)0, 5, 10, 15, 4, 9, 14, 3, 8, 13, 2, 7, 12, 1, 6, 11));
        Vector128<byte> b = Vector128.Shuffle(a, Vector128.Create((byte)1, 2, 3, 0, 5, 6, 7, 4, 9, 10, 11, 8, 13, 14, 15, 12));
        Vector128<byte> c = Vector128.Shuffle(b, Vector128.Create((byte)1, 2, 3, 0, 5, 6, 7, 4, 9, 10, 11, 8, 13, 14, 15, 12));
        Vector128<byte> d = Vector128.Shuffle(c, Vector128.Create((byte)1, 2, 3, 0, 5, 6, 7, 4, 9, 10, 11, 8, 13, 14, 15, 12));
        Vector128<byte> both = a ^ b;
        Vector128<byte> doubled = (both << 1) ^ (Vector128.LessThan(both.AsSByte(), default).AsByte() & Vector128.Create(Polynomial));
        return doubled ^ b ^ c ^ d ^ key;
    }

    /// <summary>
    /// Builds the AES S-box, sixteen bytes per row. Each entry is the inverse in GF(2^8) followed by an affine map. The field
    /// is enumerated by the powers of the generator 3, paired with the powers of its inverse.
    /// </summary>
    private static Vector128<byte>[] MakeSubstitutes()
    {
        var table = new byte[256];
        table[0] = 0x63;
        byte value = 1, inverse = 1;
        do
        {
            value = (byte)(value ^ (value << 1) ^ ((value >> 7) * Polynomial));
            inverse ^= (byte)(inverse << 1);
            inverse ^= (byte)(inverse << 2);
            inverse ^= (byte)(inverse << 4);
            inverse ^= (byte)((inverse >> 7) * 9);
            table[value] = (byte)(inverse ^ Turned(inverse, 1) ^ Turned(inverse, 2) ^ Turned(inverse, 3) ^ Turned(inverse, 4) ^ 0x63);
        }
        while (value != 1);
        return [.. Enumerable.Range(0, 16).Select(row => Vector128.Create(table, 16 * row))];
    }

    private static int Turned(byte x, int by) => (x << by) | (x >> (8 - by));
}
