using System.Numerics;

namespace FedActors.Sites.Recognition;

/// <summary>A column that the known rows and an export both have.</summary>
/// <param name="Known">The code of each known row.</param>
internal sealed record SharedColumn(ExportColumn Export, uint[] Known)
{
    /// <param name="rows">In ascending order.</param>
    public static uint[] Gather(uint[] codes, int[] rows) =>
        rows.Length == codes.Length ? codes : Array.ConvertAll(rows, row => codes[row]);

    public bool Agrees(int place, int row) => Known[place] == Export.Codes[row];

    /// <summary>Gives each candidate row the sum of the weights of the columns in which it has the wanted code.</summary>
    /// <param name="columns">The candidates' codes, by column.</param>
    public static void Score(uint[][] columns, uint[] wanted, uint[] weights, uint[] scores)
    {
        Array.Clear(scores);
        for (int column = 0; column < columns.Length; column++)
        {
            uint[] codes = columns[column];
            (Vector<uint> code, Vector<uint> weight) = (new(wanted[column]), new(weights[column]));
            int row = 0;
            for (; row <= codes.Length - Vector<uint>.Count; row += Vector<uint>.Count)
            {
                (new Vector<uint>(scores, row) + (Vector.Equals(new(codes, row), code) & weight)).CopyTo(scores, row);
            }

            for (; row < codes.Length; row++)
            {
                scores[row] += codes[row] == wanted[column] ? weights[column] : 0;
            }
        }
    }
}
