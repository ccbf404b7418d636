namespace FedActors.Security.Paillier;

/// <summary>Fixed-base modular exponentiation with a precomputed table. Thread-safe.</summary>
/// <remarks>
/// C. Lim, P. Lee, "More flexible exponentiation with precomputation", CRYPTO 1994, with one table of 2^8 products. An exponent
/// of b bits costs b / 8 squarings and b / 8 multiplications, regardless of its value.
/// </remarks>
internal sealed class FixedPower
{
    private const int Rows = 8;

    private readonly OddModulus _modulus;
    private readonly int _columns;
    private readonly ulong[] _products;

    /// <summary>Precomputes the table for a base.</summary>
    /// <param name="exponentBits">The maximum exponent length in bits; a multiple of 8.</param>
    public FixedPower(OddModulus modulus, System.Numerics.BigInteger number, int exponentBits)
    {
        Invariant.Require(exponentBits % Rows == 0);
        (_modulus, _columns, _products) = (modulus, exponentBits / Rows, new ulong[modulus.Limbs << Rows]);
        modulus.One.CopyTo(_products, 0);
        ulong[] row = modulus.Enter(number);
        for (int bit = 0; bit < Rows; bit++)
        {
            // "row" is the base raised to 2^(columns * bit). Double the table's size by multiplying every existing entry by
            // that value.
            for (int i = 0; i < 1 << bit; i++)
            {
                modulus.Multiply(Product(i), row, Product((1 << bit) + i));
            }

            for (int i = 0; i < _columns && bit < Rows - 1; i++)
            {
                modulus.Multiply(row, row, row);
            }
        }
    }

    /// <summary>Raises the base to a random full-length exponent. The result is in Montgomery form.</summary>
    public ulong[] ToRandom(ISecretRandomness randomness)
    {
        var exponent = new byte[_columns * Rows / 8];
        randomness.Fill(exponent);
        ulong[] power = To(exponent);
        CryptographicOperations.ZeroMemory(exponent);
        return power;
    }

    /// <summary>Raises the base to a little-endian exponent. The result is in Montgomery form.</summary>
    internal ulong[] To(ReadOnlySpan<byte> exponent)
    {
        ulong[] power = [.. _modulus.One], chosen = new ulong[_modulus.Limbs];
        for (int column = _columns - 1; column >= 0; column--)
        {
            int digit = 0;
            for (int row = Rows - 1; row >= 0; row--)
            {
                digit = (digit << 1) | OddModulus.BitOf(exponent, (row * _columns) + column);
            }

            _modulus.Multiply(power, power, power);
            _modulus.Choose(_products, digit, chosen);
            _modulus.Multiply(power, chosen, power);
        }

        return power;
    }

    private Span<ulong> Product(int index) => _products.AsSpan(index * _modulus.Limbs, _modulus.Limbs);
}
