using System.Globalization;
using FedActors.Core.Randomness;
using FedActors.Data.Tables.Formats;
using FedActors.Data.Values;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Common number formats have fast parsing paths, which must give the same result as the general parser.</summary>
public sealed class PlainNumberTests
{
    private static readonly string[] Odd = ["", "-", ".", "-.", "5.", "1.2.3", "1-2", "--1", "x", "\u0130", "\u0660", "12 %", "1e5", "+4", "1,2,3", "1.234,5", "NA", "\"7\"", "-0", "-0.0", "007", "0.000"];

    [Fact]
    public void Each_cell_of_a_row_is_read_as_it_is_alone()
    {
        var random = new SeededRandom(7, 0, 0, RandomPurpose.DataGeneration);
        int plain = 0;
        for (int row = 0; row < 5000; row++)
        {
            string[] cells = [.. Enumerable.Range(0, 1 + random.NextInt(8)).Select(_ => random.NextInt(5) == 0 ? Odd[random.NextInt(Odd.Length)] : Spell(random))];
            using var rows = new DelimitedRows(new StringReader(string.Join(';', cells)), ';') { Source = "a.csv" };
            Assert.True(rows.Read());
            var numbers = new double[cells.Length];
            var signs = new NumberSigns[cells.Length];
            rows.ReadPlain([.. Enumerable.Range(0, cells.Length)], numbers, signs);
            for (int i = 0; i < cells.Length; i++)
            {
                if (double.IsNaN(numbers[i]))
                {
                    continue;
                }

                NumberSigns expected = NumberSigns.None;
                Assert.True(NumberText.TryRead(rows[i], (signs[i] & NumberSigns.CommaIsOpen) != 0 ? ',' : '.', out double number, ref expected), cells[i]);
                Assert.Equal((BitConverter.DoubleToInt64Bits(number), expected), (BitConverter.DoubleToInt64Bits(numbers[i]), signs[i]));
                plain++;
            }
        }

        Assert.InRange(plain, 10_000, 20_000);
    }

    [Fact]
    public void Every_digit_counts()
    {
        var random = new SeededRandom(8, 0, 0, RandomPurpose.DataGeneration);
        for (int i = 0; i < 100_000; i++)
        {
            string text = i % 2 == 0 ? random.NextGaussian().ToString("R", CultureInfo.InvariantCulture) : Spell(random).Replace(',', '.');
            NumberSigns signs = NumberSigns.None;

            Assert.True(NumberText.TryRead(text, '.', out double number, ref signs), text);
            Assert.Equal(double.Parse(text, CultureInfo.InvariantCulture), number);
        }
    }

    // Up to 20 digits, with an optional decimal mark at any position.
    private static string Spell(SeededRandom random)
    {
        string digits = string.Concat(Enumerable.Range(0, 1 + random.NextInt(random.NextInt(2) == 0 ? 7 : 20)).Select(_ => (char)('0' + random.NextInt(10))));
        int mark = random.NextInt(digits.Length);
        return (random.NextInt(2) == 0 ? "-" : "") + (random.NextInt(4) == 0 ? digits : $"{digits[..mark]}{(random.NextInt(4) == 0 ? ',' : '.')}{digits[mark..]}");
    }
}
