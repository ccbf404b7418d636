namespace Shared.Years;

/// <summary>Checks one site's answers against its true patients. It uses nothing of the node's record.</summary>
internal sealed class YearAudit(string site, YearTotals totals)
{
    private const int CellMin = 5;

    private readonly List<(string Name, int[] Columns, Dictionary<int, Patient> Rows)> _answers = [];
    private readonly Dictionary<string, HashSet<int>> _trained = [];

    public void Forget() => _answers.Clear();

    /// <param name="columns">The columns whose sums over these patients the answer discloses.</param>
    public void AddAnswer(string name, string[] columns, Patient[] patients)
    {
        // A site discloses no sum over so few people.
        if (patients.Length < CellMin)
        {
            return;
        }

        int[] read = Array.ConvertAll(columns, column => Array.IndexOf(DrawnTable.Read, column));
        Dictionary<int, Patient> rows = patients.ToDictionary(patient => patient.Number);
        foreach ((string earlier, int[] before, Dictionary<int, Patient> others) in _answers)
        {
            totals.Pairs++;
            totals.ClosePairs.AddRange(read.Intersect(before).Where(column => Compare(rows, others, column) is > 0 and < CellMin)
                .Select(column => $"{site}: {name} and {earlier}, in {DrawnTable.Read[column]}").Take(1));
        }

        _answers.Add((name, read, rows));
    }

    public void AddModel(string run, Patient[] trained) => _trained[run] = [.. trained.Select(patient => patient.Number)];

    /// <param name="test">The present test rows.</param>
    /// <param name="called">Those that the node calls unseen by the run's model.</param>
    public void CheckUnseen(string run, Patient[] test, Patient[] called)
    {
        totals.Unseen += test.Count(patient => !_trained[run].Contains(patient.Number));
        totals.CalledUnseen += called.Length;
        totals.SeenRows.AddRange(called.Where(patient => _trained[run].Contains(patient.Number))
            .Select(patient => $"{site}: patient {patient.Number} has trained {run}"));
    }

    /// <summary>Counts last month's new patients who are in the export, and those of them who are in use.</summary>
    public void CountUse(int month, Patient[] exported, Patient[] used)
    {
        bool IsLastMonths(Patient patient) => month > 2 && patient.Month == month - 1;
        totals.NewRows += exported.Count(IsLastMonths);
        totals.NewRowsInUse += used.Count(IsLastMonths);
    }

    /// <summary>Counts the people who are left in the difference of two sums, if a common rise of the column is known.</summary>
    private static int Compare(Dictionary<int, Patient> one, Dictionary<int, Patient> other, int column)
    {
        double[] steps = [.. one.Values.Where(patient => other.ContainsKey(patient.Number))
            .Select(patient => patient.Values[column] - other[patient.Number].Values[column])];
        int unchanged = steps.CountBy(step => step).Select(step => step.Value).DefaultIfEmpty().Max();
        return one.Count + other.Count - steps.Length - unchanged;
    }
}

/// <summary>What the audits of some years have found.</summary>
internal sealed class YearTotals
{
    public List<string> ClosePairs { get; } = [];

    public List<string> SeenRows { get; } = [];

    /// <summary>The runs that a site has declined or refused, with the reasons.</summary>
    public List<string> Refusals { get; } = [];

    public int Pairs { get; set; }

    public int Unseen { get; set; }

    public int CalledUnseen { get; set; }

    public int NewRows { get; set; }

    public int NewRowsInUse { get; set; }

    public int Losses { get; set; }

    public int ReportedLosses { get; set; }

    public int Unrecognised { get; set; }
}
