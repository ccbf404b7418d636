namespace FedActors.Sites.Recognition;

/// <summary>One column of the <see cref="KnownRows"/>.</summary>
/// <param name="Codes">The latest <see cref="CellCodes"/> of each row.</param>
/// <param name="Changes">The changes of single cells, oldest first.</param>
/// <param name="ShiftedAt">The latest revision in which the column's numbers rose by a common step; 0 if they never did.</param>
internal sealed record KnownColumn(string Name, uint[] Codes, CellChange[] Changes, int ShiftedAt)
{
    // Fewer cells that move by the same step are corrections.
    private const int ShiftedMin = 10;

    // The changes that are kept for each row. Beyond them, the column has changed too much for older ones to matter.
    private const int ChangesPerRow = 2;

    /// <summary>Returns the column with an export's cells, or this instance if they are all known.</summary>
    /// <param name="places">The position of each row of the export. New rows follow the known ones.</param>
    public KnownColumn Revise(uint[] cells, int[] places, int rows, int revision)
    {
        uint step = FindCommonStep(cells, places);
        uint[] codes = CellCodes.Shift(Codes, step);
        List<CellChange> changes = [];
        for (int row = 0; row < cells.Length; row++)
        {
            if (places[row] < codes.Length && codes[places[row]] != cells[row])
            {
                changes.Add(new(places[row], revision, cells[row] - codes[places[row]]));
            }
        }

        if (step == 0 && changes is [] && rows == Codes.Length)
        {
            return this;
        }

        CellChange[] all = [.. Changes, .. changes];
        int dropped = all.Length > (long)ChangesPerRow * rows ? all[^((ChangesPerRow * rows) + 1)].Revision : 0;
        return new(
            Name, Place(codes, cells, places, rows), Array.FindAll(all, change => change.Revision > dropped),
            step == 0 ? ShiftedAt : revision);
    }

    /// <summary>Returns the codes of all rows, with an export's cells in their places. No argument is changed.</summary>
    public static uint[] Place(uint[] codes, uint[] cells, int[] places, int rows)
    {
        if (rows == cells.Length && IsIdentity(places))
        {
            return cells;
        }

        var placed = new uint[rows];
        codes.CopyTo(placed, 0);
        for (int row = 0; row < cells.Length; row++)
        {
            placed[places[row]] = cells[row];
        }

        return placed;
    }

    /// <summary>
    /// Goes back from a revision to earlier ones, and returns the rows whose cells differ, with their steps beyond the common
    /// ones. It updates one dictionary, and skips a revision that adds no change.
    /// </summary>
    /// <param name="includes">Selects the rows by their places.</param>
    public IEnumerable<Dictionary<int, uint>> ListChanged(int[] earlier, int until, Func<int, bool> includes)
    {
        (Dictionary<int, uint> steps, int next) = ([], Array.FindLastIndex(Changes, change => change.Revision <= until));
        foreach (int since in earlier.OrderDescending())
        {
            int first = next;
            for (; next >= 0 && Changes[next].Revision > since; next--)
            {
                (int place, _, uint step) = Changes[next];
                if (includes(place) && (steps[place] = steps.GetValueOrDefault(place) + step) == 0)
                {
                    steps.Remove(place);
                }
            }

            if (next < first)
            {
                yield return steps;
            }
        }
    }

    private static bool IsIdentity(int[] places)
    {
        int row = 0;
        while (row < places.Length && places[row] == row)
        {
            row++;
        }

        return row == places.Length;
    }

    /// <summary>Returns the step by which most numbers have moved, or 0. It uses the majority vote of Boyer and Moore.</summary>
    private uint FindCommonStep(uint[] cells, int[] places)
    {
        bool IsPair(int row) => places[row] < Codes.Length && CellCodes.IsNumber(Codes[places[row]] & cells[row]);
        (uint step, int lead, int pairs) = (0, 0, 0);
        for (int row = 0; row < cells.Length; row++)
        {
            if (IsPair(row))
            {
                uint own = cells[row] - Codes[places[row]];
                step = lead == 0 ? own : step;
                (lead, pairs) = (own == step ? lead + 1 : lead - 1, pairs + 1);
            }
        }

        int moved = step == 0 ? 0 : Enumerable.Range(0, cells.Length).Count(
            row => IsPair(row) && cells[row] - Codes[places[row]] == step);
        return moved >= ShiftedMin && 2 * moved > pairs ? step : 0;
    }
}

/// <param name="Step">The new code minus the former one. The steps of a change that is undone add up to 0.</param>
internal readonly record struct CellChange(int Place, int Revision, uint Step);
