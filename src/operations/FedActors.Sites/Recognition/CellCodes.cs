namespace FedActors.Sites.Recognition;

/// <summary>
/// Turns a column's cells into keyed codes of 32 bits. An empty cell is 0, a text is even, and a decimal number is odd. The code
/// of a number is linear in its value, so adding one year to every age adds the same step to every code.
/// </summary>
/// <remarks>Sites store the codes, so this function must not change.</remarks>
internal readonly struct CellCodes(ulong secret, string column)
{
    private const int DecimalsMax = 6, DigitsMax = 19;

    private readonly ulong _key = RowFingerprints.Hash(column, secret) | 1;

    public static bool IsNumber(uint code) => (code & 1) == 1;

    /// <summary>Returns the codes after a step was added to every number.</summary>
    public static uint[] Shift(uint[] codes, uint step) =>
        step == 0 ? codes : Array.ConvertAll(codes, code => IsNumber(code) ? code + step : code);

    public uint Encode(ReadOnlySpan<char> cell)
    {
        if (cell.IsEmpty)
        {
            return 0;
        }

        return TryReadMillionths(cell, out ulong value)
            ? (uint)((2 * value * _key) + 1)
            : Math.Max(2, (uint)RowFingerprints.Hash(cell, _key) << 1);
    }

    /// <summary>Gives 1.5, 1.50 and 1,5 the same value, modulo 2^64.</summary>
    private static bool TryReadMillionths(ReadOnlySpan<char> cell, out ulong value)
    {
        bool isNegative = cell[0] == '-';
        ReadOnlySpan<char> digits = isNegative ? cell[1..] : cell;
        (value, int point) = (0, -1);
        for (int at = 0; at < digits.Length; at++)
        {
            if (char.IsAsciiDigit(digits[at]))
            {
                value = (10 * value) + (uint)(digits[at] - '0');
            }
            else if (point < 0 && digits[at] is '.' or ',')
            {
                point = at;
            }
            else
            {
                return false;
            }
        }

        int decimals = point < 0 ? 0 : digits.Length - point - 1;
        for (int missing = decimals; missing < DecimalsMax; missing++)
        {
            value *= 10;
        }

        value = isNegative ? 0 - value : value;
        return decimals <= DecimalsMax && digits.Length <= DigitsMax && digits.Length > (point < 0 ? 0 : 1);
    }
}
