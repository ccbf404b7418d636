using System.Globalization;
using FedActors.Core.Randomness;

namespace FedActors.Bench.Tables;

/// <summary>Labelled tables of random numbers in a temporary folder that is deleted on disposal.</summary>
internal sealed class TableFiles : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("fedactors-tables-").FullName;

    /// <summary>
    /// Writes a table of typical measurements: some integers, most with two to four decimals. The last column is "no" or "yes".
    /// </summary>
    public string Write(int rows, int columns)
    {
        string path = Path.Combine(_folder, $"{rows}x{columns}.csv");
        var random = new SeededRandom(5, rows, columns, RandomPurpose.DataGeneration);
        using var text = new StreamWriter(path);
        text.WriteLine(string.Join(',', Enumerable.Range(0, columns - 1).Select(column => $"x{column}").Append("y")));
        for (int row = 0; row < rows; row++)
        {
            for (int column = 0; column < columns - 1; column++)
            {
                double value = 20 * random.NextGaussian();
                text.Write(column % 3 == 0 ? ((int)value).ToString(CultureInfo.InvariantCulture) : value.ToString(column % 3 == 1 ? "F2" : "F4", CultureInfo.InvariantCulture));
                text.Write(',');
            }

            text.WriteLine(random.NextInt(2) == 0 ? "no" : "yes");
        }

        return path;
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
