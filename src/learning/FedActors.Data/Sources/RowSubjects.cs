namespace FedActors.Data.Sources;

/// <summary>
/// Finds the column that says whom a table's rows are about. Only the draft of a new site uses it, because another person would
/// change an existing site's test rows and thresholds.
/// </summary>
internal static class RowSubjects
{
    // Two columns name the same people if they divide the rows alike, apart from a few namesakes or misspellings.
    private const double TwinShare = 0.9;

    /// <summary>Returns the columns with a sign of a subject. Of several that name the same people, it lists the first.</summary>
    public static Candidate[] List(Table table)
    {
        List<(Candidate Found, double[] Keys)> known = [];
        foreach (ColumnProfile column in table.Profile.Columns.Where(column => column.Subject != SubjectSign.None)
            .OrderByDescending(column => column.Subject))
        {
            string[] cells = FreeText.ReadCells(table, column.Name);
            double[] keys = FreeText.NumberKeys(cells);
            if (!known.Exists(other => AreTwins(other.Keys, keys)))
            {
                double[] present = [.. keys.Where((_, row) => cells[row].Length > 0)];
                bool repeats = ColumnFindings.Repeat(present.Distinct().Count(), present.Length);
                known.Add((new(column.Name, column.Subject, repeats), keys));
            }
        }

        return [.. known.Select(each => each.Found)];
    }

    /// <summary>
    /// Returns the columns that may be the person: none if each row stands alone, and several if somebody must choose. A patient
    /// with one row still competes with a user who has many, because that user may be staff.
    /// </summary>
    /// <param name="found">The results of <see cref="List"/> for one or more sites.</param>
    public static string[] Choose(IEnumerable<Candidate> found)
    {
        Candidate[] columns = [.. found.GroupBy(each => Wording.Key(each.Column), (_, same) =>
            new Candidate(same.First().Column, same.Max(each => each.Sign), same.Any(each => each.Repeats)))];
        Candidate[] named = Array.FindAll(columns, column => column.Sign == SubjectSign.Named);
        Candidate[] rivals = named is [] ? Array.FindAll(columns, column => column.Repeats) : named;
        return Array.Exists(rivals, column => column.Repeats) ? Array.ConvertAll(rivals, column => column.Column) : [];
    }

    private static bool AreTwins(double[] first, double[] second) =>
        Math.Min(first.Max(), second.Max()) + 1 >= TwinShare * (FreeText.CombineKeys(first, second).Max() + 1);

    /// <param name="Repeats">Whether its values have several rows.</param>
    public sealed record Candidate(string Column, SubjectSign Sign, bool Repeats);
}
