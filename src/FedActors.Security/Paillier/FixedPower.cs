namespace FedActors.Security.Paillier;

/// <summary>
/// Powers of one number to many exponents: what does not depend on the exponent is computed once. Safe for many threads.
/// </summary>
/// <remarks>
/// C. Lim, P. Lee, "More flexible exponentiation with precomputation", CRYPTO 1994, with one table of 2^8 products: an exponent
/// of b bits costs b / 8 squarings and as many products, whatever its bits are.
/// </remarks>
internal sealed class FixedPower
{
    private const int Rows = 8;

    private readonly OddModulus _modulus;
    private readonly int _columns;
    private readonly ulong[] _products;

    /// <summary>The powers of a number.</summary>
    /// <param name="exponentBits">The longest exponent, a multiple of 8.</param>
    public FixedPower(OddModulus modulus, System.Numerics.BigInteger number, int exponentBits)
    {
        Invariant.Require(exponentBits % Rows == 0);
        (_modulus, _columns, _products) = (modulus, exponentBits / Rows, new ulong[modulus.Limbs << Rows]);
        modulus.One.CopyTo(_products, 0);
        ulong[] row = modulus.Enter(number);
        for (int bit = 0; bit < Rows; bit++)
        {
            // Row by row: the number to the power 2^(columns bit), and its products with all that is there.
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

    /// <summary>The power to a random exponent of full length, as it is within the modulus.</summary>
    public ulong[] ToRandom(ISecretRandomness randomness)
    {
        var exponent = new byte[_columns * Rows / 8];
        randomness.Fill(exponent);
        ulong[] power = To(exponent);
        CryptographicOperations.ZeroMemory(exponent);
        return power;
    }

    /// <summary>The power to an exponent, lowest byte first, as it is within the modulus.</summary>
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
