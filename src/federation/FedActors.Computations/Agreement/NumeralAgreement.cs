namespace FedActors.Computations.Agreement;

/// <summary>
/// Settles one unit for sites that write one measure with different numerals. A small shop has 9500元 among its sales, and a large
/// one only 1.2万元 and more.
/// </summary>
internal static class NumeralAgreement
{
    /// <summary>Returns the unit in which some sites must read the column again, or null.</summary>
    /// <param name="filled">The column at the sites that have values in it.</param>
    public static string? Choose(SiteColumn[] filled)
    {
        SiteColumn[] told = [.. filled.Where(own => own.Unit is not null).OrderBy(FindPower)];
        if (told is [] || filled.Any(own => own.Kind != ColumnKind.Number)
            || told.DistinctBy(own => UnitText.RemoveNumeral(own.Unit!)).Count() > 1)
        {
            return null;
        }

        // Plain numbers are either in the others' unit or in ones, whichever their size is nearer to.
        SiteColumn smallest = told[0];
        bool haveOnes = filled.Any(own => own.Unit is null
            && own.Magnitude - smallest.Magnitude > FindPower(smallest) * Math.Log2(10) / 2);
        string unit = haveOnes ? UnitText.RemoveNumeral(smallest.Unit!) : smallest.Unit!;
        SiteColumn[] others = Array.FindAll(told, own => own.Unit != unit);
        return others is not [] && others.All(own => own.Choice is not null) ? unit : null;
    }

    private static int FindPower(SiteColumn column) => UnitText.Split(column.Unit!).Power;
}
