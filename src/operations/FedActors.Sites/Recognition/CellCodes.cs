namespace FedActors.Sites.Recognition;

/// <summary>
/// Turns a column's cells into keyed codes of 32 bits. A missing value is 0. A number with up to two decimals has an odd code
/// that is linear in its value, so adding one year to every age adds the same step to every code. Any other code is an even hash.
/// </summary>
/// <remarks>Sites store the codes, so this function must not change.</remarks>
internal readonly struct CellCodes(ulong secret, string column, Cells words)
{
    private readonly ulong _key = ContentHash.Hash(column, secret) | 1;

    public static bool IsNumber(uint code) => (code & 1) == 1;

    /// <summary>Returns the codes after a step was added to every number.</summary>
    public static uint[] Shift(uint[] codes, uint step)
    {
        uint Add(uint code) => IsNumber(code) ? code + step : code;
        return step == 0 ? codes : Array.ConvertAll(codes, Add);
    }

    public uint Encode(ReadOnlySpan<char> cell)
    {
        if (TryReadDecimal(cell, out ulong digits, out int decimals))
        {
            return Encode(digits, decimals);
        }

        return words.IsMissing(cell) ? 0 : MakeEven(ContentHash.Hash(cell, _key));
    }

    /// <summary>Returns the code of a cell from its <see cref="PlainNumber"/>, which is faster. Returns null for NaN.</summary>
    public uint? TryEncode(double number)
    {
        for (int decimals = 0; decimals < PlainNumber.Powers.Length && !double.IsNaN(number); decimals++)
        {
            // A plain number has at most 15 digits, so only its own digits divide to exactly its value.
            double digits = Math.Round(number * PlainNumber.Powers[decimals]);
            if (digits / PlainNumber.Powers[decimals] == number)
            {
                return Encode((ulong)(long)digits, decimals);
            }
        }

        return null;
    }

    private uint Encode(ulong digits, int decimals) => decimals switch
    {
        0 => (uint)((200 * digits * _key) + 1),
        1 => (uint)((20 * digits * _key) + 1),
        2 => (uint)((2 * digits * _key) + 1),
        _ => MakeEven(ContentHash.Mix((digits * _key) + (ulong)decimals)),
    };

    private static uint MakeEven(ulong hash) => Math.Max(2, (uint)hash << 1);

    /// <summary>Reads 1.5, 1.50 and 1,5 as the digits 15 with one decimal, modulo 2^64.</summary>
    private static bool TryReadDecimal(ReadOnlySpan<char> cell, out ulong digits, out int decimals)
    {
        (digits, decimals) = (0, 0);
        ReadOnlySpan<char> text = cell is ['-', .. var rest] ? rest : cell;
        (int point, ulong all) = (-1, 0);
        for (int at = 0; at < text.Length; at++)
        {
            if (point < 0 && text[at] is '.' or ',')
            {
                point = at;
                continue;
            }

            if (!char.IsAsciiDigit(text[at]))
            {
                return false;
            }

            all = (10 * all) + (uint)(text[at] - '0');
            if (point < 0 || text[at] != '0')
            {
                (digits, decimals) = (all, point < 0 ? 0 : at - point);
            }
        }

        digits = text.Length < cell.Length ? 0 - digits : digits;
        return text.Length > (point < 0 ? 0 : 1);
    }
}
