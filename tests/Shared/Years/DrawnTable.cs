using System.Globalization;

namespace Shared.Years;

/// <summary>A made-up hospital's patients, and the export that it writes each month. Only the audit knows their numbers.</summary>
/// <param name="admissions">The most patients that an ordinary month adds. It adds at least half as many.</param>
internal sealed class DrawnTable(Random random, int patients, int admissions, bool hasKey)
{
    public const string Key = "number";

    public static readonly string[] Read = ["age", "bmi", "creatinine", "ward", "bill", "readmitted"];

    private static readonly string[] Wards = ["heart", "lung", "surgery"];

    private readonly List<Patient> _patients = [];
    private readonly bool _hasBirthdays = random.Next(2) == 0, _hasStamp = random.Next(2) == 0, _hasBalance = random.Next(3) == 0;
    private bool _hasNotes;
    private int _admitted;

    /// <summary>The patients of the latest export, in its order.</summary>
    public Patient[] Exported { get; private set; } = [];

    /// <summary>Applies a month's events, and writes the export.</summary>
    public void Export(int month, string path)
    {
        Age(month);
        if (month > 1)
        {
            WithdrawAndCorrect();
        }

        int added = Happens(0.15) ? random.Next(3) : random.Next((admissions + 1) / 2, admissions + 1);
        _patients.AddRange(Enumerable.Range(0, month == 1 ? patients : added).Select(_ => Admit(month)));
        _hasNotes ^= Happens(0.1);
        Exported = [.. _patients];
        if (Happens(0.3))
        {
            random.Shuffle(Exported);
        }

        // A damaged export ends early.
        Exported = month > 1 && Happens(0.04) ? Exported[..(Exported.Length * 3 / 5)] : Exported;
        string?[] extras =
            [hasKey ? Key : null, _hasStamp ? "exported" : null, _hasBalance ? "balance" : null, _hasNotes ? "note" : null];
        string[] header = [.. Read, .. extras.OfType<string>()];
        File.WriteAllLines(path, Exported.Select(patient => header.Select(column => Write(patient, column, month)))
            .Prepend(header).Select(cells => string.Join(',', cells)));
    }

    private string Write(Patient patient, string column, int month) => column switch
    {
        Key => $"P{patient.Number}",
        "exported" => $"{2026 + (month / 12)}-{1 + (month % 12):00}-01",
        "balance" => $"{random.Next(100_000)}",
        "note" => $"n{patient.Number % 7}",
        "ward" => Wards[(int)patient.Values[3]],
        "readmitted" => patient.Values[5] == 1 ? "yes" : "no",
        _ => patient.Values[Array.IndexOf(Read, column)].ToString(CultureInfo.InvariantCulture),
    };

    private bool Happens(double chance) => random.NextDouble() < chance;

    /// <summary>Ages rise on each birthday, or all at once in December.</summary>
    private void Age(int month)
    {
        for (int at = 0; at < _patients.Count; at++)
        {
            Patient patient = _patients[at];
            bool isOlder = month % 12 == (_hasBirthdays ? patient.Number % 12 : 0);
            _patients[at] = isOlder ? patient.With(0, patient.Values[0] + 1) : patient;
        }
    }

    private void WithdrawAndCorrect()
    {
        if (Happens(0.25))
        {
            _patients.RemoveAt(random.Next(_patients.Count));
        }

        for (int left = Happens(0.4) ? random.Next(1, 4) : 0; left > 0; left--)
        {
            (int at, int column) = (random.Next(_patients.Count), random.Next(Read.Length));
            _patients[at] = _patients[at].With(column, DrawValues()[column]);
        }
    }

    private Patient Admit(int month) => new(++_admitted, month, DrawValues());

    private double[] DrawValues()
    {
        double Normal() => Enumerable.Range(0, 12).Sum(_ => random.NextDouble()) - 6;
        return
        [
            random.Next(30, 91), Math.Round(27 + (4.5 * Normal()), 1), Math.Round(Math.Exp(0.3 * Normal()), 2), random.Next(3),
            Math.Round(5000 + (900 * Normal())), random.Next(3) / 2,
        ];
    }
}

/// <param name="Values">One for each of <see cref="DrawnTable.Read"/>.</param>
internal sealed record Patient(int Number, int Month, double[] Values)
{
    public Patient With(int column, double value) => this with { Values = [.. Values[..column], value, .. Values[(column + 1)..]] };
}
